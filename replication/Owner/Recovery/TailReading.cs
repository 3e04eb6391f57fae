using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>Reads the committed entries of a node without an epoch, as a standby does (quorum-protocol.md §7).</summary>
internal sealed class TailReading(VolumeRecord record, TimeProvider time) : IJournalReading
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task<JournalRun?> ReadAsync(NodePeer peer, ulong from, CancellationToken cancellation)
    {
        var request = new TailRequest
        {
            Header = HeaderFor(record, peer, time),
            FromIndex = from,
            BytesMax = TailRequest.BytesMaxLimit,
        };
        return await peer.AskWithinAsync(request, Timeout, time, cancellation) is TailReply reply
            ? new JournalRun(reply.Entries, reply.Next, reply.Base)
            : null;
    }

    /// <summary>The header of a request that belongs to no owner.</summary>
    public static RequestHeader HeaderFor(VolumeRecord record, NodePeer peer, TimeProvider time)
    {
        var member = record.AllMembers().FirstOrDefault(member => member.NodeId == peer.Node);
        return new RequestHeader(
            record.VolumeId, 0, 0, record.ConfigGeneration, member.Incarnation, time.GetTimestamp());
    }
}
