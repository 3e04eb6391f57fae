using Gateway.FileSystem;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>Sends the interim response of a request that waits for a lease or oplock break (MS-SMB2 3.3.4.2).</summary>
internal sealed class BreakWait(SmbRequest request)
{
    /// <summary>True if the client has reached its limit of pending requests.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Call each time a wait begins.</summary>
    public void Begin()
    {
        // No interim response is sent while further elements of a compound follow, because clients open, rename and close in one compound.
        // The request still waits.
        if (request.Connection.Flow.TryPend(request) || request.IsPendRefused)
            return;
        IsRefused = true;
        request.Cancellation.Mark()?.Cancel();
    }

    /// <summary>The final status of the request.</summary>
    public NtStatus StatusOf(FileStatus status) =>
        IsRefused && status == FileStatus.Cancelled ? NtStatus.InsufficientResources : status.ToNtStatus();
}
