using Gateway.Cluster.Records;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Domain;

/// <summary>Gives ids to further slices of RIDs. A slice is stored before it is used, so all gateways agree (ADR 51). Any thread.</summary>
internal sealed class DomainSlices(IControlPlane control, UserDirectory users, ClusterFormats formats, TimeProvider time)
{
    /// <summary>
    /// These slices get ids in advance, as with SSSD's ldap_idmap_helper_table_size. So the owners of their files always have names, and
    /// their users need no control plane for the first logon.
    /// </summary>
    private const uint Prepared = 10;

    /// <summary>How long a logon or a search waits for the control plane.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Also assigns the prepared slices. Does nothing while a gateway is older, and nothing beyond the limit.</summary>
    /// <exception cref="ControlPlaneException">The control plane does not answer.</exception>
    /// <exception cref="OperationException">An older gateway has just started.</exception>
    public async Task AssignAsync(IReadOnlyList<Sid> sids, CancellationToken cancellation)
    {
        if (ListMissing(users.Domain.Newest, sids).Count == 0 || !formats.Allows(DomainRecord.SlicesNeed)) return;

        await formats.RequireAsync(DomainRecord.SlicesNeed, cancellation);
        await formats.RaiseAsync(control, DomainRecord.SlicesNeed, cancellation);
        var own = await ListOwnIdsAsync(cancellation);
        await users.Domain.ChangeAsync(now => With(DomainSnapshot.RequireJoined(now), ListMissing(now, sids), own), cancellation);
    }

    /// <summary>The same in limited time, and without errors.</summary>
    public async Task TryAssignAsync(IReadOnlyList<Sid> sids)
    {
        using var limit = new CancellationTokenSource(Patience, time);
        try
        {
            await AssignAsync(sids, limit.Token);
        }
        catch (Exception error) when (error is ControlPlaneException or OperationException or OperationCanceledException)
        {
            // Until the next attempt, such a user is refused, and such a group counts by its SID. The control plane has its own alerts.
        }
    }

    private static List<uint> ListMissing(DomainSnapshot? domain, IReadOnlyList<Sid> sids) => domain is { Keytab: not null, Ids: { } ids }
        ? [
            .. Enumerable.Sequence(1u, Prepared, 1u).Select(slice => ids.Domain.With(slice * DomainIds.Count)).Concat(sids)
                .Where(sid => sid.IsIn(ids.Domain) && sid.RelativeId <= DomainRange.RidMax && ids.IdOf(sid) is null)
                .Select(sid => DomainIds.StartOf(sid.RelativeId)).Distinct()
                .Take(DomainRange.SlicesMax - (domain.Record.Slices?.Count ?? 0)),
        ]
        : [];

    private static DomainRecord With(DomainRecord domain, List<uint> firstRids, List<uint> own)
    {
        var taken = domain.ListRanges().SelectMany(range => range.ListTaken()).Concat(own.Select(DomainIds.StartOf)).ToHashSet();
        foreach (var rid in firstRids)
        {
            if (IdRanges.FindFree(IdRanges.OfSssd(domain.Sid!, rid), taken) is not { } first) break;

            taken.Add(first);
            domain = domain with { Slices = new Dictionary<uint, uint>(domain.Slices?.AsEnumerable() ?? []) { [rid] = first } };
        }

        return domain;
    }

    // Removed users and groups count too: their files are still there.
    private async Task<List<uint>> ListOwnIdsAsync(CancellationToken cancellation)
    {
        var groups = AdministrationStore.Read(await control.ReadAsync(AdministrationRecord.Key, cancellation)).Groups;
        var (present, retired) = (await users.ListAsync(cancellation), await users.ReadRetiredAsync(cancellation));
        return
        [
            .. groups.Values, .. present.Select(user => user.Uid), .. RetiredIds.GidsOf(present),
            .. retired.Uids.Others, .. retired.Gids.Others,
        ];
    }
}
