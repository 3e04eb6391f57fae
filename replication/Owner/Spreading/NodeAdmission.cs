using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Admits the storage nodes that do not vote.</summary>
internal sealed class NodeAdmission(VolumeSite site, VolumeWork work)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// A copy stores nothing before it is admitted. The core admits the members. After a forced recovery, a copy without any entry is
    /// told of the new era, so that it may become a voter.
    /// </summary>
    public Task RunAsync(VolumeRecord record, CancellationToken cancellation) => Task.WhenAll(site.Peers
        .Where(peer => peer is { IsStorage: true, IsLearner: true, Condition.Outcome: NodeOutcome.UnknownVolume }
            || peer is { IsStorage: true, Condition: { Outcome: NodeOutcome.Ok, LastIndex: 0 } } && site.Peers.IsOfOldEra(peer))
        .Select(peer => AdmitAsync(record, peer, cancellation)));

    private async Task AdmitAsync(VolumeRecord record, NodePeer peer, CancellationToken cancellation)
    {
        var header = new RequestHeader(
            record.VolumeId, record.Epoch, record.OwnerId, record.ConfigGeneration, peer.Incarnation, site.Time.GetTimestamp());
        NodeRequest request = peer.Condition is { Outcome: NodeOutcome.Ok, LastIndex: 0 }
            ? new NewEpochRequest { Header = header }
            : new AdmitRequest { Header = header };
        if (await peer.AskWithinAsync(request, AskTimeout, site.Time, cancellation) is not { Header.Status: NodeStatus.Ok }) return;

        peer.Condition = await peer.ConditionAsync(record.VolumeId, cancellation);
        work.NodeCameBack(peer);
    }
}
