using Gateway.FileSystem.Trees;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Sessions;

/// <summary>One slot of a session, with its last request and reply (RFC 8881 §2.10.6).</summary>
/// <remarks>Any thread may enter it. The rest belongs to the request that has entered, until it leaves.</remarks>
/// <param name="isRestored">Its number is unknown, and any first one is accepted. Late copies cannot reach a new owner (ADR 22).</param>
internal sealed class Slot(bool isRestored)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _left;
    private bool _isBusy;
    private bool _isUsed;
    private uint _sequence;
    private UInt128 _hash;
    private byte[] _results = [];
    private int _resultBytes = -1;

    /// <summary>The volume in which the last request may still make its change; otherwise null.</summary>
    public FileTree? UncertainIn { get; set; }

    /// <summary>Those after SEQUENCE. Only if the last request was <see cref="SlotVerdict.Cached"/>.</summary>
    public ReadOnlySpan<byte> Results => _results.AsSpan(0, _resultBytes);

    public (uint Done, Nfs4Status Status) Outcome { get; private set; }

    /// <param name="hash">Of the request and its caller.</param>
    /// <param name="left">For <see cref="SlotVerdict.Busy"/>: completes when the running request has left.</param>
    public SlotVerdict Enter(uint sequence, UInt128 hash, out Task? left)
    {
        lock (_gate)
        {
            left = _isBusy ? (_left ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task : null;
            var verdict = _isBusy ? SlotVerdict.Busy : Judge(sequence, hash);
            if (verdict is SlotVerdict.Busy or SlotVerdict.Misordered or SlotVerdict.FalseRetry) return verdict;
            if (verdict == SlotVerdict.New) (_resultBytes, UncertainIn) = (-1, null);
            (_isBusy, _isUsed, _sequence, _hash) = (true, true, sequence, hash);
            return verdict;
        }
    }

    public void Keep(ReadOnlySpan<byte> results, uint done, Nfs4Status status)
    {
        if (_results.Length < results.Length) _results = new byte[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)results.Length)];
        results.CopyTo(_results);
        (_resultBytes, Outcome) = (results.Length, (done, status));
    }

    /// <summary>The row of the slot has shown a false retry. The true one may still come.</summary>
    public void ForgetFirst()
    {
        lock (_gate) _isUsed &= !isRestored;
    }

    public void Leave()
    {
        lock (_gate)
        {
            _left?.SetResult();
            (_isBusy, _left) = (false, null);
        }
    }

    private SlotVerdict Judge(uint sequence, UInt128 hash) =>
        isRestored && !_isUsed ? SlotVerdict.Uncached
        : sequence == unchecked(_sequence + 1) ? SlotVerdict.New
        : sequence != _sequence || !_isUsed ? SlotVerdict.Misordered
        : hash != _hash ? SlotVerdict.FalseRetry
        : _resultBytes < 0 ? SlotVerdict.Uncached
        : SlotVerdict.Cached;
}

internal enum SlotVerdict
{
    New,

    /// <summary>A retry whose reply is in memory.</summary>
    Cached,

    /// <summary>It may be a retry. If it has made a change, its reply is a row; otherwise it runs again.</summary>
    Uncached,

    // The request has not entered the slot.
    Busy,
    Misordered,
    FalseRetry,
}
