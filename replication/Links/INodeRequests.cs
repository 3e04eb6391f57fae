using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>A backend node as its links see it: carries out the requests that arrive over a link.</summary>
/// <remarks>
/// Threading: called from many threads at once. No call may block: work that waits for a disk is done on the node's own threads. Each
/// link limits its requests and payload bytes in flight. An exception means that an invariant of the node is broken: the connection
/// closes, and the node is expected to stop.
/// </remarks>
public interface INodeRequests
{
    /// <summary>The identity of the node, which every handshake contains.</summary>
    NodeIdentity Identity { get; }

    /// <summary>Answered from memory.</summary>
    NodeDisk Disk => default;

    /// <summary>
    /// Queues a request of the journal protocol for the volume's journal thread. False when the queue is full: the request is dropped, and
    /// its owner will send it again. A <see cref="RenewRequest"/> is not queued but answered at once.
    /// </summary>
    bool TryPostJournal(NodeRequest request, ulong requestId, IJournalReplies replies);

    /// <summary>
    /// Stores a slice and completes when it is durable. <paramref name="data"/> has the slice's length and CRC-32C, which were checked on
    /// arrival. It does not change until the task completes. The caller releases it then.
    /// </summary>
    ValueTask<WriteSliceReply> WriteSliceAsync(WriteSliceRequest request, LentPayload data, CancellationToken cancellation);

    /// <summary>Fills <paramref name="destination"/>, which has the requested length, if the outcome is Ok.</summary>
    ValueTask<ReadSliceReply> ReadSliceAsync(
        ReadSliceRequest request, Memory<byte> destination, CancellationToken cancellation);

    /// <inheritdoc cref="CachedRead"/>
    bool TryReadCached(in ReadSliceRequest request, Span<byte> destination, Span<uint> blockCrcs) => false;

    ValueTask<DiscardSlicesReply> DiscardSlicesAsync(DiscardSlicesRequest request, CancellationToken cancellation);

    ValueTask<InventoryReply> InventoryAsync(InventoryRequest request, CancellationToken cancellation);

    ValueTask<ScrubReply> ScrubAsync(ScrubRequest request, CancellationToken cancellation);

    ValueTask<VerifySlicesReply> VerifySlicesAsync(VerifySlicesRequest request, CancellationToken cancellation);

    ValueTask<VerifyJournalReply> VerifyJournalAsync(VerifyJournalRequest request, CancellationToken cancellation);

    /// <summary>Answered from memory.</summary>
    NodeCondition Condition(NodeConditionRequest request);

    /// <summary>Answered from memory.</summary>
    NodeFreeSpace FreeSpace(NodeFreeSpaceRequest request) => NodeFreeSpace.Of(Condition(new NodeConditionRequest(request.Volume)));

    /// <summary>Answered from memory.</summary>
    HeldVolumes HeldVolumes(HeldVolumesRequest request) => new(Array.Empty<Guid>());
}

/// <summary>The way back to the link that a journal request came from.</summary>
public interface IJournalReplies
{
    /// <summary>Sends the reply. Any thread; never blocks. A reply to a link that is gone is dropped.</summary>
    void Reply(ulong requestId, NodeReply reply);
}

/// <summary>
/// The name of a node, and the incarnation of its directory. An emptied directory is a new incarnation (quorum-protocol.md §9.1).
/// </summary>
public readonly record struct NodeIdentity(string Node, ulong Incarnation);
