using System.Text;
using Gateway.FileSystem.History;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Trees;

/// <summary>Snapshots of a file system: moments with names, which are kept as long as the names. Thread-safe.</summary>
internal sealed class TreeSnapshots(FileTree present, IVolumeStore store)
{
    private TreeRestore Restore => present.History!.Restore;

    /// <summary>Keeps what the files are now.</summary>
    public Task<(FileStatus Status, NamingOutcome Naming)> TakeAsync(string name, SnapshotKind kind) => Restore.BetweenRestoresAsync(
        async () =>
        {
            // What clients have been told is written belongs to it.
            var status = await present.FlushAsync();
            if (status != FileStatus.Ok) return (status, default);

            var take = new CreateSnapshot(name, (byte)kind);
            return (StoreStatus.Of(await store.ExecuteAsync(take)), take.Outcome);
        },
        (FileStatus.Unavailable, default(NamingOutcome)));

    /// <summary>NoEntry if there is no snapshot of the name.</summary>
    public Task<FileStatus> DeleteAsync(string name) => Restore.BetweenRestoresAsync(
        async () =>
        {
            var forget = new DeleteSnapshot(name);
            var status = StoreStatus.Of(await store.ExecuteAsync(forget));
            return status == FileStatus.Ok && !forget.Existed ? FileStatus.NoEntry : status;
        },
        FileStatus.Unavailable);

    /// <summary>The snapshot of a name, in any case. Null if there is none.</summary>
    public Snapshot? Find(ReadOnlySpan<byte> name)
    {
        using var rows = store.OpenSnapshot();
        return Find(rows, name);
    }

    /// <inheritdoc cref="Find(ReadOnlySpan{byte})"/>
    public static Snapshot? Find(IRowReader rows, ReadOnlySpan<byte> name)
    {
        var text = Encoding.UTF8.GetString(name);
        return Snapshot.ReadAll(rows).Find(one => one.Name.Equals(text, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>All snapshots, the oldest first.</summary>
    public List<Snapshot> List()
    {
        using var rows = store.OpenSnapshot();
        return Snapshot.ReadAll(rows);
    }

    /// <summary>What the snapshots take. Looks at every slice that only the past needs.</summary>
    public HistoryBytes CountBytes()
    {
        using var rows = store.OpenSnapshot();
        return HistoryBytes.Count(rows);
    }

    public SnapshotSchedule GetSchedule()
    {
        using var rows = store.OpenSnapshot();
        return SnapshotSchedule.Read(rows);
    }

    public async Task<FileStatus> SetScheduleAsync(SnapshotSchedule schedule) =>
        StoreStatus.Of(await store.ExecuteAsync(new SnapshotSchedule.Change(schedule)));
}
