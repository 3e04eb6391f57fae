using Gateway.Smb.Connections;

namespace Gateway.Smb;

// The asynchronous side of a request: STATUS_PENDING, CANCEL and the end of the connection (MS-SMB2 3.3.4.2, 3.3.5.16).
internal sealed partial class SmbRequest
{
    /// <summary>Cancelled by CANCEL, or by the end of the connection.</summary>
    public CancellationToken Aborted => Cancellation.Token;

    /// <summary>Identifies the request for CANCEL once it has been answered with STATUS_PENDING; 0 before.</summary>
    public ulong AsyncId { get; internal set; }

    public bool IsPending => AsyncId != 0;

    // The members below belong to the connection.

    /// <summary>True when <see cref="RequestFlow.TryPend"/> has refused because elements of a compound wait behind this one.</summary>
    internal bool IsPendRefused { get; set; }

    internal RequestCancellation Cancellation { get; } = new();

    /// <summary>
    /// True when the request may continue after its connection has ended, if the session has another one. The client may replay it there
    /// (MS-SMB2 3.3.5.9.10). The handler that sets this must end the request with the session.
    /// </summary>
    internal bool MayOutliveConnection { get; set; }

    internal bool OutlivesConnection => MayOutliveConnection && Session.HasFurtherChannels;

    private void ResetPending()
    {
        Cancellation.Reset();
        AsyncId = 0;
        IsPendRefused = MayOutliveConnection = false;
    }
}
