using Gateway.Replication.Journal;

namespace Gateway.Replication.Nodes;

/// <summary>
/// Decides when the next journal segment is filled with zeros. Clients wait for flushes of the same disk. So the filling takes the disk for
/// a third of the time at most, and waits for a pause in their writes as long as it will still end well before the segment is needed.
/// </summary>
/// <remarks>The journal thread notes its flushes. The rest belongs to the thread that fills.</remarks>
internal sealed class FillPace(ManualResetEvent stopping, TimeProvider time)
{
    /// <summary>A journal that has not flushed for so long counts as idle.</summary>
    private static readonly TimeSpan IdleAfter = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(50);

    private long _partBegan;
    private long _flushedAt;
    private double _used;

    /// <param name="filled">The share of the new segment that is filled.</param>
    /// <param name="used">The share of the present segment that is used. Under load the filling runs from 1/4 to 3/4 of that.</param>
    /// <param name="quiet">The time since the last flush.</param>
    public static bool MayWait(double filled, double used, TimeSpan quiet) => quiet < IdleAfter && filled > 2 * (used - 0.25);

    public void NoteFlush(JournalLog journal)
    {
        Volatile.Write(ref _flushedAt, time.GetTimestamp());
        Volatile.Write(ref _used, journal.UsedShare);
    }

    /// <inheritdoc cref="JournalLog.PrepareSpare"/>
    public bool PrepareSpare(JournalLog journal)
    {
        _partBegan = time.GetTimestamp();
        return journal.PrepareSpare(Pause);
    }

    private bool Pause(double filled)
    {
        var waits = MayWait(filled, Volatile.Read(ref _used), time.GetElapsedTime(Volatile.Read(ref _flushedAt)));
        var pause = 2 * time.GetElapsedTime(_partBegan);
        var isStopping = stopping.WaitOne(waits || pause > PauseMax ? PauseMax : pause);
        _partBegan = time.GetTimestamp();
        return waits && !isStopping;
    }
}
