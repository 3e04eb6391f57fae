using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Cluster.Backups;

/// <summary>
/// Leaves out the content of the files whose only name is below an excluded directory (ADR 71). A second name does not suffice, or any user
/// could take the file of another out of the backup by a hard link.
/// </summary>
internal sealed class ExcludedContent : IContentFilter
{
    private readonly IRowReader _rows;
    private readonly HashSet<ulong> _tops;
    private readonly AncestorValues<bool> _areExcluded = new(false);

    /// <summary>The directories whose slices were listed as needed.</summary>
    private readonly HashSet<ulong> _walked = [];

    /// <summary>The journal has all extents of the inodes from this number on, so their moves do not matter.</summary>
    private ulong _firstNew = ulong.MaxValue;

    private ExcludedContent(IRowReader rows, List<ulong> tops) => (_rows, _tops) = (rows, [.. tops]);

    /// <summary>Null for a volume that has never had an exclusion.</summary>
    public static IContentFilter? Open(IRowReader rows) =>
        BackupExclusionRows.Find(rows) is { } tops ? new ExcludedContent(rows, tops) : null;

    /// <summary>What a reader of the point with these rows must know.</summary>
    public static IEnumerable<string> Warn(IRowReader rows, string volume) =>
        BackupExclusionRows.ListPaths(rows).Select(path => $"The content of {path} in volume {volume} was left out of the backup.");

    public RowVerdict Judge(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key is [RowKeys.ExtentPrefix, ..] && Extent.Read((long)RowKeys.SecondNumber(key), value) is { IsInline: false } extent)
            return Covers(RowKeys.FirstNumber(key)) ? new() { LeftOut = extent.Slice } : new() { Needed = [extent.Slice] };
        if (key is [RowKeys.OwnNamePrefix, ..] && RowKeys.FirstNumber(key) is var moved && moved < _firstNew && _tops.Count > 0)
            return new() { Needed = ListNeeded(moved) };
        if (_firstNew == ulong.MaxValue && key.SequenceEqual(RowKeys.Counters))
            _firstNew = InodeRows.GetCounters(new RowList([(key.ToArray(), value.ToArray())])).NextInode;
        return new() { ChangesRule = key.SequenceEqual(RowKeys.BackupExclusions) };
    }

    public IEnumerable<SliceRef> ListLeftOut(CancellationToken cancellation)
    {
        foreach (var (number, inode) in _tops.SelectMany(top => ListFiles(top, cancellation)).Where(file => file.Inode.Links == 1))
        {
            // A slice may also be that of a clone elsewhere.
            var shared = new Dictionary<SliceId, int>();
            foreach (var slice in FileExtents.SlicesOf(_rows, number, inode))
            {
                var extents = ExtentRows.CountOf(_rows, slice.Id);
                if (extents == 1 || (shared[slice.Id] = shared.GetValueOrDefault(slice.Id) + 1) == extents) yield return slice;
            }
        }
    }

    // A deleted file counts where it was, because a camera deletes clips before the next point has seen them.
    private bool Covers(ulong number)
    {
        if (InodeRows.TryGet(_rows, number, out var inode) && inode.IsStream) InodeRows.TryGet(_rows, number = inode.StreamOf, out inode);
        if (inode.IsDirectory || inode.Links > 1) return false;
        return inode.Links == 1
            ? NameRows.TryGetOwn(_rows, number, out var directory, out _) && Contains(directory)
            : Tombstone.TryGet(_rows, number, out var tombstone) && Contains(tombstone.Directory);
    }

    private bool Contains(ulong directory) =>
        _areExcluded.Of(new LatestRows(_rows, null), directory, (isAbove, number) => isAbove || _tops.Contains(number));

    // The journal does not say where an inode came from, so all that has moved outside of the excluded directories is looked at.
    private IEnumerable<SliceRef> ListNeeded(ulong number)
    {
        if (!InodeRows.TryGet(_rows, number, out var inode)) return [];
        if (!inode.IsDirectory) return Covers(number) ? [] : FileExtents.SlicesOf(_rows, number, inode);
        return Contains(number) || !_walked.Add(number)
            ? []
            : ListFiles(number, CancellationToken.None).SelectMany(file => FileExtents.SlicesOf(_rows, file.Number, file.Inode));
    }

    // It does not enter the excluded directories below.
    private IEnumerable<(ulong Number, Inode Inode)> ListFiles(ulong top, CancellationToken cancellation)
    {
        foreach (var (_, _, link) in TreeWalk.Below(top, null, _rows, directory => !_tops.Contains(directory), cancellation))
        {
            if (link.Type != InodeType.Directory && InodeRows.TryGet(_rows, link.Inode, out var inode)) yield return (link.Inode, inode);
        }
    }
}
