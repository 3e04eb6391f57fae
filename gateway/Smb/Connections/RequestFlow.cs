using Gateway.Protocol.Smb2;
using Gateway.Telemetry.Metrics;

namespace Gateway.Smb.Connections;

/// <summary>Executes the messages of one connection, from arrival to response.</summary>
/// <remarks>
/// Threading: any thread inspects messages. One at a time starts them, in the order of their arrival. They may end on any thread.
/// </remarks>
internal sealed partial class RequestFlow(SmbConnection connection, ResponseQueue responses)
{
    /// <summary>A signed or encrypted message is given to another thread from this size on.</summary>
    private const int OffloadBytes = 48 << 10;

    private const int CompoundAlignment = 8;

    private readonly SmbServer _server = connection.Server;
    private readonly RunningRequests _running = new();
    private readonly MessageWindow _window = new();
    private readonly Lock _startGate = new();
    private readonly Queue<SmbRequest> _arrived = new();
    private bool _starting;
    private Action<SmbRequest, NtStatus>? _ended;

    /// <summary>Executes the message, or waits until there is memory for its responses.</summary>
    /// <param name="request">A complete message.</param>
    /// <param name="cancellation">Cancelled when the connection has ended. The wait is then abandoned.</param>
    public ValueTask AcceptAsync(SmbRequest request, CancellationToken cancellation)
    {
        request.Attach(connection);
        if (request.Received.Length >= OffloadBytes && MessageInspection.IsCostly(request))
        {
            responses.Admit(request);
            Submit(request);
            ThreadPool.UnsafeQueueUserWorkItem(InspectLate, request, preferLocal: false);
            return default;
        }

        MessageInspection.Inspect(request);
        request.IsInspected = true;
        request.IsOnReader = true;
        var responseBytes = ResponseEstimate.Of(request);
        var room = responses.TakeRoomAsync(responseBytes, _server.Memory.Replies, cancellation);
        if (!room.IsCompletedSuccessfully) return AdmitLaterAsync(room, request, responseBytes);

        Admit(request, responseBytes);
        return default;
    }

    /// <summary>
    /// Call when the connection has ended. Cancels all requests that run or are started from now on, except those that the client may
    /// replay on another connection of the session.
    /// </summary>
    public void CancelAll() => _running.CancelAll();

    private async ValueTask AdmitLaterAsync(ValueTask room, SmbRequest request, int responseBytes)
    {
        try
        {
            await room;
        }
        catch (OperationCanceledException)
        {
            _server.Discard(request);
            throw;
        }

        Admit(request, responseBytes);
    }

    private void Admit(SmbRequest request, int responseBytes)
    {
        request.ResponseCharge = responseBytes;
        responses.Admit(request);
        Submit(request);
    }

    private void InspectLate(SmbRequest request)
    {
        MessageInspection.Inspect(request);
        lock (_startGate)
        {
            request.IsInspected = true;
            if (_starting) return;
            _starting = true;
        }

        StartArrived();
    }

    private void Submit(SmbRequest request)
    {
        lock (_startGate)
        {
            _arrived.Enqueue(request);
            if (_starting) return;
            _starting = true;
        }

        StartArrived();
    }

    // Only the thread that has set _starting runs this.
    private void StartArrived()
    {
        while (true)
        {
            SmbRequest? next;
            lock (_startGate)
            {
                if (!_arrived.TryPeek(out next) || !next.IsInspected)
                {
                    _starting = false;
                    return;
                }

                _arrived.Dequeue();
            }

            try
            {
                Start(next);
            }
            catch (Exception error)
            {
                _server.ReportFault(connection, error);
                connection.Abort();
            }
        }
    }

    private void Start(SmbRequest request)
    {
        if (!connection.IsAlive)
        {
            responses.Forget(request);
            return;
        }

        if (request.Violation is { } violation)
        {
            connection.Violate(violation);
            responses.Forget(request);
            return;
        }

        if (MessageInspection.IsSmb1(request))
        {
            StartSmb1(request);
            return;
        }

        request.BeginElements();
        if (request.Header.Command == Smb2Command.Cancel)
        {
            Cancel(request);
            return;
        }

        if (!TryUseIds(request))
        {
            if (request.IsEncrypted || request.IsElementVerified) _server.ReportRefusal(connection, SmbRefusal.Replayed);
            connection.Violate($"message id {request.Header.MessageId} was not granted");
            responses.Forget(request);
            return;
        }

        _running.Add(request);
        Carry(request);
    }

    private void Carry(SmbRequest request)
    {
        NtStatus status;
        do
        {
            var command = RequestChecks.Admit(request, out status);
            _server.Metrics.SmbRequest(request.Header.Command);
            if (command is null) continue;

            request.StartedTimestamp = _server.Time.GetTimestamp();
            request.Connection.CountRequest();
            if (!request.TryRun(command.Handler, _ended ??= OnEnded, out status)) return;
        }
        while (Finish(request, status));
    }

    // Called when a handler completes asynchronously.
    private void OnEnded(SmbRequest request, NtStatus status)
    {
        try
        {
            if (Finish(request, status)) Carry(request);
        }
        catch (Exception error)
        {
            // The response may be incomplete. Only this connection is lost.
            _server.ReportFault(connection, error);
            connection.Abort();
        }
    }

    // Answers the current element. True when there is another one to execute.
    private bool Finish(SmbRequest request, NtStatus status)
    {
        if (request.IsPendRefused && status == NtStatus.InsufficientResources) status = NtStatus.InternalError;
        _server.ReportEnd(request, status);
        if (request.MustDisconnect(status)) connection.Abort();

        // The client has not asked for that. Without a response, it sends the request again on its next connection.
        var isInterrupted = status == NtStatus.Cancelled && _running.AreCancelled;
        if (request.IsDropped || isInterrupted || !connection.IsAlive)
        {
            Forget(request);
            return false;
        }

        ResponseAssembly.Answer(request, status);
        EndPending(request);
        if (request.Header.Command == Smb2Command.Create && status.IsError) request.ChainFailure = status;
        if (request.HasNext)
        {
            request.Response.NextElement();
            request.NextElement();
            return true;
        }

        // Windows pads the last element too, and clients expect it.
        if (request.IsCompound) request.Response.Align(CompoundAlignment);
        _running.Remove(request);
        if (request.IsOnReader && request.Response.End >= OffloadBytes && ResponseAssembly.IsCostly(request))
            ThreadPool.UnsafeQueueUserWorkItem(Send, request, preferLocal: false);
        else
            Send(request);
        return false;
    }

    private void Send(SmbRequest request)
    {
        var bytes = ResponseAssembly.Complete(request, _window);
        responses.Answer(request, bytes);
    }

    private void Forget(SmbRequest request)
    {
        _running.Remove(request);
        responses.Forget(request);
    }

    // MS-SMB2 3.3.5.16: no response, and no message id of its own.
    private void Cancel(SmbRequest request)
    {
        if (RequestChecks.MayCancel(request))
        {
            if (request.Header.IsAsync)
                _running.CancelPending(request.Header.AsyncId);
            else
                _running.CancelMessage(request.Header.MessageId);
        }

        responses.Forget(request);
    }

    // MS-SMB2 3.3.5.2.3: an id outside the window, or one that was used before, ends the connection.
    private bool TryUseIds(SmbRequest request)
    {
        var message = request.Received;
        while (Smb2Header.TryParse(message, out var header))
        {
            if (header.Command != Smb2Command.Cancel && !_window.TryUse(header.MessageId, connection.ChargeOf(header))) return false;
            if (header.NextCommand == 0) return true;

            message = message[(int)header.NextCommand..];
        }

        return false;
    }

    // MS-SMB2 3.3.5.3: the one message of SMB 1 that is answered.
    private void StartSmb1(SmbRequest request)
    {
        var isNegotiate = Smb1Negotiate.TryParse(request.Received, out var offer);
        var offersSmb2 = isNegotiate && (offer.OffersWildcard || offer.OffersSmb202);
        if (!offersSmb2 || !connection.TryBeginMultiProtocol() || !_window.TryUse(0, 1))
        {
            if (isNegotiate && !offersSmb2) connection.Server.ReportSmb1Only(connection);
            connection.Violate("SMB 1");
            responses.Forget(request);
            return;
        }

        request.BeginSmb1();
        _running.Add(request);
        Finish(request, Negotiate.AnswerSmb1(request, offer));
    }
}
