namespace Gateway.Replication;

/// <summary>
/// While a thread works through several requests, their system calls are deferred until it is done, as <c>TCP_CORK</c> does for bytes.
/// So answers that are ready together leave together.
/// </summary>
/// <remarks>
/// A cork belongs to its thread, and the compiler lets none live across an <c>await</c>. Corks may be nested: the outermost one counts. A
/// thread with a cork must not block for something that it has deferred.
/// </remarks>
public readonly ref struct Cork
{
    /// <summary>How many may be deferred at once. Further ones run immediately.</summary>
    public const int HeldMax = 64;

    [ThreadStatic]
    private static bool _isSet;

    [ThreadStatic]
    private static Queue<ICorked>? _held;

    private readonly bool _isOutermost;

    private Cork(bool isOutermost) => _isOutermost = isOutermost;

    /// <summary>Whether this thread has a cork.</summary>
    public static bool IsSet => _isSet;

    public static Cork Set()
    {
        var cork = new Cork(!_isSet);
        _isSet = true;
        return cork;
    }

    /// <summary>Has <see cref="ICorked.Uncork"/> called once when the cork is removed. False if the caller is to go on now.</summary>
    public static bool TryHold(ICorked corked)
    {
        if (!_isSet) return false;

        var held = _held ??= new Queue<ICorked>(HeldMax);
        if (held.Contains(corked)) return true;
        if (held.Count == HeldMax) return false;

        held.Enqueue(corked);
        return true;
    }

    public void Dispose()
    {
        if (!_isOutermost) return;

        _isSet = false;
        while (_held is { } held && held.TryDequeue(out var corked)) corked.Uncork();
    }
}

/// <summary>Work that a <see cref="Cork"/> can defer.</summary>
public interface ICorked
{
    /// <summary>Does the deferred work, unless another thread has done it meanwhile. Must not throw.</summary>
    void Uncork();
}
