using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// Lists directories depth first, a page at a time, without checking permissions. It does not recurse, and keeps only its position, so
/// each page may come from a newer snapshot. For one thread.
/// </summary>
/// <typeparam name="T">What the caller keeps about a directory.</typeparam>
internal sealed class TreeWalk<T>(int pageEntries = 256)
{
    /// <summary>A directory without a cookie has no further entries.</summary>
    private readonly Stack<(T Directory, ulong Number, ulong? Cookie)> _left = [];

    /// <summary>The directory is listed next.</summary>
    public void Enter(ulong number, T directory) => _left.Push((directory, number, 0));

    /// <summary>The next page; null at the end. An empty one ends its directory, and comes after all that was entered below it.</summary>
    public (T Directory, List<(byte[] Name, NameLink Link)> Entries)? Next(IRowReader rows)
    {
        if (!_left.TryPop(out var place)) return null;

        var entries = place.Cookie is { } cookie ? InodeRows.ListEntries(rows, place.Number, pageEntries, cookie) : [];
        if (entries.Count > 0) _left.Push(place with { Cookie = entries.Count < pageEntries ? null : entries[^1].Link.Cookie + 1 });
        return (place.Directory, entries);
    }

    /// <summary>The same, from the rows that are committed now.</summary>
    public (T Directory, List<(byte[] Name, NameLink Link)> Entries)? Next(IVolumeStore store)
    {
        using var rows = store.OpenSnapshot();
        return Next(rows);
    }
}

internal static class TreeWalk
{
    /// <summary>All names below a directory, each with the inode of its directory.</summary>
    /// <param name="store">Needed only without rows.</param>
    /// <param name="rows">Null reads the committed rows of the store, and holds no snapshot between pages.</param>
    /// <param name="enters">Asked about each directory after it was returned.</param>
    public static IEnumerable<(ulong Directory, byte[] Name, NameLink Link)> Below(
        ulong top, IVolumeStore? store, IRowReader? rows, Func<ulong, bool> enters, CancellationToken cancellation)
    {
        var walk = new TreeWalk<ulong>();
        walk.Enter(top, top);
        while ((rows is null ? walk.Next(store!) : walk.Next(rows)) is var (directory, entries))
        {
            cancellation.ThrowIfCancellationRequested();
            foreach (var (name, link) in entries)
            {
                yield return (directory, name, link);
                if (link.Type == InodeType.Directory && enters(link.Inode)) walk.Enter(link.Inode, link.Inode);
            }
        }
    }
}
