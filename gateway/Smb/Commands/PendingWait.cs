using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>
/// Lets a handler wait indefinitely. The client gets an interim response when the wait begins. The wait ends on CANCEL, with the
/// connection, or immediately if the limit of pending requests is reached (MS-SMB2 3.3.4.2).
/// </summary>
internal sealed class PendingWait : IDisposable
{
    private readonly SmbRequest _request;
    private readonly CancellationTokenSource _stop;
    private bool _refused;

    public PendingWait(SmbRequest request)
    {
        _request = request;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(request.Aborted);
    }

    /// <summary>Ends the wait.</summary>
    public CancellationToken Stop => _stop.Token;

    /// <summary>The status that is returned if the wait is abandoned.</summary>
    public NtStatus GivenUp => _refused ? NtStatus.InsufficientResources : NtStatus.Cancelled;

    /// <summary>Call when the wait begins.</summary>
    public void Begin()
    {
        if (_request.Connection.Flow.TryPend(_request)) return;

        _refused = true;
        _stop.Cancel();
    }

    public void Dispose() => _stop.Dispose();
}
