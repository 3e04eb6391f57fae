using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.History;

/// <summary>
/// The successors of an inode in history: the inode itself in its current or last state, and the inodes that have or last had its name. A
/// program that saves by renaming creates a new inode each time, and users regard them all as one file.
/// </summary>
internal sealed class Successors
{
    /// <summary>A file that was renamed and replaced more often than this is followed no further.</summary>
    private const int InodesMax = 64;

    private readonly IRowReader _then;
    private readonly LatestRows _latest;
    private readonly HistoryNames _names;
    private readonly bool _isDirectory;

    /// <summary>
    /// The ancestors of the historical inode, nearest first. Empty unless it had exactly one name, and that name is known.
    /// </summary>
    private readonly List<ulong> _above = [];

    /// <summary>The current or last directories of the inodes.</summary>
    private readonly HashSet<ulong> _directories = [];

    /// <summary>The owners of files whose directory is not known, because only older hard links are left.</summary>
    private readonly List<uint> _owners = [];

    public Successors(IRowReader then, LatestRows latest, HistoryNames names, ulong number, in Inode inode)
    {
        (_then, _latest, _names, _isDirectory) = (then, latest, names, inode.IsDirectory);
        var holders = new List<(ulong Number, ulong Directory, byte[] Name)>();
        foreach (var (directory, name) in names.Of(then, number))
        {
            foreach (var above in FindDirectories(directory))
            {
                if (latest.FindHolder(above, name) is { } holder) holders.Add((holder, above, name));
            }
        }

        if (inode.IsDirectory) _above.AddRange(Ascend(then, inode.Parent));
        else if (inode.Links == 1) _above.AddRange(names.Of(then, number).Take(1).SelectMany(one => Ascend(then, one.Directory)));

        foreach (var (holder, directory, name) in holders.OrderByDescending(one => IsAt(one.Number, one.Directory, one.Name)))
            Add(holder, directory, name);
        Add(number, 0, []);
    }

    /// <summary>Each of them must allow the requested access.</summary>
    public List<(ulong Number, Inode Inode)> Inodes { get; } = [];

    /// <summary>
    /// True if the caller can reach all the inodes. A share or a mount may begin below an inaccessible directory. So it is enough to reach
    /// them from a directory that has not moved, and from which the caller could also have reached the historical inode.
    /// </summary>
    /// <param name="passes">True if the caller may look up names in a directory.</param>
    public bool AreReached(uint uid, Func<ulong, bool> passes)
    {
        var starts = _above.TakeWhile(passes).Concat(_isDirectory ? _above.Take(1) : []).ToHashSet();
        starts.IntersectWith(Enumerable.Reverse(_above).TakeWhile(HasStayed));
        return _owners.TrueForAll(owner => owner == uid)
            && _directories.All(directory => Ascend(_latest, directory).TakeWhile(one => !starts.Contains(one)).All(passes));
    }

    private static IEnumerable<ulong> Ascend(IRowReader rows, ulong directory) => Ancestors.Of(rows, directory).Select(one => one.Number);

    private bool HasStayed(ulong directory) =>
        InodeRows.TryGet(_then, directory, out var then) && InodeRows.TryGet(_latest, directory, out var latest)
        && then.Parent == latest.Parent;

    /// <summary>A historical directory, and those that have taken over its name or its path.</summary>
    private HashSet<ulong> FindDirectories(ulong directory)
    {
        HashSet<ulong> found = [];
        foreach (var step in Ascend(_then, directory).Reverse())
        {
            var name = _names.Of(_then, step).FirstOrDefault().Name;
            found = name is null ? [step] : [step, .. found.Select(above => _latest.FindHolder(above, name) ?? step)];
        }

        return found;
    }

    private bool IsAt(ulong number, ulong directory, ReadOnlySpan<byte> name) =>
        InodeRows.TryGetLink(_latest.Present, directory, name, out var link) && link.Inode == number;

    /// <param name="directory">With <paramref name="name"/>, where the inode may be now.</param>
    private void Add(ulong number, ulong directory, ReadOnlySpan<byte> name)
    {
        if (Inodes.Count == InodesMax || Inodes.Exists(entry => entry.Number == number)) return;
        if (!InodeRows.TryGet(_latest, number, out var inode) || inode.IsDirectory != _isDirectory) return;

        Inodes.Add((number, inode));
        var isNamed = InodeRows.TryGet(_latest.Present, number, out var present) && (present.Flags & InodeFlags.IsUnnamed) == 0;
        if (inode.IsDirectory) _directories.Add(inode.Parent);
        else if (!isNamed) AddDeleted(number);
        else if (IsAt(number, directory, name) || NameRows.TryGetOwn(_latest.Present, number, out directory, out _))
            _directories.Add(directory);
        else _owners.Add(inode.Uid);
    }

    private void AddDeleted(ulong number)
    {
        if (!Tombstone.TryGet(_latest.Present, number, out var tombstone)) return;

        var directory = tombstone.Directory;
        var name = tombstone.ReplacedName;
        _directories.Add(directory);
        if (!name.IsEmpty && _latest.FindHolder(directory, name) is { } holder) Add(holder, directory, name);
    }
}
