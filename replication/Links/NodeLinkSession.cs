using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>One open connection of a <see cref="NodeLink"/>, from the end of its handshake to its loss.</summary>
internal sealed class NodeLinkSession(NodeLinkOptions options, IFrameTransport link, uint version, TimeProvider time)
{
    private readonly IFrameInput _input = link.Input;
    private readonly IFrameOutput _output = link.Output;
    private readonly PendingRequests _pending = new(options, time);

    public uint Version => version;

    public InPlaceReads? InPlace => link.InPlace;

    public bool TryPostJournal(NodeRequest request) =>
        (request is not RenewRequest || version >= Hello.ShortLeaseVersion) && _output.TryPost(FrameKind.Journal, 0, FrameOf(request));

    public ValueTask<LinkAnswer<JournalReplyFrame>> AskJournalAsync(NodeRequest request, CancellationToken cancellation) =>
        RequestAsync<JournalRequestFrame, JournalReplyFrame>(FrameKind.Journal, FrameOf(request), 0, cancellation);

    public ValueTask<LinkAnswer<TReply>> RequestAsync<TRequest, TReply>(
        FrameKind kind, TRequest request, int payloadBytes, CancellationToken cancellation)
        where TRequest : IWireMessage<TRequest>
        where TReply : IWireMessage<TReply>
    {
        var pending = new PendingRequest<TReply>(payloadBytes, time.GetTimestamp());
        return TryPost(kind, request, pending, default, 0) ? pending.WaitAsync(cancellation) : default;
    }

    public ValueTask<LinkAnswer<WriteSliceReply>> WriteSliceAsync(
        WriteSliceRequest request, LentPayload payload, CancellationToken cancellation)
    {
        var pending = new PendingRequest<WriteSliceReply>(0, time.GetTimestamp());
        if (TryPost(FrameKind.WriteSlice, request, pending, payload, request.Slice.Crc32C))
            return pending.WaitAsync(cancellation);

        payload.Release();
        return default;
    }

    /// <summary>Reads and writes until the connection is lost, which it always reports by an exception.</summary>
    public async Task RunAsync(Action<NodeReply> journalReplied, CancellationToken closing)
    {
        using var connection = CancellationTokenSource.CreateLinkedTokenSource(closing);
        var writing = RunAndCancelAsync(WriteAsync(connection.Token), connection);
        var watching = RunAndCancelAsync(_pending.WatchAsync(connection.Token), connection);
        try
        {
            await ReadAsync(journalReplied, connection.Token);
            throw new EndOfStreamException("the node closed the connection");
        }
        finally
        {
            await connection.CancelAsync();
            await Task.WhenAll(writing, watching);
        }
    }

    /// <summary>Completes all requests under way unanswered, and every later one.</summary>
    public void AbandonAll() => _pending.AbandonAll();

    private JournalRequestFrame FrameOf(NodeRequest request) => new(request) { OmitsShortLease = version < Hello.ShortLeaseVersion };

    private bool TryPost<TRequest>(
        FrameKind kind,
        in TRequest request,
        PendingRequest pending,
        LentPayload payload,
        uint payloadCrc)
        where TRequest : IWireMessage<TRequest>
    {
        if (!_pending.TryAdd(pending, out var id)) return false;
        if (_output.TryPost(kind, id, request, payload, payloadCrc)) return true;
        _pending.Remove(id);
        return false;
    }

    private async Task WriteAsync(CancellationToken cancellation)
    {
        try
        {
            await _output.RunAsync(cancellation);
        }
        catch (IOException)
        {
            // The node has closed the link. The reader still takes the last replies, and then finds the end itself.
            await Task.Delay(NodeConnection.LastRepliesWait, time, cancellation);
            throw;
        }
    }

    private async Task ReadAsync(Action<NodeReply> journalReplied, CancellationToken cancellation)
    {
        while (await _input.ReadHeadAsync(cancellation))
        {
            var header = _input.Header;
            if (!FrameKinds.IsReply(header.Kind)) throw new WireViolationException($"a request {header.Kind}");
            if (header.RequestId == 0 && FrameKinds.ToRequest(header.Kind) == FrameKind.Journal)
            {
                journalReplied(WireMessages.Decode<JournalReplyFrame>(_input.Head).Reply);
                continue;
            }

            // It stays pending while its payload arrives, so that it times out if the node stops in the middle.
            var pending = _pending.Find(header.RequestId);
            if (pending is null) throw new WireViolationException($"a reply to the unknown request {header.RequestId}");
            await pending.ReceiveAsync(_input, cancellation);
            _pending.Remove(header.RequestId);
        }
    }

    // A broken pipe or a stalled peer must end the reader too, which might wait forever.
    private static async Task RunAndCancelAsync(Task task, CancellationTokenSource connection)
    {
        try
        {
            await task;
        }
        catch (Exception error) when (LinkFailures.Includes(error))
        {
            await connection.CancelAsync();
        }
    }
}
