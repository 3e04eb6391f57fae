using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Buffers;

/// <summary>
/// The writes to one file that are not yet durable. Size and time are kept a while longer, so that a reader whose snapshot predates the
/// last attach still sees them.
/// </summary>
/// <remarks>All members are guarded by <see cref="Sync"/>, which is never held across a wait.</remarks>
internal sealed class DirtyFile(InodeId id)
{
    /// <summary>A change time from a clock that was ahead. The writes are later, although their time is lower.</summary>
    private long _superseded;

    /// <summary>The last write did not update the change time that SMB clients see.</summary>
    private bool _keepsDeclared;

    public Lock Sync { get; } = new();

    public InodeId Inode => id;

    /// <summary>Oldest first; only the last one may be open.</summary>
    public List<WriteBuffer> Buffers { get; } = [];

    /// <summary>Memory held by the buffers.</summary>
    public long Bytes { get; set; }

    /// <summary>End of the written ranges.</summary>
    public long End { get; private set; }

    /// <summary>Time of the last write.</summary>
    public long Time { get; private set; }

    /// <summary>Time of the last write that has updated the write time; 0 if none has.</summary>
    public long WriteTime { get; private set; }

    /// <summary>The epoch in which the writes were accepted.</summary>
    public ulong Epoch { get; set; }

    /// <summary>Removed from the table. A caller that still holds the entry must look it up again.</summary>
    public bool IsDead { get; set; }

    /// <summary>The file was removed: nothing of it needs to become durable.</summary>
    public bool IsGone { get; set; }

    public bool IsDraining { get; set; }

    /// <summary>
    /// Incremented when a size or time is set. A reader must not combine buffers from before that with rows from after it.
    /// </summary>
    public int Resets { get; private set; }

    /// <summary>Not null while one operation has exclusive use of the file.</summary>
    public TaskCompletionSource? Exclusive { get; set; }

    /// <summary>When the file was last used, by the monotonic clock.</summary>
    public long TouchedAt { get; set; }

    public int LastCapacity { get; set; }

    public WriteBuffer? Open => Buffers.Count > 0 && !Buffers[^1].IsSealed ? Buffers[^1] : null;

    public void Overlay(ref Inode inode)
    {
        if (End > inode.Size) inode.Size = End;
        if (Time == 0) return;

        var supersedes = _superseded != 0 && inode.ChangeTime == _superseded;

        // A write time that a client has set may lie in the future. The change time then shows that the write is later.
        if (WriteTime != 0 && (supersedes || WriteTime > inode.ModifyTime || WriteTime > inode.ChangeTime)) inode.ModifyTime = WriteTime;
        if (supersedes || Time > inode.ChangeTime) inode.StampChange(Time, _keepsDeclared);
        var waiting = 0L;
        foreach (var buffer in Buffers) waiting += buffer.Filled;
        inode.Used = Math.Max(inode.Used, Math.Min(inode.Size, inode.Used + waiting));
    }

    /// <summary>Records a write. The reported time always changes.</summary>
    public void Note(long end, long now, long changeTime, KeptTimes kept)
    {
        End = Math.Max(End, end);
        if (RecordClock.IsAhead(changeTime, now)) _superseded = changeTime;
        Time = Math.Max(RecordClock.Next(Time, now), RecordClock.Next(changeTime, now));
        if ((kept & KeptTimes.Write) == 0) WriteTime = Time;
        _keepsDeclared = (kept & KeptTimes.Declared) != 0;
    }

    public void Reset()
    {
        End = 0;
        Time = 0;
        WriteTime = 0;
        Resets++;
    }
}
