using System.Collections.Frozen;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Access;

/// <summary>
/// The directories that shares and exports serve by path. Only root may create, move or remove a name on such a path: any other user could
/// put their own directory there, and read what others save in it. Thread-safe.
/// </summary>
internal sealed class ServedRoots(IVolumeStore store)
{
    private volatile Reserved _reserved = new([], []);
    private volatile bool _mayHaveClaims;

    /// <summary>From now on not even root may move or remove the directories of claims. Other volumes are spared the lookup.</summary>
    public void GuardClaims() => _mayHaveClaims = true;

    /// <summary>Replaces the paths. They begin at the root of the volume, and need not exist.</summary>
    public void Replace(IEnumerable<string> directories)
    {
        var (names, paths) = (new HashSet<int>(), new HashSet<string>());
        foreach (var directory in directories)
        {
            var path = "/";
            foreach (var name in PathNames.Split(directory))
            {
                names.Add(HashOf(name));
                paths.Add(path = InodePath.Join(path, name));
            }
        }

        _reserved = new Reserved(names.ToFrozenSet(), paths.ToFrozenSet());
    }

    /// <summary>True when the caller may not create, move or remove this name, whatever the permissions are.</summary>
    public bool Forbids(IRowReader rows, InodeId directory, ReadOnlySpan<byte> name, in Caller caller)
    {
        if (_mayHaveClaims && ClaimRows.Pins(rows, directory.Number, name)) return true;

        var reserved = _reserved;
        return !caller.IsRoot
            && reserved.NameHashes.Contains(HashOf(name))
            && reserved.Paths.Contains(InodePath.Join(InodePath.Of(rows, directory.Number), name));
    }

    /// <summary>
    /// The same for a directory that exists, by the committed rows. It lets a request fail before it has changed anything else.
    /// </summary>
    public bool Forbids(InodeId directory, in Caller caller)
    {
        if (_mayHaveClaims && IsOfClaims(directory.Number)) return true;

        var paths = _reserved.Paths;
        if (caller.IsRoot || paths.Count == 0) return false;

        using var rows = store.OpenSnapshot();
        return InodeRows.TryGet(rows, directory, out var inode) && inode.IsDirectory
            && paths.Contains(InodePath.Of(rows, directory.Number));
    }

    /// <summary>True for a name on the path of a served directory.</summary>
    public bool Reserves(ReadOnlySpan<byte> name, Func<string> path)
    {
        var reserved = _reserved;
        return reserved.NameHashes.Contains(HashOf(name)) && reserved.Paths.Contains(path());
    }

    private bool IsOfClaims(ulong directory)
    {
        using var rows = store.OpenSnapshot();
        return directory == ClaimRows.Top(rows) || ClaimRows.Find(rows, directory) is not null;
    }

    private static int HashOf(ReadOnlySpan<byte> name)
    {
        var hash = default(HashCode);
        hash.AddBytes(name);
        return hash.ToHashCode();
    }

    /// <param name="NameHashes">Hashes of all names in the paths. With them, nearly no change needs to look up its path.</param>
    /// <param name="Paths">The served directories and those above them.</param>
    private sealed record Reserved(FrozenSet<int> NameHashes, FrozenSet<string> Paths);
}
