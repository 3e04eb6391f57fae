using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// The rows of <c>.snapshots/deleted</c>, which lists the deleted entries of a directory, and of each deleted directory in it. Files lead
/// into the file system of the moment before their deletion. The rows are generated, not stored.
/// </summary>
/// <param name="present">The store of the volume.</param>
/// <param name="trees">Opens the historical trees.</param>
/// <param name="directory">The directory whose deleted entries are listed.</param>
/// <param name="gone">The moment in which that directory itself was deleted; 0 if it still exists.</param>
internal sealed class DeletedFolder(IVolumeStore present, HistoryTrees trees, InodeId directory, uint gone) : HistoryFolder(present)
{
    private readonly Lock _gate = new();
    private volatile Listing? _listed;
    private (uint Gone, PointInTime Time) _last;

    /// <summary>False when something was deleted since it was listed, or the floor has moved.</summary>
    public bool IsCurrent
    {
        get
        {
            if (IsIncomplete) return false;
            if (_listed is not { } listed) return true;
            using var rows = Present.OpenSnapshot();
            return listed.State == ReadState(rows, listed.State.Moment != 0);
        }
    }

    private (ulong Inode, uint Gone) Directory => (directory.Number, gone);

    private Listing Listed
    {
        get
        {
            if (_listed is { } listed) return listed;
            lock (_gate) return _listed ??= List();
        }
    }

    public override IRowView OpenSnapshot()
    {
        var rows = Present.OpenSnapshot();
        if (HistoryRow.Find(rows) is { } history && (gone == 0 || gone > history.Floor)) return new FolderRows(this, rows);
        rows.Dispose();
        return new RowList([]);
    }

    public override InodeAttributes? Leave(ulong number, in Inode inode)
    {
        if (number == InodeId.RootInode) return null;
        if (number == Above)
        {
            var times = trees.FolderOf(directory);
            return times.View.TryDescribe(times.Root, out var found) ? found with { Into = times } : null;
        }

        var deleted = Listed.Names.Inodes[IndexOf(number)];
        if (!deleted.IsEmptied)
        {
            var past = trees.At(TimeBefore(deleted.Gone));
            return past.View.Describe(deleted.Inode, inode) with { Into = past };
        }

        var emptied = trees.OpenDeleted(new InodeId(deleted.Inode, inode.Generation), deleted.Gone);
        return emptied.View.Describe(InodeId.RootInode, ToRoot(inode)) with { Into = emptied };
    }

    public override ulong? FileIdBeyond(ulong number)
    {
        if (number == InodeId.RootInode) return null;
        if (number == Above) return trees.FolderOf(directory).View.FileIdOf(InodeId.RootInode);

        var deleted = Listed.Names.Inodes[IndexOf(number)];
        return deleted.IsEmptied
            ? FileIds.Of(InodeId.RootInode, trees.KeyOfDeleted(deleted.Inode, deleted.Gone))
            : FileIds.Of(deleted.Inode, trees.KeyOf(PointInTime.Before(deleted.Gone, 0).Second));
    }

    public override (PointInTime Time, ulong Inode)? SourceOf(ulong number)
    {
        if (number < FirstEntry) return gone == 0 ? null : (TimeBefore(gone), directory.Number);

        var deleted = Listed.Names.Inodes[IndexOf(number)];
        return (TimeBefore(deleted.Gone), deleted.Inode);
    }

    private static int IndexOf(ulong number) => (int)(number - FirstEntry);

    private Inode ToRoot(Inode inode)
    {
        inode.Generation = trees.Present.Root.Generation;
        inode.Parent = InodeId.RootInode;
        return inode;
    }

    private Listing List()
    {
        using var rows = Present.OpenSnapshot();
        var state = ReadState(rows, isBusy: false);
        using var past = OpenHistory(rows);
        if (past is null) return new Listing(state, DeletedRows.None, 0);

        var names = DeletedRows.Read(past, directory.Number, gone, FirstEntry);
        var second = Moment.TryFindFirst(rows, moment => moment.Number >= names.LastGone, out var last) ? last.Second : 0;

        // An entry that was moved elsewhere may be deleted there, without any change of this directory.
        return new Listing(names.HasMoved ? ReadState(rows, isBusy: true) : state, names, names.Inodes.Count == 0 ? 0 : second);
    }

    private (uint Floor, long Changed, uint Moment) ReadState(IRowReader rows, bool isBusy)
    {
        var floor = HistoryRow.Find(rows)?.Floor ?? 0;
        var changed = gone == 0 && InodeRows.TryGet(rows, directory, out var inode) ? inode.ChangeTime : 0;
        return (floor, changed, isBusy ? Moment.FindPresent(rows).Number : 0);
    }

    private IHistoryView? OpenHistory(IRowReader rows)
    {
        if (HistoryRow.Find(rows) is { } history
            && Present.OpenHistory(new Moment(0, history.Floor, 0, history.FloorRun), out var past) == StoreOutcome.Ok)
        {
            return WindowView.Of((IHistoryView)past!);
        }

        // Old values are being loaded, or the floor has just moved.
        IsIncomplete = true;
        return null;
    }

    private PointInTime TimeBefore(uint moment)
    {
        lock (_gate)
        {
            if (_last.Gone == moment) return _last.Time;
            using var rows = Present.OpenSnapshot();
            var run = HistoryRow.Find(rows)?.FloorRun ?? 0;
            if (Moment.TryFindFirst(rows, one => one.Number >= moment, out var end)
                && Moment.TryFindBefore(rows, end.Second, out var before))
            {
                run = Math.Max(run, before.Run);
            }

            _last = (moment, PointInTime.Before(moment, run));
            return _last.Time;
        }
    }

    /// <param name="State">What the listing depends on.</param>
    /// <param name="Names">The entries.</param>
    /// <param name="Second">When the last one was deleted.</param>
    private sealed record Listing((uint Floor, long Changed, uint Moment) State, DeletedRows Names, long Second);

    private sealed class FolderRows(DeletedFolder folder, IRowView present) : IRowView
    {
        private IHistoryView? _past;

        // The rows of an inode are its last ones.
        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
        {
            value = default;
            if (key.Length < RowKeys.OneNumberBytes) return present.TryGet(key, out value);

            var number = RowKeys.FirstNumber(key);
            if (number == InodeId.RootInode && NameRows.IsName(key[0])) return folder.Listed.Names.Rows.TryGet(key, out value);
            if (number >= FirstEntry) return TryGetEntry(key[0], number, out value);
            if (number is not (InodeId.RootInode or Above)) return false;

            var (inode, gone) = folder.Directory;
            if (gone == 0 ? !present.TryGet(RowKeys.One(key[0], inode), out value) : !TryGetHistory(key[0], inode, gone, out value))
                return false;
            if (number == InodeId.RootInode && key[0] == RowKeys.InodePrefix) value = Describe(Inode.Read(value));
            return true;
        }

        public IRowCursor OpenCursor() => folder.Listed.Names.Rows.OpenCursor();

        public void Dispose()
        {
            _past?.Dispose();
            present.Dispose();
        }

        private static byte[] ToRow(in Inode inode)
        {
            var row = new byte[Inode.BytesMax];
            return row[..inode.Write(row)];
        }

        private bool TryGetEntry(byte kind, ulong number, out ReadOnlySpan<byte> value)
        {
            var deleted = folder.Listed.Names.Inodes[IndexOf(number)];
            if (TryGetHistory(kind, deleted.Inode, deleted.Gone, out value)) return true;
            if (kind != RowKeys.InodePrefix) return false;

            // The floor has passed it since it was listed. The client must retry.
            folder.IsIncomplete = true;
            value = ToRow(default);
            return true;
        }

        private bool TryGetHistory(byte kind, ulong inode, uint gone, out ReadOnlySpan<byte> value)
        {
            value = default;
            _past ??= folder.OpenHistory(present);
            return _past?.TryGet(RowKeys.One(kind, inode), gone - 1, out value) == true;
        }

        // A deleted directory has its last attributes. Otherwise they are those of the existing directory, made read-only, with times that
        // change only when the entries do: a Linux client would otherwise list it again endlessly.
        private byte[] Describe(Inode inode)
        {
            inode = folder.ToRoot(inode);
            if (folder.Directory.Gone != 0) return ToRow(inode);

            var listed = folder.Listed;
            var changed = listed.Second == 0 ? unchecked((long)inode.BirthTime) : listed.Second * 1_000_000_000 + listed.Names.Mark;
            inode.Mode = (ushort)(inode.Mode & ~Permissions.AnyWrite);
            inode.Parent = Above;
            inode.Links = 2;
            (inode.ModifyTime, inode.ChangeTime) = (changed, changed);
            return ToRow(inode);
        }
    }
}
