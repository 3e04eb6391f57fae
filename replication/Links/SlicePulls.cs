using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>Carries out the pulls of one link: fetches each slice, checks it, and writes it as if the owner had sent it.</summary>
/// <remarks>Any thread. Pulls have their own budget, so those from a source that hangs do not delay what the owner sends.</remarks>
internal sealed class SlicePulls(
    Func<PullSliceRequest, CancellationToken, Task<LinkAnswer<ReadSliceReply>>> fetch,
    Func<WriteSliceRequest, LentPayload, CancellationToken, ValueTask<WriteSliceReply>> write,
    TimeProvider time)
{
    /// <summary>Shorter than the delay of a discard, which must not overtake the slice that the owner then sends.</summary>
    public static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(3);

    private readonly ByteBudget _payloads = new(NodeDispatch.PayloadBytesInFlightMax);

    public RelayRules Rules { get; init; } = RelayRules.Correct;

    public async ValueTask<PullSliceReply> RunAsync(PullSliceRequest request, CancellationToken closing)
    {
        using var timeout = new CancellationTokenSource(FetchTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, closing);
        var (taken, fetched) = (0, default(LinkAnswer<ReadSliceReply>));
        try
        {
            await _payloads.TakeAsync(request.Target.Slice.Length, either.Token);
            taken = request.Target.Slice.Length;
            fetched = await fetch(request, either.Token);
            return await StoreAsync(request.Target, fetched, closing);
        }
        catch (Exception error) when (!fetched.Answered && LinkFailures.Includes(error))
        {
            return new PullSliceReply(NodeOutcome.Failed, error is OperationCanceledException ? "timed out" : error.Message);
        }
        finally
        {
            fetched.Payload.Release();
            _payloads.Give(taken);
        }
    }

    private async Task<PullSliceReply> StoreAsync(WriteSliceRequest request, LinkAnswer<ReadSliceReply> fetched, CancellationToken closing)
    {
        var (outcome, bytes) = (fetched.Reply.Outcome, fetched.Payload.Bytes);
        if (outcome is NodeOutcome.Absent or NodeOutcome.Damaged) return new PullSliceReply(outcome, "the source has no intact copy");
        if (bytes.Length != request.Slice.Length) return new PullSliceReply(NodeOutcome.Failed, $"the source answered {outcome}");

        // It passes the checksums of the blocks on to the store.
        var content = new SliceBuffer(new LentPayload(bytes, null));
        if (Rules.ChecksContent && content.Crc32C != request.Slice.Crc32C)
            return new PullSliceReply(NodeOutcome.Damaged, "the source sent wrong bytes");
        return new PullSliceReply((await write(request, new LentPayload(bytes, content), closing)).Outcome);
    }
}
