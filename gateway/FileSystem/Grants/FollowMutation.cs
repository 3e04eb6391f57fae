using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Grants;

/// <summary>Gives one inode the list that its directory passes on now. Below the top, it leaves own ACLs alone.</summary>
internal sealed class FollowMutation(VolumeContext volume, InodeId id, PermissionJob job) : GrantMutation(volume, id, job)
{
    public override InodePermissions? Decide(IRowReader rows, ulong number, in Inode inode, InodePermissions before)
    {
        if (inode.Type == InodeType.SymbolicLink || !NameRows.TryGetOwn(rows, number, out var directory, out _)
            || InodePermissions.Find(rows, directory) is not { } parent)
        {
            return before;
        }

        if (!Job.IsOfMove && (Job.Replaces || number == Job.Top.Number)) return Following.Reset(before, parent, Sids, inode.IsDirectory);

        // A move decides nothing, because it does not know what the lists above were.
        EndsWalk = HasWithheld = Job.IsOfMove ? !before.Origin.Follows : HasOwnList(before);
        if (EndsWalk) return before;

        var following = before.Origin.Follows ? Following.Inherit(before, parent, Sids, inode.IsDirectory) : null;
        return following ?? (Job.IsOfMove ? before : Following.Reset(before, parent, Sids, inode.IsDirectory));
    }
}
