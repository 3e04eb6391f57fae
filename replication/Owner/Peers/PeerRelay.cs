using Gateway.Replication.Links;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Peers;

/// <summary>Has one node pull slices from others, and lets others pull from it (ADR 65).</summary>
/// <remarks>Any thread.</remarks>
internal sealed class PeerRelay(NodeAddress address, NodeLink link, bool relaysOnLoopback, TimeProvider time, ILogger logger)
{
    private const int PullBytesMax = 24 << 20;

    /// <summary>So that pulls from a source that hangs take at most half of the requests that the node runs for a link.</summary>
    private const int PullCostMin = 2 * PullBytesMax / NodeConnection.RequestsInFlightMax;

    private readonly ByteBudget _pulls = new(PullBytesMax);
    private readonly PullBackoff _backoff = new(address.Node, time, logger);
    private volatile Task<Access?>? _access;

    public WriteLoad Load { get; } = new(time);

    /// <summary>The node is up, on another machine, and of a version that relays.</summary>
    public bool IsReady => Granted is not null;

    private Access? Granted => _access is { IsCompletedSuccessfully: true } asked ? asked.Result : null;

    /// <summary>The node may have restarted, with a new key and at a new address.</summary>
    public void LinkUp()
    {
        var isRemote = link.InPlace is null && (relaysOnLoopback || address.Host != NodeAddress.OwnHost);
        if (isRemote && link.Version >= Hello.RelayVersion && address.Source is { } source) _access = AskAsync(source);
    }

    public void LinkDown() => _access = null;

    public bool CanPull(PeerRelay source) => IsReady && source.Granted is { } access && !_backoff.IsPaused(access.Source.Node);

    /// <summary>Returns the outcome of the write; null if the node did not get the bytes, or did not answer.</summary>
    /// <param name="stored">The id under which the source has them.</param>
    public async Task<NodeOutcome?> PullAsync(WriteSliceRequest write, PeerRelay source, SliceId stored, CancellationToken cancellation)
    {
        await _pulls.TakeAsync(CostOf(write), cancellation);
        return await RequestAsync(write, source, stored, cancellation);
    }

    /// <summary>The same for a new slice. Null at once if the node is behind with its pulls.</summary>
    public async Task<NodeOutcome?> TryPullAsync(WriteSliceRequest write, PeerRelay source) =>
        _pulls.TryTake(CostOf(write)) ? await RequestAsync(write, source, write.Slice.Id, CancellationToken.None) : null;

    private static int CostOf(WriteSliceRequest write) => Math.Max(write.Slice.Length, PullCostMin);

    private async Task<NodeOutcome?> RequestAsync(WriteSliceRequest write, PeerRelay source, SliceId stored, CancellationToken cancellation)
    {
        var transfer = Load.Begin(write.Slice.Length);
        NodeOutcome? outcome = null;
        if (CanPull(source) && source.Granted is var (from, key))
        {
            var request = new PullSliceRequest(write, from, stored, key.Issue(write.Volume, write.Slice with { Id = stored }));
            var answer = await link.RequestAsync<PullSliceRequest, PullSliceReply>(FrameKind.PullSlice, request, cancellation);
            if (answer.Answered) outcome = Note(from.Node, answer.Reply);
        }

        Load.End(transfer, isDirect: false, isStored: outcome == NodeOutcome.Ok);
        _pulls.Give(CostOf(write));
        return outcome;
    }

    private NodeOutcome? Note(string source, PullSliceReply reply)
    {
        if (reply.Written is not null) _backoff.NoteSuccess(source);
        else if (reply.Outcome == NodeOutcome.Failed) _backoff.NoteFailure(source, reply.Problem);
        return reply.Written;
    }

    private async Task<Access?> AskAsync(SliceSource source)
    {
        var answer = await link.RequestAsync<TicketKeyRequest, TicketKey>(FrameKind.TicketKey, default, CancellationToken.None);
        return answer.Answered ? new Access(source, answer.Reply) : null;
    }

    private sealed record Access(SliceSource Source, TicketKey Key);
}
