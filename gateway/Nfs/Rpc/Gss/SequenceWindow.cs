using System.Collections;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>The latest sequence numbers of a context (RFC 2203 §5.3.3.1). Any thread.</summary>
internal sealed class SequenceWindow
{
    /// <summary>Calls on several connections overtake each other, and one that is dropped costs its client a timeout.</summary>
    public const int Size = 1024;

    private readonly Lock _gate = new();
    private readonly BitArray _seen = new(Size);
    private uint _highest;

    /// <summary>False if the number was seen before, or is too old to tell.</summary>
    public bool TryAdd(uint number)
    {
        lock (_gate)
        {
            if (number <= _highest && (_highest - number >= Size || _seen[(int)(number % Size)])) return false;

            if (number > Size) _highest = Math.Max(_highest, number - Size);
            while (_highest < number) _seen[(int)(++_highest % Size)] = false;
            return _seen[(int)(number % Size)] = true;
        }
    }
}
