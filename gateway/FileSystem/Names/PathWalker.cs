using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Names;

/// <summary>
/// Follows paths over several directories, and finds the path of an inode. Symbolic links are not followed: see
/// <see cref="LinkWalk"/>. Thread-safe.
/// </summary>
public sealed class PathWalker
{
    /// <summary>How many levels of directories are walked upwards. Inodes that are deeper have no path.</summary>
    private const int LevelsMax = 4096;

    private readonly ShortNameIndex _shortNames = new();
    private readonly ComposedNameIndex _composedNames = new();

    internal PathWalker(IVolumeStore store, VolumeContext volume)
    {
        Store = store;
        Volume = volume;
    }

    internal IVolumeStore Store { get; }

    internal VolumeContext Volume { get; }

    /// <summary>
    /// Follows names from a directory. With a token, each directory must allow its user to traverse it (MS-FSA 2.1.5.1, path traversal).
    /// </summary>
    public ValueTask<WalkResult> WalkAsync(
        InodeId start, IReadOnlyList<ReadOnlyMemory<byte>> names, NameMatch match, SecurityToken? token,
        CancellationToken cancellation = default)
    {
        WalkResult result;
        using (var rows = Store.OpenSnapshot()) result = Walk(rows, start, names, match, token);

        return Store.ConfirmAsync(result, new WalkResult(FileStatus.Unavailable, default, default, [], 0), cancellation);
    }

    /// <summary>
    /// The names from a directory to an inode below it, by the newest name of the inode. Null when it is not there, or has no known name.
    /// </summary>
    public ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>?> PathBelowAsync(
        InodeId above, InodeId inode, CancellationToken cancellation = default)
    {
        IReadOnlyList<ReadOnlyMemory<byte>>? path;
        using (var rows = Store.OpenSnapshot()) path = PathBelow(rows, above, inode);

        return Store.ConfirmAsync(path, null, cancellation);
    }

    /// <inheritdoc cref="InodePath.Of"/>
    internal string TextOf(ulong number)
    {
        using var rows = Store.OpenSnapshot();
        return InodePath.Of(rows, number);
    }

    /// <summary>The id of the inode with a number. It is stale if there is none.</summary>
    internal InodeId IdOf(ulong number)
    {
        using var rows = Store.OpenSnapshot();
        return new InodeId(number, InodeRows.TryGet(rows, number, out var inode) ? inode.Generation : 0);
    }

    /// <summary>False for an empty directory, and for one that no longer exists.</summary>
    internal bool HasEntries(InodeId directory)
    {
        using var rows = Store.OpenSnapshot();
        return InodeRows.TryGet(rows, directory, out var inode) && inode is { IsDirectory: true, Entries: > 0 };
    }

    /// <summary>Whether a user may enter and list each of the directories.</summary>
    internal bool MayList(List<InodeId> directories, SecurityToken token)
    {
        using var rows = Store.OpenSnapshot();
        return directories.TrueForAll(id => InodeRows.TryGet(rows, id.Number, out var inode)
            && Volume.Access.AllowsTraversal(rows, id.Number, inode, token) && Volume.Access.AllowsReading(rows, id.Number, inode, token));
    }

    /// <summary>The directories above an inode, nearest first, each with the name in it that leads to the inode.</summary>
    /// <remarks>Ends at <c>/claims</c>: who watches the whole volume must not learn the names in it (ADR 48).</remarks>
    internal IReadOnlyList<(InodeId Directory, ReadOnlyMemory<byte> Name)> Ascend(InodeId id)
    {
        var found = new List<(InodeId, ReadOnlyMemory<byte>)>();
        using var rows = Store.OpenSnapshot();
        var claims = ClaimRows.Top(rows);
        for (var number = id.Number; number != InodeId.RootInode && number != claims && found.Count < LevelsMax;)
        {
            if (!NameRows.TryGetOwn(rows, number, out var above, out var name)
                || !InodeRows.TryGet(rows, above, out var inode))
            {
                break;
            }

            found.Add((new InodeId(above, inode.Generation), name));
            number = above;
        }

        return found;
    }

    /// <summary>Resolves a name to its inode and its stored spelling. Short names are resolved too if case is ignored.</summary>
    internal FileStatus Find(
        IRowView rows, ulong directory, ReadOnlyMemory<byte> name, NameMatch match, out ulong number,
        out ReadOnlyMemory<byte> stored)
    {
        number = 0;
        stored = default;
        var status = FileName.Check(name.Span);
        if (status != FileStatus.Ok) return status;
        if (!NameRows.TryFind(rows, directory, name, match, out var link, out stored)
            && !(match != NameMatch.Exact && _shortNames.TryFind(rows, directory, name.Span, out link, out stored))
            && !(match == NameMatch.IgnoreCaseAndForm && _composedNames.TryFind(rows, directory, name.Span, out link, out stored)))
        {
            return FileStatus.NoEntry;
        }

        number = link.Inode;
        Volume.Access.NoteName(rows, directory, stored.Span, number);
        return FileStatus.Ok;
    }

    /// <summary>Ok when names may be looked up in the inode.</summary>
    internal FileStatus Enter(IRowView rows, ulong number, in Inode inode, SecurityToken? token)
    {
        if (inode.Type == InodeType.SymbolicLink) return FileStatus.StoppedOnSymbolicLink;
        if (!inode.IsDirectory) return FileStatus.NotDirectory;
        return token is null || Volume.Access.AllowsTraversal(rows, number, inode, token)
            ? FileStatus.Ok
            : FileStatus.AccessDenied;
    }

    private static List<ReadOnlyMemory<byte>>? PathBelow(IRowView rows, InodeId above, InodeId inode)
    {
        if (!InodeRows.TryGet(rows, above, out _) || !InodeRows.TryGet(rows, inode, out _)) return null;

        var names = new List<ReadOnlyMemory<byte>>();
        for (var number = inode.Number; number != above.Number;)
        {
            if (names.Count == LevelsMax || !NameRows.TryGetOwn(rows, number, out var directory, out var name))
                return null;
            names.Add(name);
            number = directory;
        }

        names.Reverse();
        return names;
    }

    private WalkResult Walk(
        IRowView rows, InodeId start, IReadOnlyList<ReadOnlyMemory<byte>> names, NameMatch match,
        SecurityToken? token)
    {
        if (!InodeRows.TryGet(rows, start, out var inode)) return new WalkResult(FileStatus.Stale, default, default, [], 0);

        var found = new List<ReadOnlyMemory<byte>>(names.Count);
        var at = Volume.View.Describe(start.Number, inode);
        var directory = at;
        for (var i = 0; i < names.Count; i++)
        {
            var status = Enter(rows, at.Inode.Number, inode, token);
            if (status != FileStatus.Ok) return new WalkResult(status, at, directory, found, i);

            directory = at;
            status = Find(rows, at.Inode.Number, names[i], match, out var number, out var stored);
            if (status == FileStatus.NoEntry && i < names.Count - 1) status = FileStatus.PathNotFound;
            if (status != FileStatus.Ok) return new WalkResult(status, at, directory, found, i);
            if (!InodeRows.TryGet(rows, number, out inode)) throw new InvalidDataException("A directory entry refers to a missing inode.");

            at = Volume.View.Describe(number, inode);
            found.Add(stored);
        }

        return new WalkResult(FileStatus.Ok, at, directory, found, names.Count);
    }
}
