using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Names;

/// <summary>Looks up single names, and lists directories. Thread-safe.</summary>
public sealed class DirectoryReader
{
    private readonly IVolumeStore _store;
    private readonly VolumeContext _volume;
    private readonly AccessTimes _accessTimes;
    private readonly UnlistedLookup _unlisted;

    internal DirectoryReader(IVolumeStore store, VolumeContext volume, AccessTimes accessTimes, UnlistedLookup unlisted)
    {
        _store = store;
        _volume = volume;
        _accessTimes = accessTimes;
        _unlisted = unlisted;
    }

    /// <summary>Finds a name, also "." and "..". The parent of the root is the root.</summary>
    public ValueTask<LookupResult> LookupAsync(
        InodeId directory, ReadOnlySpan<byte> name, Caller caller, CancellationToken cancellation = default)
    {
        LookupResult result;
        using (var rows = _store.OpenSnapshot()) result = Lookup(rows, directory, name, caller);

        return _store.ConfirmAsync(result, new LookupResult(FileStatus.Unavailable, default, null), cancellation);
    }

    /// <summary>
    /// Passes the entries of a directory to the visitor, in order of creation. Starts after the cookie; 0 is the beginning. A name that
    /// exists during the whole listing is passed exactly once, whatever others add and remove.
    /// </summary>
    /// <remarks>
    /// EndOfDirectory is false when the visitor refused an entry. The status is BadCookie for a cookie that was never issued.
    /// </remarks>
    public ValueTask<ReadDirectoryResult> ListAsync(
        InodeId directory, ulong cookie, DirectoryVisitor visitor, Caller caller,
        CancellationToken cancellation = default)
    {
        ReadDirectoryResult result;
        using (var rows = _store.OpenSnapshot()) result = List(rows, directory, cookie, visitor, caller);

        return _store.ConfirmAsync(result, new ReadDirectoryResult(FileStatus.Unavailable, false, null), cancellation);
    }

    private LookupResult Lookup(IRowView rows, InodeId directory, ReadOnlySpan<byte> name, in Caller caller)
    {
        if (!InodeRows.TryGet(rows, directory, out var parent)) return new LookupResult(FileStatus.Stale, default, null);

        var around = _volume.View.Describe(directory.Number, parent);
        if (!parent.IsDirectory) return new LookupResult(FileStatus.NotDirectory, default, around);
        if (!_volume.Access.Allows(rows, directory.Number, parent, caller, Permissions.Execute))
            return new LookupResult(FileStatus.AccessDenied, default, around);
        if (FileName.IsDot(name)) return new LookupResult(FileStatus.Ok, around, around);

        var number = parent.Parent;
        if (!FileName.IsDotDot(name))
        {
            var status = FileName.Check(name);
            if (status != FileStatus.Ok) return new LookupResult(status, default, around);
            if (!InodeRows.TryGetLink(rows, directory.Number, name, out var link))
            {
                var isFound = _unlisted(directory, name, out var found);
                return new LookupResult(isFound ? FileStatus.Ok : FileStatus.NoEntry, found, around);
            }

            number = link.Inode;
            _volume.Access.NoteName(rows, directory.Number, name, number);
        }

        return new LookupResult(FileStatus.Ok, _volume.View.Describe(number, ReadEntry(rows, number)), around);
    }

    private ReadDirectoryResult List(
        IRowView rows, InodeId directory, ulong cookie, DirectoryVisitor visitor, in Caller caller)
    {
        if (!InodeRows.TryGet(rows, directory, out var inode))
            return new ReadDirectoryResult(FileStatus.Stale, false, null);

        var attributes = _volume.View.Describe(directory.Number, inode);
        if (!inode.IsDirectory) return new ReadDirectoryResult(FileStatus.NotDirectory, false, attributes);
        if (!_volume.Access.Allows(rows, directory.Number, inode, caller, Permissions.Read))
            return new ReadDirectoryResult(FileStatus.AccessDenied, false, attributes);
        if (cookie >= inode.NextCookie) return new ReadDirectoryResult(FileStatus.BadCookie, false, attributes);

        if (cookie == 0 && caller.Through is not { KeepsAccessTime: true }) _accessTimes.Note(directory, inode);
        var endCookie = visitor.ChooseEnd(ProposeEnd(inode));
        var end = VisitSelf(rows, directory, inode, attributes, cookie, visitor)
            && VisitEntries(rows, directory, cookie, endCookie, visitor);
        return new ReadDirectoryResult(FileStatus.Ok, end, attributes);
    }

    /// <summary>
    /// Leaves room for as many new names as there are entries. Editors remove a name for a moment when they save, and a listing should
    /// still have it (ADR 58). History does not change.
    /// </summary>
    private ulong ProposeEnd(in Inode directory) => _volume.IsWritable ? directory.NextCookie + directory.Entries : ulong.MaxValue;

    private bool VisitSelf(
        IRowView rows, InodeId directory, in Inode inode, in InodeAttributes attributes, ulong cookie,
        DirectoryVisitor visitor)
    {
        if (cookie < FileSystemLimits.CookieOfSelf)
        {
            var self = new DirectoryEntry
            {
                Name = "."u8,
                FileId = _volume.View.FileIdOf(directory.Number),
                Type = InodeType.Directory,
                Cookie = FileSystemLimits.CookieOfSelf,
                Attributes = visitor.WantsAttributes ? attributes : null,
            };
            if (!visitor.Visit(self)) return false;
        }

        if (cookie >= FileSystemLimits.CookieOfParent) return true;

        var parent = new DirectoryEntry
        {
            Name = ".."u8,
            FileId = _volume.View.FileIdOf(inode.Parent),
            Type = InodeType.Directory,
            Cookie = FileSystemLimits.CookieOfParent,
            Attributes = visitor.WantsAttributes ? DescribeEntry(rows, inode.Parent) : null,
        };
        return visitor.Visit(parent);
    }

    private bool VisitEntries(IRowView rows, InodeId directory, ulong cookie, ulong endCookie, DirectoryVisitor visitor)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        var from = Math.Max(cookie + 1, FileSystemLimits.FirstEntryCookie);
        var first = RowKeys.Two(key, RowKeys.EntryPrefix, directory.Number, from);
        for (var more = cursor.Seek(first); more; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.EntryPrefix, directory.Number)) return true;
            if (RowKeys.SecondNumber(cursor.Key) >= endCookie) return true;

            var (number, type) = InodeRows.ReadEntry(cursor.Value, out var name);
            _volume.Access.NoteName(rows, directory.Number, name, number);
            var entry = new DirectoryEntry
            {
                Name = name,
                FileId = _volume.View.FileIdOf(number),
                Type = type,
                Cookie = RowKeys.SecondNumber(cursor.Key),
                Attributes = visitor.WantsAttributes ? DescribeEntry(rows, number) : null,
                IsReadable = visitor.Reader is not { } reader
                    || _volume.Access.AllowsReading(rows, number, ReadEntry(rows, number), reader),
            };
            if (!visitor.Visit(entry)) return false;
        }

        return true;
    }

    private InodeAttributes DescribeEntry(IRowView rows, ulong number) =>
        _volume.View.Describe(number, ReadEntry(rows, number));

    private static Inode ReadEntry(IRowView rows, ulong number) => InodeRows.TryGet(rows, number, out var inode)
        ? inode
        : throw new InvalidDataException("A directory entry refers to a missing inode.");
}

/// <summary>Finds a virtual name that has no directory entry, such as <c>.snapshots</c>.</summary>
internal delegate bool UnlistedLookup(InodeId directory, ReadOnlySpan<byte> name, out InodeAttributes found);
