namespace Gateway.FileSystem.Opens;

public sealed partial class OpenTable
{
    private int _holds;

    /// <inheritdoc/>
    public Timestamp? HeldWriteTime(InodeId file) =>
        Volatile.Read(ref _holds) != 0 && Find(file)?.Hold is { } hold && IsHeld(hold) ? hold.Shown : null;

    /// <inheritdoc/>
    public void ShowWriteTime(InodeId file)
    {
        if (Volatile.Read(ref _holds) != 0 && Find(file) is { } entry) ShowWriteTime(entry);
    }

    internal void ShowWriteTime(OpenedFile file)
    {
        if (file.Hold is null) return;
        lock (file.Sync)
        {
            if (file.Hold is null) return;
            file.Hold = null;
            Interlocked.Decrement(ref _holds);
        }
    }

    /// <summary>
    /// Call before a write. Holds the new write time back: briefly for the first write of an open, and longer for later ones.
    /// </summary>
    internal void HoldWriteTime(OpenedFile file, bool isFirst)
    {
        var now = _clock.GetTimestamp();
        file.WrittenAt = now;
        if (!isFirst && file.Hold is { } held && IsHeld(held)) return;

        // Nothing is held back, so this is the file's own time. Read outside the lock, because reading rows may take a while.
        if (!Tree.Mutations.Volume.View.TryDescribe(file.Inode, out var shown)) return;
        var until = now + TicksOf(isFirst ? _options.WriteTimeDelay : _options.WriteTimeDelayMax);
        lock (file.Sync)
        {
            var present = file.Hold;
            if (file.IsRetired) return;
            if (present is null) Interlocked.Increment(ref _holds);
            file.Hold = present is not null && IsHeld(present)
                ? present with { Until = Math.Min(present.Until, until) }
                : new WriteTimeHold(shown.ModifyTime, until);
        }
    }

    /// <summary>True when the last write is still hidden, and so old that the close counts as a new write time.</summary>
    internal bool HidesOldWrite(OpenedFile file) =>
        file.Hold is { } hold && IsHeld(hold) && _clock.GetElapsedTime(file.WrittenAt) > _options.WriteTimeDelay;

    private bool IsHeld(WriteTimeHold hold) => _clock.GetTimestamp() < hold.Until;

    private long TicksOf(TimeSpan time) => (long)(time.TotalSeconds * _clock.TimestampFrequency);
}
