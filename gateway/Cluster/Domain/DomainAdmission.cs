using Gateway.Cluster.Records;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Domain;

/// <summary>The cluster's side of a join or an import: whether it can take a domain, and the record that results. Any thread.</summary>
internal sealed class DomainAdmission(
    IControlPlane control, UserDirectory users, ClusterFormats formats, Keyring keyring, DomainSlices slices)
{
    private const int FormerMax = 100;

    /// <summary>Throws unless the cluster has no domain, or this one.</summary>
    public static void RequireNoOther(DomainSnapshot? before, DomainRecord next)
    {
        if (before is { Keytab: not null, Record: var known }
            && (known.Realm != next.Realm || (next.Sid != DomainRecord.UnknownSid && known.Sid != next.Sid)))
        {
            throw OperationException.Conflict(
                $"the cluster is in another domain: {known.Realm} ({known.Sid ?? "a plain realm"})", "first run: nasgate domain leave");
        }
    }

    public async Task<DomainCheck> CheckFormatsAsync(DomainRecord next, CancellationToken cancellation)
    {
        try
        {
            // The SID is not known yet.
            var before = users.Domain.Newest?.Record;
            await formats.RequireAsync(before?.Realm == next.Realm ? DomainRecord.Need : DomainRecord.ComputersNeed, cancellation);
            return DomainCheck.Ok("versions", "all gateways support domains");
        }
        catch (OperationException error)
        {
            return DomainCheck.Problem("versions", error.Message, error.Hint);
        }
    }

    public async Task<DomainCheck> CheckIdsAsync(string sid, CancellationToken cancellation)
    {
        var before = (await users.Domain.ReadAsync(cancellation))?.Record;
        var ids = new DomainIds(Sid.Parse(sid), IdRanges.Choose(sid, before));
        var range = $"the domain gets the ids {ids.First} to {ids.First + DomainIds.Count - 1}";
        if (before?.Sid != sid && await FindHolderAsync(ids, cancellation) is { } holder)
        {
            return DomainCheck.Problem(
                "ids", $"{range}, but {holder} has one of them", "remove it first; files with that id will belong to the domain's account");
        }

        return ids.First == IdRanges.OfSssd(sid)
            ? DomainCheck.Ok("ids", $"{range}, as with SSSD")
            : DomainCheck.Warning("ids", $"{range}, because an earlier domain has had those of SSSD", "set that range on NFS clients");
    }

    /// <summary>Checks everything that does not depend on the account.</summary>
    public async Task RequireAsync(DomainRecord next, CancellationToken cancellation)
    {
        var before = await users.Domain.ReadAsync(cancellation);
        RequireNoOther(before, next);
        if (FormerOf(before?.Record, next).Count > FormerMax) throw OperationException.LimitExceeded(FormerMax, "earlier domains");

        await formats.RequireAsync(NeedOf(before?.Record, next), cancellation);
        if (next.Sid is not null) DomainCheck.Require(await CheckIdsAsync(next.Sid, cancellation));
    }

    /// <summary>It cannot be cancelled, because the domain may have the new keys already.</summary>
    public async Task WriteAsync(DomainRecord next, KeySet keys)
    {
        await formats.RaiseAsync(control, NeedOf(users.Domain.Newest?.Record, next), CancellationToken.None);
        await users.Domain.ChangeAsync(before => Merge(before, next, keys), CancellationToken.None);
        await slices.TryAssignAsync([]);
    }

    /// <summary>Decides whether the computers of the domain count as everyone.</summary>
    public async Task SetComputersAsync(bool areEveryone, CancellationToken cancellation)
    {
        if ((RequireDirectory(await users.Domain.ReadAsync(cancellation)).ComputersAreEveryone ?? true) == areEveryone) return;

        await formats.RequireAsync(DomainRecord.ComputersNeed, cancellation);
        await formats.RaiseAsync(control, DomainRecord.ComputersNeed, cancellation);
        await users.Domain.ChangeAsync(now => RequireDirectory(now) with { ComputersAreEveryone = areEveryone }, cancellation);

        static DomainRecord RequireDirectory(DomainSnapshot? now) => DomainSnapshot.RequireJoined(now) is { Sid: not null } domain
            ? domain
            : throw OperationException.Conflict("a plain realm has no accounts of computers");
    }

    // Joining the same domain again, as for new keys, changes nobody's access.
    private static bool? ComputersOf(DomainRecord? before, DomainRecord next) =>
        next.Sid is null ? null : before?.Sid == next.Sid ? before.ComputersAreEveryone : false;

    private static FormatNeed NeedOf(DomainRecord? before, DomainRecord next) =>
        ComputersOf(before, next) is null ? DomainRecord.Need : DomainRecord.ComputersNeed;

    private static List<DomainRange> FormerOf(DomainRecord? before, DomainRecord next) =>
        [.. (before?.ListRanges() ?? []).Where(range => range.Sid != next.Sid)];

    private static IReadOnlyDictionary<uint, uint>? SlicesOf(DomainSnapshot? before, DomainRecord next) =>
        before?.Record.ListRanges().FirstOrDefault(range => range.Sid == next.Sid)?.Slices;

    private DomainRecord Merge(DomainSnapshot? before, DomainRecord next, KeySet keys)
    {
        RequireNoOther(before, next);
        var same = before?.Record.Sid == next.Sid ? before?.Record : null;
        return keyring.With(next, keyring.Replace(same?.Keys, keys)) with
        {
            FirstId = next.Sid is null ? 0 : IdRanges.Choose(next.Sid, before?.Record),
            Slices = SlicesOf(before, next),
            Former = FormerOf(before?.Record, next),
            ComputersAreEveryone = ComputersOf(before?.Record, next),
            Blocked = same?.Blocked ?? [],
            BlockedNames = same?.BlockedNames ?? [],

            // The sessions that a leave has ended stay void.
            Cutoffs = before is { Keytab: null } ? [new Cutoff(keys.Since)] : same?.Cutoffs,
        };
    }

    private async Task<string?> FindHolderAsync(DomainIds ids, CancellationToken cancellation)
    {
        var groups = AdministrationStore.Read(await control.ReadAsync(AdministrationRecord.Key, cancellation)).Groups;
        return groups.Where(group => ids.Contains(group.Value)).Select(group => $"group {group.Key}")
            .Concat((await users.ListAsync(cancellation))
                .Where(user => user.Groups.Append(user.Gid).Append(user.Uid).Any(ids.Contains)).Select(user => $"user {user.Name}"))
            .FirstOrDefault();
    }
}
