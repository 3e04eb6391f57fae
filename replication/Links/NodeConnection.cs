using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>
/// One open link at the node. Reads requests, runs them at the same time, and sends each reply when its request has ended.
/// </summary>
/// <remarks>
/// Threading: one reader; requests complete on any thread. The journal's queue limits the requests for the journal. At most
/// <see cref="RequestsInFlightMax"/> others run at a time, with <see cref="NodeDispatch.PayloadBytesInFlightMax"/> bytes of slices.
/// Beyond that the link is not read until a request has ended.
/// </remarks>
internal sealed class NodeConnection : IJournalReplies, IAsyncDisposable
{
    public const int RequestsInFlightMax = 256;

    /// <summary>The most bytes of reply heads that wait for the peer. A peer that does not read its replies loses the link.</summary>
    public const int ReplyBytesMax = 64 << 20;

    /// <summary>
    /// How long the replies that were already posted may take when the node closes the link. A copy that retires closes its links right
    /// after its reply, and a sender that misses the reply would create an empty copy with its next try.
    /// </summary>
    public static readonly TimeSpan LastRepliesWait = TimeSpan.FromSeconds(2);

    private readonly INodeRequests _node;
    private readonly IFrameInput _input;
    private readonly IFrameOutput _output;
    private readonly NodeDispatch _dispatch;
    private readonly bool _isFromNode;
    private readonly SemaphoreSlim _requests = new(RequestsInFlightMax);
    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationTokenSource _writingEnds;
    private Exception? _failure;

    /// <param name="pulls">Null if the peer is another node, which may only fetch.</param>
    public NodeConnection(INodeRequests node, IFrameTransport link, TicketKey tickets, SlicePulls? pulls, TimeProvider time)
    {
        _writingEnds = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        (_node, _input, _output) = (node, link.Input, link.Output);
        _dispatch = new NodeDispatch(node, link, tickets, pulls);
        _isFromNode = pulls is null;
    }

    public async Task RunAsync(CancellationToken connectionClosed)
    {
        await using var registration = connectionClosed.UnsafeRegister(
            static state => ((NodeConnection)state!)._closing.Cancel(), this);
        var writing = WriteAsync();
        try
        {
            while (await _input.ReadHeadAsync(_closing.Token))
            {
                var header = _input.Header;
                if (_isFromNode && header.Kind != FrameKind.FetchSlice) throw new WireViolationException($"{header.Kind} as a node");
                if (header.Kind != FrameKind.WriteSlice && header.PayloadBytes != 0)
                    throw new WireViolationException($"{header.Kind} with a payload");

                if (header.Kind == FrameKind.Journal) PostJournal(header.RequestId);
                else await BeginAsync();
            }
        }
        catch (OperationCanceledException) when (_failure is not null)
        {
            throw new IOException(_failure.Message, _failure);
        }
        finally
        {
            if (connectionClosed.IsCancellationRequested) _writingEnds.CancelAfter(LastRepliesWait);
            else await _writingEnds.CancelAsync();

            // Running requests use buffers of the link, so they must end before these are released.
            await _closing.CancelAsync();
            for (var at = 0; at < RequestsInFlightMax; at++) await _requests.WaitAsync(CancellationToken.None);
            _output.Close();
            await writing;
        }
    }

    void IJournalReplies.Reply(ulong requestId, NodeReply reply) =>
        _output.Reply(FrameKind.Journal, requestId, new JournalReplyFrame(reply));

    public ValueTask DisposeAsync()
    {
        _closing.Dispose();
        _writingEnds.Dispose();
        _requests.Dispose();
        return ValueTask.CompletedTask;
    }

    // A full queue drops the request. The owner sends it again, and no other request has to wait.
    private void PostJournal(ulong requestId) =>
        _node.TryPostJournal(_input.SharedAppend ?? WireMessages.Decode<JournalRequestFrame>(_input.Head).Request, requestId, this);

    // Returns when the reader may continue. The request keeps its place until it has ended.
    private async ValueTask BeginAsync()
    {
        await _requests.WaitAsync(_closing.Token);
        Task request;
        try
        {
            request = await _dispatch.BeginAsync(_closing.Token);
        }
        catch
        {
            _requests.Release();
            throw;
        }

        _ = FollowAsync(request);
    }

    private async Task FollowAsync(Task request)
    {
        try
        {
            await request;
        }
        catch (Exception error)
        {
            await FailAsync(error);
        }
        finally
        {
            _requests.Release();
        }
    }

    private async Task WriteAsync()
    {
        try
        {
            await _output.RunAsync(_writingEnds.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or InvalidOperationException)
        {
            await FailAsync(error);
        }
    }

    private async Task FailAsync(Exception error)
    {
        Interlocked.CompareExchange(ref _failure, error, null);
        await _closing.CancelAsync();
    }
}
