using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>
/// Finds the times that show a file as it was before each of its changes. Versions follow the name, because most programs save by creating
/// a new file and renaming it. Where no file had the name, they follow the file.
/// </summary>
internal sealed class FileVersions
{
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly IVolumeStore _store;
    private readonly IRowReader _present;
    private readonly InodeId _file;
    private readonly ulong _directory;

    /// <summary>Null if it is not known.</summary>
    private readonly byte[]? _name;

    public FileVersions(IVolumeStore store, IRowReader present, InodeId file)
    {
        (_store, _present, _file) = (store, present, file);
        _name = NameRows.TryGetOwn(present, file.Number, out _directory, out var name) ? name : null;
    }

    /// <summary>
    /// Newest first. Each version has its change time, so the previous one is found at that second. Null while old values are still being
    /// loaded.
    /// </summary>
    public List<long>? List(long now, int countMax)
    {
        var found = new List<long>();
        if (!InodeRows.TryGet(_present, _file, out var inode)) return found;

        // After the clock went back, a change may have a time at which it was not yet visible. The next time is tried then.
        var (shown, time) = ((_file.Number, inode.ChangeTime), now + 1);
        long? next = inode.ChangeTime / NanosecondsPerSecond;
        for (var tries = 0; next is not null && tries < 2 * countMax && found.Count < countMax; tries++)
        {
            time = Math.Min(time - 1, next.Value);
            using var rows = HistoricalRows.Open(_store, time, out var isIncomplete);
            if (isIncomplete) return null;

            var before = Find(rows);
            next = before?.ChangeTime / NanosecondsPerSecond ?? FindRemoval(rows, time);
            Add(before, time);
        }

        // Before the window there are only snapshots.
        foreach (var named in Snapshot.ReadAll(_present).Where(one => one.Second < time).Reverse().Take(countMax - found.Count))
        {
            using var rows = HistoricalRows.Open(_store, PointInTime.Of(named), out var isIncomplete);
            if (isIncomplete) return null;
            Add(Find(rows), named.Second);
        }

        return found;

        void Add((ulong Inode, long ChangeTime)? version, long second)
        {
            if (version is null || version == shown) return;
            found.Add(second);
            shown = version.Value;
        }
    }

    private (ulong Inode, long ChangeTime)? Find(IRowReader past)
    {
        var number = _name is not null && HistoryDirectory.Find(_present, past, _directory) is { } directory
            && InodeRows.TryGetLink(past, directory, _name, out var link) && link.Type != InodeType.Directory
                ? link.Inode
                : _file.Number;
        if (past is WindowView && ExclusionRows.Covers(past, number)) return null;
        return InodeRows.TryGet(past, number, out var inode) ? (number, inode.ChangeTime) : null;
    }

    /// <summary>An earlier second at which the name may have existed. Null if it never did.</summary>
    private long? FindRemoval(IRowReader past, long time)
    {
        if (_name is null || HistoryDirectory.Find(_present, past, _directory) is not { } directory) return null;
        if (FormerNameRows.Find(_present, directory, _name) is not var (gone, _)) return null;
        if (Moment.TryFindFirst(_present, moment => moment.Number >= gone, out var last) && last.Second < time) return last.Second;

        // Only the last removal is recorded. An earlier one was a change of the directory.
        return InodeRows.TryGet(past, directory, out var inode) ? inode.ChangeTime / NanosecondsPerSecond : null;
    }
}
