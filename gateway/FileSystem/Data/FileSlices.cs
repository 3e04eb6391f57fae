using System.Text;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Finds out which slices hold the committed content of which files, for verification and healing. A path is a list of names from the
/// root; the empty path is the root itself. Thread-safe.
/// </summary>
public sealed class FileSlices
{
    private readonly IVolumeStore _store;

    internal FileSlices(IVolumeStore store) => _store = store;

    /// <summary>The slices and rows of a file, or of everything below a directory.</summary>
    /// <remarks>Holds one snapshot while it walks, and memory for the ids only.</remarks>
    public CollectedInodes Collect(IReadOnlyList<byte[]> path, CancellationToken cancellation = default)
    {
        var slices = new HashSet<SliceRef>();
        var inodes = new HashSet<ulong>();
        using var rows = _store.OpenSnapshot();
        if (Find(rows, path) is not { } top) return new CollectedInodes(FileStatus.NoEntry, slices, inodes);

        foreach (var (inode, _) in Walk(rows, top, null, cancellation))
        {
            if (inodes.Add(inode)) CollectExtents(rows, inode, slices);
        }

        return new CollectedInodes(FileStatus.Ok, slices, inodes) { Content = CommittedContent.Read(rows, top) };
    }

    /// <summary>
    /// The files at and below a path, and their named streams, with content in some of these slices. A file with several names is
    /// found by each of them.
    /// </summary>
    /// <param name="path">Where to look.</param>
    /// <param name="slices">The slices to look for.</param>
    /// <param name="countMax">The most files to return.</param>
    /// <param name="cancellation">Cancels the search.</param>
    /// <param name="searchedMax">The most files to look at.</param>
    /// <remarks>Reads them in one snapshot.</remarks>
    public IReadOnlyList<FoundFile> FindFiles(
        IReadOnlyList<byte[]> path, IReadOnlySet<SliceId> slices, int countMax, int searchedMax, CancellationToken cancellation)
    {
        var found = new List<FoundFile>();
        using var rows = _store.OpenSnapshot();
        if (countMax <= 0 || Find(rows, path) is not { } top) return found;

        var start = string.Concat(path.Select(name => "/" + Encoding.UTF8.GetString(name)));
        foreach (var (inode, at) in Walk(rows, top, start, cancellation).Take(searchedMax))
        {
            var held = new HashSet<SliceRef>();
            CollectExtents(rows, inode, held);
            held.RemoveWhere(slice => !slices.Contains(slice.Id));
            if (held.Count == 0) continue;

            found.Add(new FoundFile(at!, held));
            if (found.Count == countMax) break;
        }

        return found;
    }

    /// <summary>SHA-256 of collected content; null when it has changed since, or cannot be read.</summary>
    public Task<byte[]?> DigestAsync(CommittedContent content, CancellationToken cancellation) =>
        content.DigestAsync(_store, cancellation);

    private static ulong? Find(IRowView rows, IReadOnlyList<byte[]> path)
    {
        var inode = InodeId.RootInode;
        foreach (var name in path)
        {
            if (!InodeRows.TryGetLink(rows, inode, name, out var link)) return null;
            inode = link.Inode;
        }

        return inode;
    }

    /// <summary>
    /// Returns the inode, everything below it, and all streams. An inode with several names is returned several times. Also returns the
    /// paths, unless <paramref name="path"/>, the path of the first inode, is null.
    /// </summary>
    private static IEnumerable<(ulong Inode, string? Path)> Walk(
        IRowView rows, ulong top, string? path, CancellationToken cancellation)
    {
        var walk = new TreeWalk<string?>();
        walk.Enter(top, path);
        foreach (var found in WithStreams(rows, top, path)) yield return found;
        while (walk.Next(rows) is var (directory, entries))
        {
            cancellation.ThrowIfCancellationRequested();
            foreach (var (name, link) in entries)
            {
                var below = Below(directory, '/', name);
                foreach (var found in WithStreams(rows, link.Inode, below)) yield return found;
                if (link.Type == InodeType.Directory) walk.Enter(link.Inode, below);
            }
        }
    }

    private static IEnumerable<(ulong Inode, string? Path)> WithStreams(IRowView rows, ulong inode, string? path) =>
        StreamRows.List(rows, inode).Select(stream => (stream.Inode, Below(path, ':', stream.Name))).Prepend((inode, path));

    private static string? Below(string? path, char separator, ReadOnlySpan<byte> name) =>
        path is null ? null : $"{path}{separator}{Encoding.UTF8.GetString(name)}";

    private static void CollectExtents(IRowView rows, ulong number, HashSet<SliceRef> slices)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(RowKeys.Extent(key, number, 0)); more; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, number)) return;

            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);
            if (!extent.IsInline) slices.Add(extent.Slice);
        }
    }
}
