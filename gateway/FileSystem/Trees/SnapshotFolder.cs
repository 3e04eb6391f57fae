using System.Text;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// The rows of <c>.snapshots</c>, which lists the snapshots and earlier times of a directory. Each entry leads into the file system of its
/// time. The rows are generated, not stored.
/// </summary>
/// <param name="present">The store of the volume.</param>
/// <param name="trees">Opens the historical trees.</param>
/// <param name="directory">The directory whose times are listed.</param>
/// <param name="clock">Decides which times have passed.</param>
internal sealed class SnapshotFolder(IVolumeStore present, HistoryTrees trees, InodeId directory, TimeProvider clock)
    : HistoryFolder(present)
{
    /// <summary>The number of the entry <c>deleted</c>. The entry of a time has this number plus its second.</summary>
    private const ulong Deleted = FirstEntry;

    /// <summary>The entry of a snapshot has this number plus that of its moment.</summary>
    private const ulong FirstNamed = FirstEntry | Above;

    private const long Hour = 3600;
    private const long Day = 24 * Hour;

    private volatile Listing? _listed;

    public InodeId Directory => directory;

    public HistoryTrees Trees => trees;

    private TimeProvider Clock => clock;

    public override IRowView OpenSnapshot() => new FolderRows(this, Present.OpenSnapshot());

    /// <summary>The listed times and those of the snapshots, oldest first.</summary>
    public IReadOnlyList<long> ListTimes()
    {
        using var rows = Present.OpenSnapshot();
        var listed = List(rows);
        return [.. listed.Seconds.Concat(listed.Named.Select(named => named.Second)).Distinct().Order()];
    }

    public override InodeAttributes? Leave(ulong number, in Inode inode)
    {
        if (number == InodeId.RootInode) return null;
        if (number == Above) return trees.Present.View.Describe(directory.Number, inode) with { Into = trees.Present };
        if (number == Deleted)
        {
            var deleted = trees.DeletedIn(directory, 0);
            return deleted.View.TryDescribe(deleted.Root, out var found) ? found with { Into = deleted } : null;
        }

        if (TimeOf(number) is not { } time) return null;
        var into = trees.At(time);
        return into.View.Describe(FindAt(number) ?? directory.Number, inode) with { Into = into };
    }

    public override ulong? FileIdBeyond(ulong number) => number switch
    {
        InodeId.RootInode => null,
        Above => directory.Number,
        Deleted => FileIds.Of(InodeId.RootInode, trees.KeyOfDeleted(directory.Number, 0)),
        _ => FileIds.Of(FindAt(number) ?? directory.Number, trees.KeyOf(TimeOf(number)?.Second ?? 0)),
    };

    private static ulong NumberOf(long second) => FirstEntry + (ulong)second;

    private static ulong NumberOf(Snapshot named) => FirstNamed + named.Number;

    private PointInTime? TimeOf(ulong number)
    {
        using var rows = Present.OpenSnapshot();
        if (number < FirstNamed) return PointInTime.TryFind(rows, (long)(number - FirstEntry), out var time) ? time : null;
        return Snapshot.ReadAll(rows).Find(one => NumberOf(one) == number) is { } named ? PointInTime.Of(named) : null;
    }

    private bool IsThereAt(ulong number) => FindAt(number) is not null;

    /// <summary>The corresponding directory at the time of an entry.</summary>
    private ulong? FindAt(ulong number)
    {
        using var past = OpenHistory(number);
        using var rows = Present.OpenSnapshot();
        return HistoryDirectory.Find(rows, past, directory.Number);
    }

    private IRowView OpenHistory(ulong number)
    {
        var isIncomplete = false;
        var rows = TimeOf(number) is { } time ? HistoricalRows.Open(Present, time, out isIncomplete) : new RowList([]);
        if (isIncomplete) IsIncomplete = true;
        return rows;
    }

    // The entries change at most once a second, and only with the volume or with the hour.
    private Listing List(IRowView rows)
    {
        var now = clock.GetUtcNow().ToUnixTimeSeconds();
        var named = Snapshot.ReadAll(rows);
        var state = (Moment.FindPresent(rows).Number, now / Hour, named.Count);
        var known = _listed;
        if (known is not null && known.State == state) return known;

        named.RemoveAll(one => (SnapshotKind)one.Kind is SnapshotKind.Claim or SnapshotKind.Clone || !IsThereAt(NumberOf(one)));
        return _listed = new Listing(state, FindTimes(rows, now), named);
    }

    /// <summary>
    /// The midnights of the window and the full hours of the last day, if something changed between them and the directory existed.
    /// </summary>
    private List<long> FindTimes(IRowView rows, long now)
    {
        var listed = new List<long>();
        if (HistoryRow.Find(rows) is not { } kept) return listed;

        var last = 0u;
        var day = (now - Day) / Hour * Hour;
        for (var second = (kept.FloorSecond / Day + 1) * Day; second < day; second += Day) Add(second);
        for (var second = day; second <= now; second += Hour) Add(second);
        return listed;

        void Add(long second)
        {
            if (!PointInTime.TryFind(rows, second, out var time) || time.Moment.Number == last || !IsThereAt(NumberOf(second))) return;
            last = time.Moment.Number;
            listed.Add(second);
        }
    }

    private sealed record Listing((uint Moment, long Hour, int Names) State, List<long> Seconds, List<Snapshot> Named)
    {
        public int Count => Seconds.Count + Named.Count;

        public long Last => Math.Max(Seconds.LastOrDefault(), Named.Count == 0 ? 0 : Named[^1].Second);
    }

    private sealed class FolderRows(SnapshotFolder folder, IRowView present) : IRowView
    {
        private const int RowBytesMax = FileSystemLimits.NameBytesMax + 64;

        private readonly Dictionary<ulong, IRowView> _past = [];

        // The rows of an inode are those of the directory, now or at the time of the entry.
        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
        {
            value = default;
            if (key.Length < RowKeys.OneNumberBytes) return present.TryGet(key, out value);

            var number = RowKeys.FirstNumber(key);
            if (number == InodeId.RootInode && key[0] == RowKeys.NamePrefix) return TryFindName(key[RowKeys.OneNumberBytes..], out value);
            if (number is not (InodeId.RootInode or Above or >= FirstEntry)) return false;

            var rows = number > Deleted ? OpenHistory(number) : present;
            var inode = HistoryDirectory.Find(present, rows, folder.Directory.Number);
            if (inode is null || !rows.TryGet(RowKeys.One(key[0], inode.Value), out value)) return false;
            if (number == InodeId.RootInode && key[0] == RowKeys.InodePrefix) value = Describe(Inode.Read(value));
            return true;
        }

        public IRowCursor OpenCursor()
        {
            var entries = new List<(byte[] Key, byte[] Value)>();
            Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
            Span<byte> row = stackalloc byte[RowBytesMax];
            var listed = folder.List(present);
            var named = listed.Named.Where(one => !FolderNames.IsDeleted(one.Name));
            var all = listed.Seconds.Select(second => (Number: NumberOf(second), Name: TimeName.Format(second)))
                .Prepend((Number: Deleted, Name: FolderNames.Deleted))
                .Concat(named.Select(one => (Number: NumberOf(one), Name: SnapshotName.EntryOf(one))));
            foreach (var (number, name) in all)
            {
                var link = LinkOf(number);
                var own = RowKeys.Two(key, RowKeys.EntryPrefix, InodeId.RootInode, link.Cookie);
                entries.Add((own.ToArray(), row[..InodeRows.WriteEntry(link, Encoding.UTF8.GetBytes(name), row)].ToArray()));
            }

            return new RowList(entries).OpenCursor();
        }

        public void Dispose()
        {
            foreach (var rows in _past.Values) rows.Dispose();
            present.Dispose();
        }

        private static NameLink LinkOf(ulong number) =>
            new(number, FileSystemLimits.FirstEntryCookie + (number - FirstEntry), InodeType.Directory);

        private bool TryFindName(ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
        {
            value = default;
            if (FindNumber(name) is not { } number || (number != Deleted && !folder.IsThereAt(number))) return false;

            var row = new byte[RowBytesMax];
            value = row.AsSpan(0, InodeRows.WriteLink(LinkOf(number), row));
            return true;
        }

        private ulong? FindNumber(ReadOnlySpan<byte> name)
        {
            if (TimeName.TryParse(name, out var second))
                return second <= folder.Clock.GetUtcNow().ToUnixTimeSeconds() ? NumberOf(second) : null;

            if (FolderNames.IsDeleted(name)) return Deleted;
            return TreeSnapshots.Find(present, name) is { } named ? NumberOf(named) : null;
        }

        // The attributes of the directory, made read-only. The times change only when the entries do: a Linux client would otherwise list
        // it again endlessly.
        private byte[] Describe(Inode inode)
        {
            var listed = folder.List(present);
            var changed = listed.Last * 1_000_000_000 + listed.Count;
            inode.Mode = (ushort)(inode.Mode & ~Permissions.AnyWrite);
            inode.Generation = folder.Trees.Present.Root.Generation;
            inode.Parent = Above;
            inode.Links = 2;
            inode.Entries = (ulong)listed.Count;
            inode.NextCookie = FirstEntry;
            (inode.ModifyTime, inode.ChangeTime) = (changed, changed);
            var row = new byte[Inode.BytesMax];
            return row[..inode.Write(row)];
        }

        private IRowView OpenHistory(ulong number)
        {
            if (!_past.TryGetValue(number, out var rows)) _past[number] = rows = folder.OpenHistory(number);
            return rows;
        }
    }
}
