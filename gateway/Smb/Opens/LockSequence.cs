using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Connections;
using LockRequest = Gateway.Protocol.Smb2.LockRequest;

namespace Gateway.Smb.Opens;

/// <summary>The position of a LOCK in the lock sequence of its open (MS-SMB2 3.3.5.14).</summary>
internal readonly record struct LockSequence
{
    private readonly LockSequences? _sequences;
    private LockSequence(LockSequences sequences, LockNumber number)
    {
        _sequences = sequences;
        Number = number;
        IsReplay = sequences.IsReplay(number);
    }

    /// <summary>None where sequence numbers do not apply.</summary>
    public LockNumber Number { get; }

    /// <summary>The request was already executed, and only its response was lost.</summary>
    public bool IsReplay { get; }

    /// <summary>
    /// Sequence numbers apply only where a client may replay an executed request: on a durable open, and with multichannel.
    /// </summary>
    public static LockSequence Of(in LockRequest asked, SmbOpen open, SmbConnection connection)
    {
        var negotiated = connection.Negotiation;
        var hasChannels = negotiated.Dialect >= Smb2Dialect.Smb300
            && (negotiated.ServerCapabilities & Smb2Capabilities.MultiChannel) != 0;
        var counts = negotiated.Dialect > Smb2Dialect.Smb202 && (open.Durable is not null || hasChannels);
        return counts && open.File is { } file
            ? new LockSequence(file.Locks.Sequences, new LockNumber(asked.SequenceIndex, asked.SequenceNumber))
            : default;
    }

    public void Complete() => _sequences?.Complete(Number);
}
