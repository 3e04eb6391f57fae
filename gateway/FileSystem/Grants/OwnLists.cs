using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Grants;

/// <summary>Tells what has its own ACL below the top of a job. What is undecided has one if it gives less than the top did.</summary>
internal readonly struct OwnLists(PermissionJob job, SidMap sids)
{
    public bool Has(InodePermissions permissions)
    {
        if (permissions.Origin != ListOrigin.Undecided) return permissions.Origin.IsOwn;

        var list = permissions.ToList(sids);
        foreach (var reader in job.Readers)
        {
            if (reader != Trustee.User(permissions.Uid) && !list.Admits(reader) && !IsShutOut(reader, permissions, list)) return true;
        }

        // Most modes give no right to write. But no mode changes a default ACL.
        return permissions.Lists?.Default is { } passedOn && !job.Writers.All(new GrantList(passedOn, permissions.Gid).Writes);
    }

    /// <summary>The same test below a private directory, for those who lose access to it. Null if nobody does.</summary>
    public OwnLists? ForLosers(InodePermissions before, InodePermissions after)
    {
        var (old, now) = (before.ToList(sids), after.ToList(sids));
        var losers = job with
        {
            Readers = [.. old.Trustees.Where(one => old.Admits(one) && !now.Admits(one))],
            Writers = [.. old.Trustees.Where(one => old.Writes(one) && !now.Writes(one))],
        };
        return losers is { Readers: [], Writers: [] } ? null : new OwnLists(losers, sids);
    }

    // A job that was interrupted meets descriptors from which it has removed a reader itself. They have all its grants.
    private bool IsShutOut(Trustee reader, InodePermissions permissions, GrantList list) =>
        job.IsResumed && permissions.Descriptor is not null
        && job.Grants.Any(grant => grant.Trustee == reader && grant.Bits == 0)
        && job.Grants.Where(grant => grant.Bits != 0).All(grant => list.Admits(grant.Trustee));
}
