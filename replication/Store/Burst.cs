namespace Gateway.Replication.Store;

/// <summary>
/// Mutations that a thread posts behind one <see cref="Cork"/>. An idle sequencer executes the first ones while the others are still being
/// read, and appends them all as one entry (ADR 28). The lock of the <see cref="SequencerInbox"/> guards it.
/// </summary>
internal sealed class Burst(TimeProvider time)
{
    /// <summary>With fewer, the cork is usually gone before the sequencer has woken up.</summary>
    public const int MutationsMin = 4;

    /// <summary>The thread with the cork may wait for a disk, and others' mutations must not wait with it.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMicroseconds(500);

    private long? _begunAt;

    /// <summary>The sequencer waits and has nothing under way.</summary>
    public bool IsExpected { get; set; }

    /// <summary>More mutations are about to come.</summary>
    public bool GoesOn => _begunAt is { } begun && time.GetElapsedTime(begun) < Longest;

    /// <summary>True when the sequencer is to be woken now.</summary>
    /// <param name="mutations">How many wait in the inbox.</param>
    public bool TryBegin(int mutations)
    {
        if (!IsExpected || mutations < MutationsMin) return false;

        IsExpected = false;
        _begunAt = time.GetTimestamp();
        return true;
    }

    public void End() => _begunAt = null;
}
