using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Nodes;

/// <summary>
/// Carries out the requests of a node's links. Journal requests wait for the journal thread, written slices for the thread of the slice
/// store, and reads for a disk thread unless the bytes are in memory.
/// </summary>
internal sealed class NodeRequests(
    NodeIdentity identity, JournalThread journal, SliceStore slices, DiskThreads reads, NodeHealth health, Func<Guid[]> heldVolumes)
    : INodeRequests
{
    private readonly NodeInspection _inspection = new(slices, journal, reads);

    public NodeIdentity Identity { get; } = identity;

    public NodeDisk Disk => new(health.DiskKind);

    public bool TryPostJournal(NodeRequest request, ulong requestId, IJournalReplies replies) =>
        journal.TryPost(new JournalWork(Resolve(request), requestId, replies, null));

    public async ValueTask<WriteSliceReply> WriteSliceAsync(
        WriteSliceRequest request, LentPayload data, CancellationToken cancellation)
    {
        var refusal = journal.Snapshot.Refusal(request.Volume, request.Epoch);
        if (refusal is { } outcome) return new WriteSliceReply(outcome, slices.FreeSpace.AvailableBytes);

        var written = await slices.WriteAsync(
            request.Volume, request.Slice, data.Bytes, request.Replace, data.Lender?.BlockCrcs ?? default, data.IsSpare, cancellation);
        return new WriteSliceReply(SliceOutcomes.ToWire(written), slices.FreeSpace.AvailableBytes);
    }

    public async ValueTask<ReadSliceReply> ReadSliceAsync(
        ReadSliceRequest request, Memory<byte> destination, CancellationToken cancellation)
    {
        if (journal.Snapshot.Refusal(request.Volume) is { } refusal) return new ReadSliceReply(refusal, default);

        var crcs = request.WantBlockCrcs ? new uint[SliceRecord.BlocksOf(request.Slice.Length)] : [];
        SliceOutcome? cached = request.Checked
            ? null
            : slices.TryReadCached(request.Slice, request.Offset, destination.Span, crcs);
        var outcome = cached ?? await reads.RunAsync(
            () => slices.Read(request.Slice, request.Offset, destination.Span, crcs), cancellation);
        return new ReadSliceReply(SliceOutcomes.ToWire(outcome), outcome == SliceOutcome.Ok ? crcs : default);
    }

    public bool TryReadCached(in ReadSliceRequest request, Span<byte> destination, Span<uint> blockCrcs) =>
        journal.Snapshot.Refusal(request.Volume) is null
        && slices.TryReadCached(request.Slice, request.Offset, destination, blockCrcs) == SliceOutcome.Ok;

    public ValueTask<DiscardSlicesReply> DiscardSlicesAsync(DiscardSlicesRequest request, CancellationToken cancellation)
    {
        var refusal = journal.Snapshot.Refusal(request.Volume, request.Epoch);
        if (refusal is null) slices.Discard(request.Slices.Span);
        return new(new DiscardSlicesReply(refusal ?? NodeOutcome.Ok));
    }

    public ValueTask<InventoryReply> InventoryAsync(InventoryRequest request, CancellationToken cancellation)
    {
        if (journal.Snapshot.Refusal(request.Volume) is { } refusal)
            return new(new InventoryReply(refusal, default, Complete: true));

        var runs = new List<(SliceId First, ulong Count)>();
        var isComplete = slices.Inventory(request.From, request.RunsMax, runs);
        var reply = new SliceRun[runs.Count];
        for (var i = 0; i < reply.Length; i++) reply[i] = new SliceRun(runs[i].First, runs[i].Count);
        return new(new InventoryReply(NodeOutcome.Ok, reply, isComplete));
    }

    public ValueTask<ScrubReply> ScrubAsync(ScrubRequest request, CancellationToken cancellation) =>
        _inspection.ScrubAsync(request, cancellation);

    public ValueTask<VerifySlicesReply> VerifySlicesAsync(VerifySlicesRequest request, CancellationToken cancellation) =>
        _inspection.VerifySlicesAsync(request, cancellation);

    public ValueTask<VerifyJournalReply> VerifyJournalAsync(VerifyJournalRequest request, CancellationToken cancellation) =>
        _inspection.VerifyJournalAsync(request, cancellation);

    public NodeCondition Condition(NodeConditionRequest request) => health.Read(request.Volume);

    public NodeFreeSpace FreeSpace(NodeFreeSpaceRequest request) => health.FreeSpace;

    public HeldVolumes HeldVolumes(HeldVolumesRequest request) => new(heldVolumes());

    // A fetch of epoch 0 belongs to no owner. It runs under the promise that the copy has made already, so it changes none
    // (quorum-protocol.md §8.6).
    private NodeRequest Resolve(NodeRequest request)
    {
        if (request is not FetchRequest { Header.Epoch: 0 } fetch || journal.Snapshot.State is not { } state) return request;

        var header = fetch.Header with { Epoch = state.PromisedEpoch, OwnerId = state.PromisedOwner };
        return new FetchRequest
        {
            Header = header with { ConfigGeneration = state.ConfigGeneration },
            FromIndex = fetch.FromIndex,
            ToIndex = fetch.ToIndex,
            BytesMax = fetch.BytesMax,
        };
    }
}
