using Gateway.Replication.Control;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Upkeep;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Writes a requested layout to the control record. <see cref="TrayUpkeep"/> carries it out.</summary>
internal sealed class LayoutChange(VolumeSite site, VolumeWork work, MembershipChange members, TrayUpkeep upkeep, ILogger logger)
{
    /// <returns>Null when the request is accepted, else the reason why not.</returns>
    /// <exception cref="ControlPlaneException">It is unknown whether the request was written.</exception>
    public async Task<MemberRefusal?> RequestAsync(LayoutRequest request, CancellationToken cancellation)
    {
        var (rules, refusal) = await PrepareAsync(request, cancellation);
        if (rules is null) return refusal;

        var known = await site.ControlRecord.ChangeMembersAsync(
            record =>
            {
                (var layout, refusal) = rules.Apply(record, request);
                return layout is null ? null : record.WithLayout(layout) with { Declined = request.DeclinedAfter(record.Declined, layout) };
            },
            cancellation);
        if (known is null) return new("this gateway no longer owns the volume", MemberRefusalKind.NotOwner);
        if (refusal is not null) return refusal;

        if (request.BytesPerSecond is { } rate) work.Heal.Pace.SetRate(rate);
        Log.LayoutChanged(logger, site.Options.Volume, known.Layout!.Protection, known.Layout.Nodes.Count);
        members.Wake();
        await upkeep.WaitForCountAsync(cancellation);
        return null;
    }

    /// <summary>Why the request would be refused now; null if it would not. Changes nothing.</summary>
    public async Task<MemberRefusal?> CheckAsync(LayoutRequest request, CancellationToken cancellation)
    {
        var (rules, refusal) = await PrepareAsync(request, cancellation);
        return refusal ?? rules!.Apply(site.Record, request).Refusal;
    }

    private async Task<(LayoutRules? Rules, MemberRefusal? Refusal)> PrepareAsync(LayoutRequest request, CancellationToken cancellation)
    {
        if (work.Slices.Spilled.Slices != 0) return (null, new("slices are still spilled to the journal: try again when they are healed"));

        var hosts = site.Peers.ToDictionary(peer => peer.Node, peer => peer.Address.Host);
        foreach (var node in request.Joins.Select(node => node.Name).Where(node => !hosts.ContainsKey(node)))
        {
            if (await site.FindAddressAsync(node, cancellation) is not { } address)
                return (null, MemberRefusal.NoAddress(node));

            hosts[node] = address.Host;
        }

        return (new LayoutRules(node => request.Locate(node) ?? hosts.GetValueOrDefault(node, node), work.Slices.Survey.Read), null);
    }
}
