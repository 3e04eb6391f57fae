using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Connections;

// Pending requests and their interim responses.
internal sealed partial class RequestFlow
{
    /// <summary>
    /// For handlers that must wait: sends STATUS_PENDING, once (MS-SMB2 3.3.4.2). Actions that were deferred until the response run now,
    /// because the request may depend on them.
    /// </summary>
    /// <returns>
    /// False when the request may not be pending. Either too many requests are pending, and the handler then fails with
    /// STATUS_INSUFFICIENT_RESOURCES. Or other elements of a compound wait behind this one.
    /// </returns>
    public bool TryPend(SmbRequest request)
    {
        if (request.IsPending) return true;

        var isPending = TryAnswerPending(request);
        request.NotifyAnswered();
        return isPending;
    }

    private bool TryAnswerPending(SmbRequest request)
    {
        // Only a CREATE that waits for a break may hold up a compound; others must be its last element.
        if (request.HasNext && request.Header.Command != Smb2Command.Create)
        {
            request.IsPendRefused = true;
            return false;
        }

        if (!TrySuspend(request)) return false;

        var asyncId = _running.BeginPending(request);
        if (asyncId == 0) return false;

        // The finished elements of the compound are answered now.
        if (request.Response.Done.Count > 0) responses.Send(ResponseAssembly.Detach(request, _window));
        request.AsyncId = asyncId;
        responses.Send(ResponseAssembly.Interim(request, _window));
        return true;
    }

    // A request that waits for an unknown time must delay neither transfers nor the requests behind it.
    private bool TrySuspend(SmbRequest request)
    {
        if (request.PendingCharge > 0) return true;
        if (!_server.TryHoldPending(request)) return false;

        responses.Suspend(request);
        return true;
    }

    // The current element has been answered. CANCEL no longer reaches it, and the next element of the compound is not pending.
    private void EndPending(SmbRequest request)
    {
        request.IsPendRefused = false;
        if (!request.IsPending) return;

        _running.EndPending(request.AsyncId);
        request.AsyncId = 0;
    }
}
