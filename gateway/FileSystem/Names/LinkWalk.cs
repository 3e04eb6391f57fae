using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Names;

/// <summary>
/// A walk through symbolic links, as POSIX defines it, except that no link leads out of the directory that is the root of the walk.
/// </summary>
/// <remarks>The whole path is walked in one snapshot, so a concurrent rename cannot affect it.</remarks>
internal sealed class LinkWalk
{
    /// <summary>How many links are followed on one path, including those in targets. Linux has the same limit.</summary>
    public const int LinksMax = 40;

    private const byte Slash = (byte)'/';

    private readonly PathWalker _paths;
    private readonly IRowView _rows;
    private readonly InodeId _root;
    private readonly LinkRules _rules;
    private readonly List<ReadOnlyMemory<byte>> _found = [];
    private IReadOnlyList<ReadOnlyMemory<byte>> _names = [];
    private int _next;
    private int _walked;
    private int _followed;
    private Inode _inode;
    private InodeAttributes _at;
    private InodeAttributes _directory;
    private FollowedLink? _link;

    private LinkWalk(PathWalker paths, IRowView rows, InodeId root, LinkRules rules) =>
        (_paths, _rows, _root, _rules) = (paths, rows, root, rules);

    /// <summary>Follows names from a directory. AccessDenied for a link that leads out of it.</summary>
    /// <param name="paths">The paths of the volume.</param>
    /// <param name="root">Where the path starts.</param>
    /// <param name="names">The path.</param>
    /// <param name="last">True to follow a link at the end of the path too.</param>
    /// <param name="rules">How names and links are treated.</param>
    /// <param name="cancellation">Cancels the wait for a volume that is not available.</param>
    public static async ValueTask<LinkWalkResult> RunAsync(
        PathWalker paths, InodeId root, IReadOnlyList<ReadOnlyMemory<byte>> names, bool last, LinkRules rules,
        CancellationToken cancellation)
    {
        LinkWalkResult result;
        using (var rows = paths.Store.OpenSnapshot()) result = new LinkWalk(paths, rows, root, rules).Run(root, names, last);

        var unavailable = new WalkResult(FileStatus.Unavailable, default, default, [], 0);
        return await paths.Store.ConfirmAsync(result, new LinkWalkResult(unavailable, default, null), cancellation);
    }

    /// <summary>
    /// The inode that a link in a directory leads to, as a listing shows it to this user. Null when there is none, or when it is not below
    /// the root. Also null when the link is inside the directory that it leads to, because programs that copy whole trees would recurse
    /// endlessly.
    /// </summary>
    public static LinkTarget? Find(
        PathWalker paths, InodeId root, InodeId directory, ReadOnlyMemory<byte> name, SecurityToken token)
    {
        using var rows = paths.Store.OpenSnapshot();
        var walk = new LinkWalk(paths, rows, root, LinkRules.OfOpens(token));

        // The directory may have been moved out of the root since it was opened.
        if (!walk.IsWithin(directory, root)) return null;

        var target = walk.Run(directory, [name], last: true).Walk;
        if (target.Status != FileStatus.Ok) return null;

        var attributes = target.Attributes;
        if (attributes.Type == InodeType.Directory && walk.IsWithin(directory, attributes.Inode)) return null;
        return new LinkTarget(
            attributes, paths.Volume.Access.AllowsReading(rows, attributes.Inode.Number, walk._inode, token));
    }

    private LinkWalkResult Run(InodeId start, IReadOnlyList<ReadOnlyMemory<byte>> names, bool last)
    {
        if (!InodeRows.TryGet(_rows, start, out _))
            return new LinkWalkResult(new WalkResult(FileStatus.Stale, default, default, [], 0), default, null);

        MoveTo(start.Number);
        _names = names;
        var status = FileStatus.Ok;
        while (status == FileStatus.Ok && _next < _names.Count)
            status = _walked++ < _rules.NamesMax ? Step(last) : _rules.TooLong;

        var sought = _next < _names.Count ? _names[_next] : default;
        var walked = status == FileStatus.Ok ? names.Count : 0;
        return new LinkWalkResult(new WalkResult(status, _at, _directory, _found, walked), sought, _link);
    }

    private FileStatus Step(bool last)
    {
        var status = _paths.Enter(_rows, _at.Inode.Number, _inode, _rules.Token);
        if (status != FileStatus.Ok) return status;

        // Only the target of a link can contain this name.
        var name = _names[_next];
        if (FileName.IsDotDot(name.Span)) return GoUp();

        _directory = _at;
        status = _paths.Find(_rows, _at.Inode.Number, name, _rules.Match, out var number, out var stored);
        if (status != FileStatus.Ok)
            return status == FileStatus.NoEntry && _next < _names.Count - 1 ? _rules.MissingDirectory : status;

        _next++;
        _found.Add(stored);
        Take(number);
        return _at.Type == InodeType.SymbolicLink && (last || _next < _names.Count) ? Follow(stored) : FileStatus.Ok;
    }

    private FileStatus GoUp()
    {
        if (_at.Inode == _root || _at.Inode.Number == InodeId.RootInode) return FileStatus.AccessDenied;

        _next++;
        if (_found.Count > 0) _found.RemoveAt(_found.Count - 1);
        MoveTo(_inode.Parent);
        return FileStatus.Ok;
    }

    /// <summary>Continues with the names of the target, followed by the rest of the path.</summary>
    private FileStatus Follow(ReadOnlyMemory<byte> name)
    {
        if (++_followed > LinksMax) return _rules.TooLong;

        var target = SymbolicLinks.ReadTarget(_rows, _at.Inode.Number);
        var names = Split(target);
        var isAbsolute = target is [Slash, ..];
        if (isAbsolute && !TryEnterRoot(names)) return FileStatus.AccessDenied;
        if (_next == _names.Count) _link ??= new FollowedLink(_at.Inode, _directory.Inode, name);

        for (; _next < _names.Count; _next++) names.Add(_names[_next]);
        (_names, _next) = (names, 0);
        if (isAbsolute) _found.Clear();
        else _found.RemoveAt(_found.Count - 1);
        MoveTo(isAbsolute ? _root.Number : _directory.Inode.Number);
        return FileStatus.Ok;
    }

    /// <summary>Splits a target into its names, without empty ones and ".".</summary>
    private static List<ReadOnlyMemory<byte>> Split(byte[] target)
    {
        var names = new List<ReadOnlyMemory<byte>>();
        foreach (var range in target.AsSpan().Split(Slash))
        {
            var part = target.AsMemory(range);
            if (!part.IsEmpty && !FileName.IsDot(part.Span)) names.Add(part);
        }

        return names;
    }

    /// <summary>Removes the path of the root from the names. False when an absolute target does not lead below the root.</summary>
    private bool TryEnterRoot(List<ReadOnlyMemory<byte>> names)
    {
        if (_rules.RootPath is not { } path || path.Count > names.Count) return false;
        for (var i = 0; i < path.Count; i++)
        {
            if (!names[i].Span.SequenceEqual(path[i])) return false;
        }

        names.RemoveRange(0, path.Count);
        return true;
    }

    /// <summary>Goes to a directory that was not found by its name. The path may end there.</summary>
    private void MoveTo(ulong directory)
    {
        Take(directory);
        _directory = _at;
        if (_at.Inode != _root && InodeRows.TryGet(_rows, _inode.Parent, out var parent))
            _directory = _paths.Volume.View.Describe(_inode.Parent, parent);
    }

    private void Take(ulong number)
    {
        if (!InodeRows.TryGet(_rows, number, out _inode)) throw new InvalidDataException("A directory entry refers to a missing inode.");
        _at = _paths.Volume.View.Describe(number, _inode);
    }

    private bool IsWithin(InodeId directory, InodeId above)
    {
        var number = directory.Number;
        while (number != above.Number && number != InodeId.RootInode && InodeRows.TryGet(_rows, number, out var inode))
            number = inode.Parent;
        return number == above.Number;
    }
}
