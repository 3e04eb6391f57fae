using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Peers;

/// <summary>Requests from the owner to one node. The result is null when the node did not answer.</summary>
internal static class PeerRequests
{
    public static async ValueTask<NodeCondition?> ConditionAsync(
        this NodePeer peer, Guid volume, CancellationToken cancellation)
    {
        var answer = await peer.Slices.RequestAsync<NodeConditionRequest, NodeCondition>(
            FrameKind.Condition, new NodeConditionRequest(volume), cancellation);
        return answer.Answered ? answer.Reply : null;
    }

    /// <summary>Null also when the node has an earlier version that does not support this request.</summary>
    public static async ValueTask<NodeFreeSpace?> FreeSpaceAsync(this NodePeer peer, Guid volume, CancellationToken cancellation)
    {
        if (peer.Slices.Version <= Hello.OldestVersion) return null;

        var answer = await peer.Slices.RequestAsync<NodeFreeSpaceRequest, NodeFreeSpace>(
            FrameKind.FreeSpace, new NodeFreeSpaceRequest(volume), cancellation);
        return answer.Answered ? answer.Reply : null;
    }

    /// <inheritdoc cref="FreeSpaceAsync"/>
    public static async Task<NodeDisk?> DiskAsync(this NodePeer peer, CancellationToken cancellation)
    {
        if (peer.Slices.Version < Hello.RelayVersion) return null;
        var answer = await peer.Slices.RequestAsync<NodeDiskRequest, NodeDisk>(FrameKind.Disk, default, cancellation);
        return answer.Answered ? answer.Reply : null;
    }

    public static async ValueTask<InventoryReply?> InventoryAsync(
        this NodePeer peer, Guid volume, SliceId from, CancellationToken cancellation, int runsMax = FrameLimits.InventoryRunsMax)
    {
        var answer = await peer.Slices.RequestAsync<InventoryRequest, InventoryReply>(
            FrameKind.Inventory, new InventoryRequest(volume, from, runsMax), cancellation);
        return answer.Answered ? answer.Reply : null;
    }

    /// <summary>True when the node has deleted the slices.</summary>
    public static async Task<bool> DiscardAsync(
        this NodePeer peer, VolumeEpoch volume, SliceId[] slices, CancellationToken cancellation)
    {
        var answer = await peer.Slices.RequestAsync<DiscardSlicesRequest, DiscardSlicesReply>(
            FrameKind.DiscardSlices, new DiscardSlicesRequest(volume.Volume, volume.Epoch, slices), cancellation);
        return answer.Answered && answer.Reply.Outcome == NodeOutcome.Ok;
    }

    public static async ValueTask<ScrubReply?> ScrubAsync(
        this NodePeer peer, Guid volume, SliceId from, int bytesMax, CancellationToken cancellation)
    {
        var answer = await peer.Slices.RequestAsync<ScrubRequest, ScrubReply>(
            FrameKind.Scrub, new ScrubRequest(volume, from, bytesMax), cancellation);
        return answer.Answered ? answer.Reply : null;
    }

    /// <summary>Returns one copy for each id; null also when the reply does not have one for each.</summary>
    public static async Task<SliceCopy[]?> VerifySlicesAsync(
        this NodePeer peer, Guid volume, SliceId[] slices, CancellationToken cancellation)
    {
        var answer = await peer.Slices.RequestAsync<VerifySlicesRequest, VerifySlicesReply>(
            FrameKind.VerifySlices, new VerifySlicesRequest(volume, slices), cancellation);
        return answer.Answered && answer.Reply.Copies.Length == slices.Length ? answer.Reply.Copies.ToArray() : null;
    }

    /// <summary>Returns the entries that begin at an index, as far as the node has them; null also when the node refuses.</summary>
    public static async Task<EntryCopy[]?> VerifyJournalAsync(
        this NodePeer peer, Guid volume, ulong from, int count, CancellationToken cancellation)
    {
        var answer = await peer.Slices.RequestAsync<VerifyJournalRequest, VerifyJournalReply>(
            FrameKind.VerifyJournal, new VerifyJournalRequest(volume, from, count), cancellation);
        return answer.Answered && answer.Reply.Outcome == NodeOutcome.Ok ? answer.Reply.Entries.ToArray() : null;
    }
}
