using Gateway.Replication.Journal;

namespace Gateway.Replication.Nodes;

/// <summary>
/// Decides when journal segments are filled with zeros. Clients wait for flushes of the same disk. So the filling takes the disk for a
/// third of the time at most, and waits for a pause in their writes as long as it will still end well before the segment is needed.
/// </summary>
/// <remarks>The journal thread notes its flushes. The rest belongs to the thread that fills.</remarks>
internal sealed class FillPace(ManualResetEvent stopping, TimeProvider time)
{
    /// <summary>A journal that has not flushed for so long counts as idle.</summary>
    public static readonly TimeSpan IdleAfter = TimeSpan.FromMilliseconds(100);

    /// <summary>A journal that has not flushed for so long gives back the trimmed segments that it kept for a steady load.</summary>
    public static readonly TimeSpan SurplusAfter = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(50);

    private long _partBegan;
    private long _flushedAt;
    private double _used;

    private TimeSpan Quiet => time.GetElapsedTime(Volatile.Read(ref _flushedAt));

    /// <param name="filled">The share of the new segment that is filled.</param>
    /// <param name="used">The share of the present segment that is used.</param>
    /// <param name="quiet">The time since the last flush.</param>
    public static bool MayWait(double filled, double used, TimeSpan quiet) => quiet < IdleAfter && filled > DueShare(used);

    public void NoteFlush(JournalLog journal)
    {
        Volatile.Write(ref _flushedAt, time.GetTimestamp());
        Volatile.Write(ref _used, journal.UsedShare);
    }

    /// <inheritdoc cref="JournalLog.PrepareSpare"/>
    public bool PrepareSpare(JournalLog journal)
    {
        _partBegan = time.GetTimestamp();
        return journal.PrepareSpare(Pause, () => DueShare(Volatile.Read(ref _used)));
    }

    /// <summary>Fills the segment after the spare one while the journal is idle. True when the rest waits for another pause.</summary>
    public bool FillAhead(JournalLog journal)
    {
        while (journal.IsAheadDue)
        {
            if (Quiet < IdleAfter) return true;

            _partBegan = time.GetTimestamp();
            if (!journal.FillAhead() || !Rest(isLong: false)) break;
        }

        return false;
    }

    /// <summary>Deletes trimmed segments while the journal has been idle for long.</summary>
    public void DropSurplus(JournalLog journal)
    {
        var mayHaveMore = true;
        while (mayHaveMore && Quiet >= SurplusAfter) mayHaveMore = journal.DropSurplus();
    }

    // Under load, the filling runs while the second and third quarter of the present segment are used.
    private static double DueShare(double used) => 2 * (used - 0.25);

    private bool Pause(double filled)
    {
        var waits = MayWait(filled, Volatile.Read(ref _used), Quiet);
        return Rest(waits) && waits;
    }

    /// <summary>Leaves the disk alone after a part. False when the node stops.</summary>
    private bool Rest(bool isLong)
    {
        var pause = 2 * time.GetElapsedTime(_partBegan);
        var isStopping = stopping.WaitOne(isLong || pause > PauseMax ? PauseMax : pause);
        _partBegan = time.GetTimestamp();
        return !isStopping;
    }
}
