using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Gives up single versions of one <see cref="RetentionClass"/>, the oldest first. What a snapshot needs stays.</summary>
/// <remarks>One caller at a time.</remarks>
internal sealed class VersionDrops(IVolumeStore store)
{
    private const int DroppedMax = 1000;
    private const int ReadMax = 10_000;
    private const int ClassesMax = 1000;

    /// <summary>By class: what died before this moment is either dropped, or needed by one of <see cref="_snapshots"/>.</summary>
    private readonly Dictionary<RetentionClass, uint> _sweptBefore = [];
    private List<Snapshot> _snapshots = [];

    /// <returns>The bytes that were freed. They may be fewer than were asked for.</returns>
    public async Task<long> DropAsync(RetentionClass retention, long bytes)
    {
        if (bytes <= 0 || !HasRightMarks()) return 0;

        var freed = 0L;
        for (var next = DeadSlice.Key(_sweptBefore.GetValueOrDefault(retention), default); next is not null && freed < bytes;)
        {
            List<DeadSlice> found;
            uint reached;
            using (var present = store.OpenSnapshot()) (found, reached) = Find(present, retention, bytes - freed, ref next);
            var drop = new DropSlices(found);
            if (found.Count > 0 && await store.ExecuteAsync(drop) != StoreOutcome.Ok) break;
            freed += drop.FreedBytes;
            if (reached != 0) _sweptBefore[retention] = reached;
        }

        return freed;
    }

    // Also returns the moment of the last row that it has read. Next is the key to go on with, and becomes null at the end.
    private static (List<DeadSlice> Found, uint Reached) Find(IRowReader rows, RetentionClass retention, long bytes, ref byte[]? next)
    {
        var (named, found, reached) = (SnapshotTable.Read(rows), new List<DeadSlice>(), 0u);
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(next);
        for (var read = 0; more && DeadSlice.TryRead(cursor, out var dead); read++, more = cursor.MoveNext())
        {
            if (bytes <= 0 || read == ReadMax || found.Count == DroppedMax)
            {
                next = cursor.Key.ToArray();
                return (found, reached);
            }

            reached = dead.Death;
            if (dead.Retention != retention || named.Need(dead.Slice.Id, dead.Death)) continue;
            found.Add(dead);
            bytes -= dead.Slice.Length;
        }

        next = null;
        return (found, reached);
    }

    // False while a mark may be too low, until the next move of the floor has raised it.
    private bool HasRightMarks()
    {
        using var present = store.OpenSnapshot();
        var snapshots = Snapshot.ReadAll(present);
        if (_snapshots.Except(snapshots).Any() || _sweptBefore.Count >= ClassesMax) _sweptBefore.Clear();
        _snapshots = snapshots;
        return SnapshotMarks.FindDoubtful(present).Count == 0;
    }
}
