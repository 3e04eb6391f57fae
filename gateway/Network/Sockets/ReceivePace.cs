namespace Gateway.Network.Sockets;

/// <summary>
/// Decides when a reader lets the packets of a long message accumulate. A reader that takes each packet at once wakes up for each, and
/// makes the kernel acknowledge every second one, which slows the client (ADR 27).
/// </summary>
/// <remarks>For the connection's reader.</remarks>
internal sealed class ReceivePace(TimeProvider time)
{
    /// <summary>Longer reads show that the network coalesces packets itself.</summary>
    public const int ShortReadBytes = 16 << 10;

    /// <summary>Fewer reads say too little about the rate.</summary>
    public const int ShortReadsMin = 8;

    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private int _shortReads;
    private long _firstAt;
    private long _bytesSinceFirst;

    /// <summary>Records that this many bytes of the rest of a message were received.</summary>
    public void NoteRead(int bytes)
    {
        if (bytes >= ShortReadBytes) Reset();
        else if (_shortReads++ == 0) (_firstAt, _bytesSinceFirst) = (time.GetTimestamp(), 0);
        else _bytesSinceFirst += bytes;
    }

    /// <summary>Call when a message begins.</summary>
    public void Reset() => _shortReads = 0;

    /// <summary>True when the message will, at its rate so far, take at least twice the pause. So the pause does not delay it.</summary>
    public bool TryBeginPause(int missingBytes)
    {
        if (_shortReads < ShortReadsMin) return false;

        Reset();
        return time.GetElapsedTime(_firstAt).TotalSeconds * missingBytes >= 2 * Pause.TotalSeconds * _bytesSinceFirst;
    }
}
