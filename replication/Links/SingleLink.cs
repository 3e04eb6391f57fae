using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>One connection to an existing copy, which is not opened again when it is lost.</summary>
/// <remarks>Calls throw an <see cref="IOException"/> if the node does not respond.</remarks>
internal sealed class SingleLink : IAsyncDisposable
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _closing = new();
    private readonly IFrameTransport _transport;
    private readonly NodeLinkSession _session;
    private readonly string _node;

    private SingleLink(NodeLinkOptions options, IFrameTransport transport, ulong incarnation, TimeProvider time)
    {
        (_transport, _node, Incarnation) = (transport, options.Node, incarnation);
        _session = new NodeLinkSession(options, transport, Hello.CurrentVersion, time);
        Ended = RunAsync();
    }

    public ulong Incarnation { get; }

    public Task Ended { get; }

    /// <exception cref="LinkRefusedException">The node has no such copy, is of an older version, or is not trusted.</exception>
    public static async Task<SingleLink> ConnectAsync(
        uint version, NodeLinkOptions options, TimeProvider time, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(ConnectMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        IFrameTransport? transport = null;
        try
        {
            transport = await options.Connector.ConnectAsync(options, either.Token);
            var identity = await LinkHandshake.ConnectAsync(version, transport, options.Trust, options.Node, options.Volume, either.Token);
            var link = new SingleLink(options, transport, identity.Incarnation, time);
            transport = null;
            return link;
        }
        catch (Exception error) when (LinkFailures.Includes(error) && !cancellation.IsCancellationRequested)
        {
            throw new IOException(error is OperationCanceledException ? "connection timed out" : error.Message.TrimEnd('.'), error);
        }
        finally
        {
            if (transport is not null) await transport.DisposeAsync();
        }
    }

    public async Task<LinkAnswer<TReply>> AskAsync<TRequest, TReply>(
        FrameKind kind, TRequest request, CancellationToken cancellation, int payloadBytes = 0)
        where TRequest : IWireMessage<TRequest>
        where TReply : IWireMessage<TReply>
    {
        var answer = await _session.RequestAsync<TRequest, TReply>(kind, request, payloadBytes, cancellation);
        if (answer.Payload.IsEmpty) cancellation.ThrowIfCancellationRequested();
        return answer.Answered ? answer : throw new IOException($"the connection to node {_node} was lost");
    }

    public async Task<TReply> AskJournalAsync<TReply>(NodeRequest request, CancellationToken cancellation)
        where TReply : NodeReply
    {
        var reply = (await AskAsync<JournalRequestFrame, JournalReplyFrame>(FrameKind.Journal, new(request), cancellation)).Reply.Reply;
        return reply as TReply ?? throw new IOException($"node {_node} refused a request: {reply.Header.Status}");
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await Ended;
        await _transport.DisposeAsync();
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            await _session.RunAsync(_ => { }, _closing.Token);
        }
        catch (Exception error) when (LinkFailures.Includes(error))
        {
            // The requests report it.
        }
        finally
        {
            _session.AbandonAll();
        }
    }
}
