using Gateway.Protocol.Smb2;
using Gateway.Smb.Opens;

namespace Gateway.Smb;

// Counts the request at the open it uses (MS-SMB2 3.3.5.2.10).
internal sealed partial class SmbRequest
{
    private SmbOpen? _countedOpen;
    private uint _counted;
    private Action? _answered;

    /// <summary>Counts this element as a user of the open, once, however often it is looked up.</summary>
    private NtStatus Use(SmbOpen open)
    {
        if (_countedOpen == open)
            return NtStatus.Success;
        open.NoteUse();
        if (Connection.Dialect < Smb2Dialect.Smb300)
            return NtStatus.Success;
        LeaveOpen();
        var status = open.Channels.Begin(_header, out var counted);
        if (counted is { } count)
        {
            _countedOpen = open;
            _counted = count;
        }

        return status;
    }

    /// <summary>Defers an action until the response is sent, or until an element of the message begins to wait.</summary>
    internal void WhenAnswered(Action then) => _answered += then;

    /// <summary>Runs the deferred actions, because an element is about to wait and may depend on them.</summary>
    internal void NotifyAnswered() => TakeAnswered()?.Invoke();

    /// <summary>Call when the response is queued, or there will be none. Null if no action was deferred.</summary>
    internal Action? TakeAnswered()
    {
        var answered = _answered;
        _answered = null;
        return answered;
    }

    /// <summary>The connection calls this when the element has been executed, whatever the result.</summary>
    internal void LeaveOpen()
    {
        _countedOpen?.Channels.End(_counted);
        _countedOpen = null;
    }
}
