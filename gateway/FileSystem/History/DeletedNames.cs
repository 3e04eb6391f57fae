using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.History;

/// <summary>Finds the deleted entries of a directory, within the retained history. Thread-safe.</summary>
internal sealed class DeletedNames(IVolumeStore store)
{
    /// <summary>The most deleted directories that one call searches.</summary>
    private const int DirectoriesMax = 1000;

    /// <summary>The most recently deleted entry comes first. Entries that were moved elsewhere are not included.</summary>
    public (FileStatus Status, IReadOnlyList<DeletedName> Names) List(InodeId directory, int countMax)
    {
        using var present = store.OpenSnapshot();
        if (HistoryRow.Find(present) is not { } history) return (FileStatus.Stale, []);

        var outcome = store.OpenHistory(new Moment(history.FloorSecond, history.Floor, 0, history.FloorRun), out var rows);
        if (rows is null) return (StoreStatus.Of(outcome), []);

        var found = new List<DeletedName>();
        using (rows)
        {
            Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
            var prefix = RowKeys.One(key, RowKeys.NamePrefix, directory.Number);
            var past = WindowView.Of((IHistoryView)rows);
            var directories = DirectoriesMax;
            foreach (var gone in past.FindGone(prefix, countMax))
            {
                var link = InodeRows.ReadLink(gone.Value);
                var isMoved = InodeRows.TryGet(present, link.Inode, out var inode) && (inode.Flags & InodeFlags.IsUnnamed) == 0;
                if (isMoved || UploadRow.IsName(gone.Key.AsSpan(RowKeys.OneNumberBytes))) continue;

                var last = link.Type == InodeType.Directory ? FindEmptied(past, link.Inode, gone.Gone, ref directories) : gone.Gone;
                if (!Moment.TryFindFirst(present, moment => moment.Number >= last, out var end)) continue;
                var name = gone.Key.AsMemory(RowKeys.OneNumberBytes);
                var isDropped = link.Type == InodeType.File && WasDropped(present, link.Inode, gone.Gone - 1, history);
                found.Add(new DeletedName(name, link.Type, SizeBefore(past, gone.Gone, link.Inode), end.Second, isDropped));
            }
        }

        return (FileStatus.Ok, found);
    }

    private bool WasDropped(IRowReader present, ulong file, uint moment, HistoryRow history)
    {
        if (!DroppedSlices.Exist(present)) return false;

        store.OpenHistory(new Moment(0, moment, 0, history.FloorRun), out var past);
        using (past) return past is not null && DroppedVersions.Contains(present, past, file);
    }

    /// <summary>The moment in which a deleted directory began to be emptied. The moment before shows its full content.</summary>
    private static uint FindEmptied(IHistoryView past, ulong directory, uint gone, ref int directories)
    {
        if (--directories < 0) return gone;

        var first = gone;
        foreach (var deleted in DeletedRows.Read(past, directory, gone, 0).Inodes)
            first = Math.Min(first, deleted.IsEmptied ? FindEmptied(past, deleted.Inode, deleted.Gone, ref directories) : deleted.Gone);
        return first;
    }

    private static long SizeBefore(IHistoryView past, uint moment, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        return past.TryGet(RowKeys.One(key, RowKeys.InodePrefix, number), moment - 1, out var row) ? Inode.Read(row).Size : 0;
    }
}

/// <summary>The name of a deleted file or directory.</summary>
/// <param name="Second">When it was deleted, or when the directory began to be emptied. History shows it intact at this time.</param>
/// <param name="IsDropped">The history has given up the content of its last version.</param>
public sealed record DeletedName(ReadOnlyMemory<byte> Name, InodeType Type, long Size, long Second, bool IsDropped = false);
