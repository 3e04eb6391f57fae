using Gateway.Replication.Control;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Moves votes, records the kinds of disks, and forgets storage nodes that have left (layout.md §7).</summary>
/// <remarks>One loop.</remarks>
internal sealed class NodeUpkeep(VolumeSite site, MembershipChange members, ILogger logger)
{
    /// <summary>Why a vote cannot move; empty if nothing is wrong.</summary>
    public string Problem { get; private set; } = "";

    /// <param name="record">The record that was in use before the trays were counted.</param>
    /// <param name="isEmpty">True for a node that no tray names, or is about to name.</param>
    public async Task StepAsync(VolumeRecord record, NodeMap map, Predicate<string> isEmpty, CancellationToken cancellation)
    {
        try
        {
            Problem = (await MoveVoteAsync(site.Record, map, cancellation))?.Message ?? "";
            await ForgetAsync(record, isEmpty, cancellation);
            await RecordKindsAsync(record, map, cancellation);
        }
        catch (ControlPlaneException error)
        {
            // The next round reads the record again.
            Problem = $"the control plane does not answer: {error.Message}";
        }
    }

    private async Task<MemberRefusal?> MoveVoteAsync(VolumeRecord record, NodeMap map, CancellationToken cancellation)
    {
        if (record.ConfigGeneration != site.Peers.Record.ConfigGeneration) return null;

        var changing = record.NewMembers ?? record.WantedMembers;
        var joining = changing?.Select(member => map[member.NodeId])
            .ExceptBy(record.Members.Select(member => member.NodeId), node => node.Name);
        var next = changing is null ? VoteRule.Decide(record.Members, record.Layout!.Voters, map) : null;
        if (next is null && joining?.All(node => node is { Stays: true, Answers: true }) != false) return null;

        var automatic = new AutomaticChange(record.ConfigGeneration, next ?? []);
        return await members.RequestAsync(
            new MemberRequest { IsOfLayout = true, Cancels = next is null, Automatic = automatic }, cancellation);
    }

    private async Task ForgetAsync(VolumeRecord record, Predicate<string> isEmpty, CancellationToken cancellation)
    {
        var left = record.Layout!.Nodes.Where(node => node.State is StorageState.Leaving or StorageState.Lost && isEmpty(node.Name)
            && record.Members.All(member => member.NodeId != node.Name)).ToList();
        if (left.Count == 0) return;

        var after = await ChangeNodesAsync(record, [.. record.Layout.Nodes.Except(left)], cancellation);
        foreach (var node in left.Where(node => after is not null && after.Layout!.Find(node.Name) is null))
            Log.StorageLeft(logger, site.Options.Volume, node.Name);
        members.Wake();
    }

    private async Task RecordKindsAsync(VolumeRecord record, NodeMap map, CancellationToken cancellation)
    {
        List<StorageNode> reported = [.. map.Nodes.Select(node => node.Node)];
        if (reported.SequenceEqual(record.Layout!.Nodes) || !IsSettled(record)) return;
        await ChangeNodesAsync(record, reported, cancellation);
        members.Wake();
    }

    // With another generation, a node may have had another state in between.
    private async Task<VolumeRecord?> ChangeNodesAsync(VolumeRecord record, List<StorageNode> nodes, CancellationToken cancellation) =>
        await site.ControlRecord.ChangeMembersAsync(
            found => found.ConfigGeneration == record.ConfigGeneration && IsSettled(found)
                ? found.WithLayout(found.Layout! with { Nodes = nodes })
                : null,
            cancellation);

    private static bool IsSettled(VolumeRecord record) => !record.IsJoint && record.WantedMembers is null;
}
