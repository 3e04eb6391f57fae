namespace Gateway.FileSystem.Opens;

/// <summary>
/// The most recently executed numbered lock requests of an open, so that a replayed one is not executed twice (MS-SMB2 3.3.1.10,
/// LockSequenceArray).
/// </summary>
/// <remarks>Thread-safe.</remarks>
public sealed class LockSequences
{
    private const int Indexes = 64;

    private readonly Lock _gate = new();
    private byte[]? _last;

    internal LockSequences()
    {
    }

    /// <summary>
    /// True when this request is the last one that was executed for its index. Otherwise the index is cleared until <see cref="Complete"/>.
    /// </summary>
    public bool IsReplay(LockNumber request)
    {
        lock (_gate)
        {
            if (_last is null || !Counts(request)) return false;
            ref var last = ref _last[request.Index - 1];
            if (last == Stored(request)) return true;

            last = 0;
            return false;
        }
    }

    /// <summary>Records that the request was executed.</summary>
    public void Complete(LockNumber request)
    {
        if (!Counts(request)) return;

        lock (_gate)
        {
            _last ??= new byte[Indexes];
            _last[request.Index - 1] = Stored(request);
        }
    }

    /// <summary>The array as it will be after the request; null for a request without a number.</summary>
    internal byte[]? After(LockNumber request)
    {
        if (!Counts(request)) return null;

        lock (_gate)
        {
            var after = _last is null ? new byte[Indexes] : [.. _last];
            after[request.Index - 1] = Stored(request);
            return after;
        }
    }

    /// <summary>The array as it is; null if no request had a number.</summary>
    internal byte[]? Copy()
    {
        lock (_gate) return _last?.ToArray();
    }

    /// <summary>Restores what <see cref="After"/> returned in an earlier epoch.</summary>
    internal void Restore(byte[] last)
    {
        lock (_gate)
        {
            if (last.Length == Indexes) _last = last;
        }
    }

    private static bool Counts(LockNumber request) => request.Index is > 0 and <= Indexes;

    /// <summary>Zero means none.</summary>
    private static byte Stored(LockNumber request) => (byte)(request.Number + 1);
}

/// <summary>The number of a lock request within its index, 1 to 64 (MS-SMB2 2.2.26, LockSequence); index 0 has none.</summary>
public readonly record struct LockNumber(uint Index, byte Number);
