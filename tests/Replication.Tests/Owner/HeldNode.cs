using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner;

/// <summary>A node that can delay writes of slices and report a full disk.</summary>
internal sealed class HeldNode(INodeRequests inner) : INodeRequests
{
    /// <summary>Writes of slices wait for this task.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    /// <summary>Completes when the first write of a slice has arrived.</summary>
    public TaskCompletionSource HeldUp { get; init; } = new();

    /// <summary>Called for each request to verify slices, before the answer.</summary>
    public Action Verifying { get; set; } = () => { };

    public bool IsFull { get; set; }

    /// <summary>How much of the reserve something else has taken, while the node is full.</summary>
    public long MissingBytes { get; set; }

    /// <summary>The size of a disk that has nothing but the slices; null for the real one.</summary>
    public long? CapacityBytes { get; set; }

    /// <summary>Called before the node gets a write of a slice, a request for its inventory, or a discard.</summary>
    public Func<string, SliceId, Task> Before { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Asked for each request for the inventory, with its first id.</summary>
    public Func<SliceId, bool> FailsToList { get; init; } = _ => false;

    /// <summary>Requests to the journal are dropped, while the link stays open.</summary>
    public bool IsDeaf { get; set; }

    public NodeDisk Disk { get; set; }

    public NodeIdentity Identity => inner.Identity;

    public bool TryPostJournal(NodeRequest request, ulong requestId, IJournalReplies replies) =>
        IsDeaf || inner.TryPostJournal(request, requestId, replies);

    public async ValueTask<WriteSliceReply> WriteSliceAsync(
        WriteSliceRequest request, LentPayload data, CancellationToken cancellation)
    {
        HeldUp.TrySetResult();
        await Gate.WaitAsync(cancellation);
        await Before("write", request.Slice.Id).WaitAsync(cancellation);
        return IsFull || CapacityBytes is not null && Condition(new(request.Volume)).AvailableBytes < data.Length
            ? new WriteSliceReply(NodeOutcome.NoSpace, 0)
            : await inner.WriteSliceAsync(request, data, cancellation);
    }

    /// <summary>Reads of slices wait for it.</summary>
    public Task Reading { get; init; } = Task.CompletedTask;

    public async ValueTask<ReadSliceReply> ReadSliceAsync(ReadSliceRequest request, Memory<byte> destination, CancellationToken cancellation)
    {
        await Reading.WaitAsync(cancellation);
        return await inner.ReadSliceAsync(request, destination, cancellation);
    }

    public async ValueTask<DiscardSlicesReply> DiscardSlicesAsync(DiscardSlicesRequest request, CancellationToken cancellation)
    {
        await Before("discard", request.Slices.Span[0]).WaitAsync(cancellation);
        return await inner.DiscardSlicesAsync(request, cancellation);
    }

    public async ValueTask<InventoryReply> InventoryAsync(InventoryRequest request, CancellationToken cancellation)
    {
        await Before("list", request.From).WaitAsync(cancellation);
        return FailsToList(request.From) ? new InventoryReply(NodeOutcome.Failed, default, true) : await inner.InventoryAsync(request, cancellation);
    }

    /// <summary>Called before each step of scrub, with its position.</summary>
    public Func<SliceId, Task> Scrubbing { get; init; } = _ => Task.CompletedTask;

    public async ValueTask<ScrubReply> ScrubAsync(ScrubRequest request, CancellationToken cancellation)
    {
        await Scrubbing(request.From).WaitAsync(cancellation);
        return await inner.ScrubAsync(request, cancellation);
    }

    public ValueTask<VerifySlicesReply> VerifySlicesAsync(
        VerifySlicesRequest request, CancellationToken cancellation)
    {
        Verifying();
        return inner.VerifySlicesAsync(request, cancellation);
    }

    public ValueTask<VerifyJournalReply> VerifyJournalAsync(
        VerifyJournalRequest request, CancellationToken cancellation) =>
        inner.VerifyJournalAsync(request, cancellation);

    public NodeFreeSpace FreeSpace(NodeFreeSpaceRequest request) =>
        IsFull ? new(Guid.Empty, -MissingBytes, 0) : NodeFreeSpace.Of(Condition(new(request.Volume)));

    public NodeCondition Condition(NodeConditionRequest request)
    {
        var condition = inner.Condition(request);
        if (CapacityBytes is { } capacity) condition = condition with { AvailableBytes = Math.Max(0, capacity - condition.SliceBytes) };
        return IsFull ? condition with { AvailableBytes = 0 } : condition;
    }
}
