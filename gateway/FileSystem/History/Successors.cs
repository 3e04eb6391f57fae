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
    private readonly Ancestry _ancestry;
    private readonly bool _isDirectory;

    /// <summary>The directory of the historical inode. 0 unless it had exactly one name, and that name is known.</summary>
    private readonly ulong _parent;

    /// <summary>The current or last directories of the inodes.</summary>
    private readonly HashSet<ulong> _directories = [];

    /// <summary>The owners of files whose directory is not known, because only older hard links are left.</summary>
    private readonly List<uint> _owners = [];

    public Successors(IRowReader then, LatestRows latest, HistoryNames names, Ancestry ancestry, ulong number, in Inode inode)
    {
        (_then, _latest, _names, _ancestry, _isDirectory) = (then, latest, names, ancestry, inode.IsDirectory);
        var holders = new List<(ulong Number, ulong Directory, byte[] Name)>();
        foreach (var (directory, name) in names.Of(then, number))
        {
            foreach (var above in ancestry.Holders.Of(then, directory, FindHolders))
            {
                if (latest.FindHolder(above, name) is { } holder) holders.Add((holder, above, name));
            }
        }

        _parent = inode.IsDirectory ? inode.Parent : inode.Links == 1 ? names.Of(then, number).FirstOrDefault().Directory : 0;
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
        return _owners.TrueForAll(owner => owner == uid) && _directories.All(IsReached);

        bool IsReached(ulong directory)
        {
            var now = _ancestry.LatestPassage.Of(_latest, directory, Descend);
            if (now.Closed == 0 || (_isDirectory && now.Closed == _parent && HasStayed(_parent))) return true;

            return now.Top != 0 && now.Top == _ancestry.HistoricalPassage.Of(_then, _parent, Descend).Top && HasStayed(now.Top);
        }

        Passage Descend(Passage above, ulong directory) =>
            !passes(directory) ? new Passage(0, directory) : above.Top == 0 ? above with { Top = directory } : above;
    }

    private bool HasStayed(ulong directory) => _ancestry.HasStayed.Of(_then, directory, (above, one) =>
        above && InodeRows.TryGet(_then, one, out var then) && InodeRows.TryGet(_latest, one, out var latest)
        && then.Parent == latest.Parent);

    private HashSet<ulong> FindHolders(HashSet<ulong> parents, ulong directory) =>
        _names.Of(_then, directory).FirstOrDefault().Name is { } name
            ? [directory, .. parents.Select(parent => _latest.FindHolder(parent, name) ?? directory)]
            : [directory];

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
