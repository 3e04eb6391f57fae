using System.Runtime.CompilerServices;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;

namespace Gateway.Smb;

// How a request is executed, without a state machine of its own. All of it belongs to the connection.
internal sealed partial class SmbRequest
{
    private readonly Action _resume;
    private ConfiguredValueTaskAwaitable<NtStatus>.ConfiguredValueTaskAwaiter _running;
    private Action<SmbRequest, NtStatus>? _ended;

    /// <summary>When the handler began; 0 when durations are not measured.</summary>
    internal long StartedTimestamp { get; set; }

    /// <summary>Signs the response in place of the session's channel, with the key of a session that is being set up.</summary>
    internal Smb2Signer? ResponseSigner { get; set; }

    /// <summary>The signer of the session's channel when the element was admitted. The session may have ended since.</summary>
    internal Smb2Signer? ChannelSigner { get; set; }

    /// <summary>Hashes the response as it is sent (MS-SMB2 3.1.4.4).</summary>
    internal PreauthHash? Transcript { get; set; }

    /// <summary>The connection ends after the response has been sent.</summary>
    internal bool ClosesConnection { get; set; }

    /// <summary>No response is sent.</summary>
    internal bool IsDropped { get; set; }

    /// <summary>Decrypted and verified, or found to be invalid.</summary>
    internal bool IsInspected { get; set; }

    /// <summary>What is wrong with the message. The connection is closed when the message has its turn.</summary>
    internal string? Violation { get; set; }

    /// <summary>The thread that read the message is still executing it.</summary>
    internal bool IsOnReader { get; set; }

    /// <summary>Neighbours in the list of running requests.</summary>
    internal SmbRequest? PreviousRunning { get; set; }

    internal SmbRequest? NextRunning { get; set; }

    internal bool IsRunning { get; set; }

    /// <summary>
    /// True when the client must be disconnected instead of answered, because the volume is moving away from this gateway
    /// (FileStatus.Unavailable) and the share is continuous. The client then connects again, to the gateway that serves the volume by then,
    /// and its programs see a pause. After an error response they would report an error.
    /// </summary>
    internal bool MustDisconnect(NtStatus status) =>
        status == NtStatus.InsufficientServerResources && Tree is { IsContinuous: true };

    /// <summary>Runs a handler. True when it ended at once, with its status. Otherwise <paramref name="ended"/> is called later.</summary>
    internal bool TryRun(SmbHandler handler, Action<SmbRequest, NtStatus> ended, out NtStatus status)
    {
        try
        {
            // Kept in a field and consumed exactly once: a pooled request needs no state machine.
#pragma warning disable CA2012
            _running = handler(this).ConfigureAwait(false).GetAwaiter();
#pragma warning restore CA2012
        }
        catch (Exception error)
        {
            LeaveOpen();
            status = FailWith(error);
            return true;
        }

        if (_running.IsCompleted)
        {
            status = TakeResult();
            return true;
        }

        status = NtStatus.Pending;
        IsOnReader = false;
        _ended = ended;
        _running.UnsafeOnCompleted(_resume);
        return false;
    }

    private void Resume() => _ended!(this, TakeResult());

    private NtStatus TakeResult()
    {
        LeaveOpen();
        try
        {
            return _running.GetResult();
        }
        catch (Exception error)
        {
            return FailWith(error);
        }
    }

    // The log has the details; the client learns only that there was an error.
    private NtStatus FailWith(Exception error)
    {
        if (error is OperationCanceledException && Cancellation.IsCancelled) return NtStatus.Cancelled;

        Server.ReportFailure(this, error);
        return NtStatus.InternalError;
    }

    private void ResetRun()
    {
        _running = default;
        _ended = null;
        StartedTimestamp = 0;
        ResponseSigner = null;
        ChannelSigner = null;
        Transcript = null;
        ClosesConnection = IsDropped = IsInspected = IsOnReader = IsRunning = false;
        Violation = null;
        PreviousRunning = NextRunning = null;
    }
}
