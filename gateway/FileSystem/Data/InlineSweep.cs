using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>Scans the files with inline data, some in each round. Finds those that should be settled, and counts the bytes.</summary>
/// <remarks>Not thread-safe, except for <see cref="InlineBytes"/>.</remarks>
internal sealed class InlineSweep(
    IVolumeStore store, FileTreeOptions options, TimeProvider clock, DirtyFiles dirty)
{
    private const int ScannedPerRoundMax = 8192;
    private const int FilesPerRoundMax = 512;

    private ulong _next;
    private long _sweptBytes;
    private long _inlineBytes;

    /// <summary>Inline bytes of all files that have more than a few, as counted by the last sweep.</summary>
    public long InlineBytes => Volatile.Read(ref _inlineBytes);

    /// <summary>The files to settle in this round.</summary>
    public List<DueFile> FindDue()
    {
        var due = new List<DueFile>();
        var now = Timestamp.NanosecondsNow(clock);
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        using var rows = store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(RowKeys.One(key, RowKeys.InlinePrefix, _next));
        for (var left = ScannedPerRoundMax; left > 0 && due.Count < FilesPerRoundMax; left--, more = cursor.MoveNext())
        {
            if (!more || !RowKeys.HasPrefix(cursor.Key, RowKeys.InlinePrefix))
            {
                EndSweep();
                return due;
            }

            var number = RowKeys.FirstNumber(cursor.Key);
            _next = number + 1;
            if (!InodeRows.TryGet(rows, number, out var inode)) continue;
            _sweptBytes += (long)inode.InlineBytes;
            var passBytes = (int)Math.Min(inode.Used, SliceLimits.BytesMax);
            var file = new DueFile(new InodeId(number, inode.Generation), passBytes, Merges: true, (long)inode.InlineBytes);
            if (IsQuiet(number, inode, now)) due.Add(file);
            else if (HasMuch(inode))
                due.Add(file with { Merges = Churn.FindMergeBytes(rows, number, inode) >= Churn.MergeBytesMax(inode) });
        }

        Volatile.Write(ref _inlineBytes, Math.Max(_inlineBytes, _sweptBytes));
        return due;
    }

    private void EndSweep()
    {
        Volatile.Write(ref _inlineBytes, _sweptBytes);
        _sweptBytes = 0;
        _next = 0;
    }

    private bool IsQuiet(ulong number, in Inode inode, long now) =>
        (now - inode.ChangeTime >= options.SettleIdle.Ticks * TimeSpan.NanosecondsPerTick || RecordClock.IsAhead(inode.ChangeTime, now))
        && !dirty.IsBuffered(number);

    private bool HasMuch(in Inode inode) =>
        inode.InlineBytes >= (ulong)options.SettleBytes || _inlineBytes >= options.InlineBytesPerVolumeMax / 2;
}

/// <param name="Inode">The file to settle.</param>
/// <param name="PassBytes">The most that one pass holds in memory.</param>
/// <param name="Merges">True to merge small extents too. Otherwise only inline data moves.</param>
internal readonly record struct DueFile(InodeId Inode, int PassBytes, bool Merges, long InlineBytes = 0);
