using System.Collections.Concurrent;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.History;

/// <summary>
/// The names that an inode had in history. An NFS handle carries no name, and the rows hold only the newest. So the other names by which
/// clients find inodes are cached: those of hard links, and all names from before the <c>B</c> rows had a history. Thread-safe.
/// </summary>
internal sealed class HistoryNames
{
    private const int CountMax = 1 << 16;

    private readonly ConcurrentDictionary<ulong, (ulong Directory, byte[] Name)> _found = new();
    private int _count;

    /// <summary>Call when a name has been resolved to an inode.</summary>
    public void Note(IRowReader rows, ulong directory, ReadOnlySpan<byte> name, ulong number)
    {
        if (NameRows.TryGetOwn(rows, number, out var above, out var own) && above == directory && name.SequenceEqual(own)) return;

        if (!_found.ContainsKey(number) && Interlocked.Increment(ref _count) % CountMax == 0) _found.Clear();
        _found[number] = (directory, name.ToArray());
    }

    /// <summary>The known names of an inode in historical rows.</summary>
    public IEnumerable<(ulong Directory, byte[] Name)> Of(IRowReader rows, ulong number)
    {
        if (NameRows.TryGetOwn(rows, number, out var directory, out var name)) yield return (directory, name);
        if (_found.TryGetValue(number, out var found) && InodeRows.TryGetLink(rows, found.Directory, found.Name, out var link)
            && link.Inode == number)
        {
            yield return found;
        }
    }
}
