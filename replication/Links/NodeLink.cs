using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Links;

/// <summary>The owner's end of one link to a node: stays connected, sends requests, matches replies to them.</summary>
/// <remarks>
/// Threading: any thread posts. One loop connects and reads, one writes. Nothing is kept over a lost connection:
/// pending requests complete unanswered, and their callers decide whether to repeat them.
/// </remarks>
public sealed class NodeLink : IAsyncDisposable
{
    private readonly NodeLinkOptions _options;
    private readonly INodeLinkEvents _events;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closing = new();
    private Task _running = Task.CompletedTask;
    private volatile NodeLinkSession? _session;
    private volatile string? _problem;
    private bool _downLogged;
    private string? _refusalLogged;
    private uint _nextVersion = Hello.CurrentVersion;

    public NodeLink(NodeLinkOptions options, INodeLinkEvents events, TimeProvider time, ILogger logger) =>
        (_options, _events, _time, _logger) = (options, events, time, logger);

    public string Node => _options.Node;

    /// <summary>True while connected and past the handshake.</summary>
    public bool IsUp => _session is not null;

    /// <summary>Why it is not connected, for display; null while it is, or before the first try has ended.</summary>
    public string? Problem => _problem;

    /// <summary>The version of the protocol that the node speaks, as far as we do; 0 while it is not connected.</summary>
    public uint Version => _session?.Version ?? 0;

    /// <summary>Null unless the link is up, and its node is in this process.</summary>
    public InPlaceReads? InPlace => _session?.InPlace;

    /// <summary>Begins to connect, and to connect again whenever the connection is lost.</summary>
    public void Start() => _running = RunAsync();

    /// <summary>Sends a journal request; false when it is dropped, because the link is down or full or the node too old for it.</summary>
    public bool TryPostJournal(NodeRequest request) =>
        _session is { } session && session.TryPostJournal(request);

    /// <summary>Sends a journal request in a form that the node's version knows, and waits for its reply.</summary>
    public ValueTask<LinkAnswer<JournalReplyFrame>> AskJournalAsync(NodeRequest request, CancellationToken cancellation) =>
        _session is { } session ? session.AskJournalAsync(request, cancellation) : default;

    /// <summary>
    /// Sends a request and waits for its reply. Unanswered when the link is down, is lost, or the wait is cancelled:
    /// the node may have done it all the same.
    /// </summary>
    /// <param name="payloadBytes">The length of the payload that a good reply brings; the caller releases it.</param>
    public ValueTask<LinkAnswer<TReply>> RequestAsync<TRequest, TReply>(
        FrameKind kind, TRequest request, CancellationToken cancellation, int payloadBytes = 0)
        where TRequest : IWireMessage<TRequest>
        where TReply : IWireMessage<TReply> =>
        _session is { } session
            ? session.RequestAsync<TRequest, TReply>(kind, request, payloadBytes, cancellation)
            : default;

    /// <summary>
    /// Sends a slice and waits until it is durable. The lender is notified when the link no longer reads the payload, which
    /// may be after the wait was cancelled; it is notified in every case.
    /// </summary>
    public ValueTask<LinkAnswer<WriteSliceReply>> WriteSliceAsync(
        WriteSliceRequest request, LentPayload payload, CancellationToken cancellation)
    {
        if (_session is { } session) return session.WriteSliceAsync(request, payload, cancellation);
        payload.Release();
        return default;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _running;
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        var backoff = _options.BackoffMin;
        while (!_closing.IsCancellationRequested)
        {
            if (await ConnectAsync()) backoff = _options.BackoffMin;
            if (_nextVersion != Hello.CurrentVersion) continue;

            await DelayAsync(backoff);
            backoff = backoff * 2 < _options.BackoffMax ? backoff * 2 : _options.BackoffMax;
        }
    }

    // True when the link was up for a while.
    private async Task<bool> ConnectAsync()
    {
        var wasUp = false;
        var version = _nextVersion;
        _nextVersion = Hello.CurrentVersion;
        try
        {
            await using var link = await ReachAsync();
            var identity = await OpenAsync(version, link);
            wasUp = true;
            await RunAsync(new NodeLinkSession(_options, link, version, _time), identity);
        }
        catch (LinkRefusedException refused) when (refused.Reason == LinkRefusal.Version && version > Hello.OldestVersion)
        {
            // A node that was not upgraded yet. It may be by the time the link is lost.
            _nextVersion = version - 1;
        }
        catch (LinkRefusedException refused)
        {
            // Logged separately from the loss of the link, because it needs manual action.
            if (_refusalLogged != refused.Cause) Log.RefusedByNode(_logger, Node, refused.Cause);
            _refusalLogged = _problem = refused.Cause;
            _downLogged = true;
        }
        catch (Exception error) when (LinkFailures.Includes(error))
        {
            _problem = error is OperationCanceledException ? "connection timed out" : error.Message.TrimEnd('.');
            if (!_downLogged && !_closing.IsCancellationRequested) Log.Down(_logger, Node, _problem);
            _downLogged = true;
        }

        return wasUp;
    }

    private async Task<IFrameTransport> ReachAsync()
    {
        using var timeout = new CancellationTokenSource(_options.ConnectTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _closing.Token);
        return await _options.Connector.ConnectAsync(_options, either.Token);
    }

    private async Task<NodeIdentity> OpenAsync(uint version, IFrameTransport link)
    {
        using var timeout = new CancellationTokenSource(_options.ConnectTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _closing.Token);
        return await LinkHandshake.ConnectAsync(version, link, _options.Trust, Node, _options.Volume, either.Token);
    }

    private async Task RunAsync(NodeLinkSession session, NodeIdentity identity)
    {
        (_downLogged, _refusalLogged, _problem) = (false, null, null);
        Log.Up(_logger, Node, identity.Incarnation);
        _session = session;
        try
        {
            _events.LinkUp(this, identity);
            await session.RunAsync(reply => _events.JournalReplied(this, reply), _closing.Token);
        }
        finally
        {
            _session = null;
            session.AbandonAll();
            _events.LinkDown(this);
        }
    }

    private async Task DelayAsync(TimeSpan backoff)
    {
        try
        {
            await Task.Delay(backoff, _time, _closing.Token);
        }
        catch (OperationCanceledException)
        {
            // Closing; the loop ends.
        }
    }
}
