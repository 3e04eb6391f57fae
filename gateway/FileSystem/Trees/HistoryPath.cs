using System.Text;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// Resolves a path that may lead into history: through <c>.snapshots</c> and a time, or through a Windows @GMT token. Without the token,
/// the path is the one that the file had at that time. For protocols that send whole paths.
/// </summary>
/// <param name="present">The live tree.</param>
/// <param name="root">The directory where the path begins.</param>
/// <param name="names">The path.</param>
/// <param name="token">Must be allowed to traverse the directories on the way.</param>
/// <param name="followsLinks">Symbolic links on the way are followed.</param>
internal sealed class HistoryPath(
    FileTree present, InodeId root, IReadOnlyList<ReadOnlyMemory<byte>> names, SecurityToken token, bool followsLinks)
{
    private static readonly (FileStatus Status, HistoryPlace? Place) Present = (FileStatus.Ok, null);
    private static readonly (FileStatus Status, HistoryPlace? Place) Missing = (FileStatus.NoEntry, null);

    /// <summary>The last name is created if it is missing, and the share is writable.</summary>
    public bool MayCreate { get; init; }

    public NameMatch Match { get; init; } = NameMatch.IgnoreCase;

    /// <summary>False for nearly all paths, which then need no further check.</summary>
    public static bool IsMeant(IReadOnlyList<ReadOnlyMemory<byte>> names)
    {
        for (var index = 0; index < names.Count; index++)
        {
            if (MayEnterHistory(names[index].Span)) return true;
        }

        return false;
    }

    /// <summary>
    /// Finds where the path leads. Ok without a place when it stays in the live tree, where the normal open reports any error. NoEntry when
    /// there is no history, or none for the time, or when the last name was not deleted.
    /// </summary>
    /// <param name="makes">The last name is to be created. It may be any name then.</param>
    /// <param name="cancellation">Cancels the wait for a volume that is not available.</param>
    public async ValueTask<(FileStatus Status, HistoryPlace? Place)> FindAsync(bool makes, CancellationToken cancellation)
    {
        for (var index = 0; index < names.Count; index++)
        {
            var name = names[index].Span;
            if (!MayEnterHistory(name)) continue;

            var isFolder = FolderNames.IsSnapshots(name);
            if (isFolder && makes && index == names.Count - 1) return Present;

            // A real file of this name takes precedence.
            var (status, directory) = await WalkAsync(index, cancellation);
            if (status == FileStatus.Ok) continue;
            if (isFolder) return status == FileStatus.NoEntry ? await EnterAsync(directory, index, cancellation) : Present;
            return status is FileStatus.NoEntry or FileStatus.PathNotFound or FileStatus.NotDirectory ? Enter(index) : Present;
        }

        return Present;
    }

    private static bool MayEnterHistory(ReadOnlySpan<byte> name) => name switch
    {
        [(byte)'.', ..] => FolderNames.IsSnapshots(name),
        [(byte)'@', ..] => TimeName.TryParse(name, out _),
        _ => false,
    };

    /// <summary>Walks to a name; when it is missing, to its parent directory.</summary>
    private async ValueTask<(FileStatus Status, InodeId Directory)> WalkAsync(int index, CancellationToken cancellation)
    {
        var path = names.Take(index + 1).ToArray();
        if (!followsLinks)
        {
            var walk = await present.Paths.WalkAsync(root, path, Match, token, cancellation);
            return (walk.Status, walk.Directory.Inode);
        }

        var linked = await LinkWalk.RunAsync(present.Paths, root, path, last: true, LinkRules.OfOpens(token, Match), cancellation);

        // A name in the target of a link may be missing too.
        var isOther = linked.Walk.Status == FileStatus.NoEntry && !linked.Missing.Span.SequenceEqual(names[index].Span);
        return (isOther ? FileStatus.Ok : linked.Walk.Status, linked.Walk.Directory.Inode);
    }

    /// <summary>
    /// After <c>.snapshots</c>, the path continues in the same directory, whatever its name was then. If its path was the same, the walk
    /// begins at the root, because symbolic links may lead anywhere below the start of the walk.
    /// </summary>
    private async ValueTask<(FileStatus Status, HistoryPlace? Place)> EnterAsync(
        InodeId directory, int folder, CancellationToken cancellation)
    {
        if (folder == names.Count - 1)
        {
            return present.History!.FindFolder(directory) is { Into: FileTree times }
                ? (FileStatus.Ok, new HistoryPlace(times, times.Root, []))
                : Missing;
        }

        if (FolderNames.IsDeleted(names[folder + 1].Span)) return await EnterDeletedAsync(directory, folder + 2, cancellation);
        if (present.History!.Find(names[folder + 1]) is not { } past)
        {
            var isClaimed = MayCreate && folder == names.Count - 2 && Ascii.EqualsIgnoreCase(names[folder].Span, FolderNames.Snapshots)
                && await FolderClaim.TryByNameAsync(present, directory, names[^1], token.Caller);
            return isClaimed ? Present : Missing;
        }

        directory = present.History.FindIn(past, directory);
        var above = names.Take(folder).ToArray();
        var then = await past.Paths.WalkAsync(root, above, Match, token, cancellation);
        var rest = names.Skip(folder + 2);
        return then.Status == FileStatus.Ok && then.Attributes.Inode == directory
            ? (FileStatus.Ok, new HistoryPlace(past, root, [.. above, .. rest]))
            : (FileStatus.Ok, new HistoryPlace(past, directory, [.. rest]));
    }

    /// <summary>Each deleted directory is a file system of its own, and each file is in that of the moment before it was deleted.</summary>
    private async ValueTask<(FileStatus Status, HistoryPlace? Place)> EnterDeletedAsync(
        InodeId directory, int first, CancellationToken cancellation)
    {
        var tree = present.History!.DeletedIn(directory);
        for (var at = first; at < names.Count; at++)
        {
            var walk = await tree.Paths.WalkAsync(tree.Root, [names[at]], Match, token, cancellation);
            if (walk.Status == FileStatus.NoEntry && at < names.Count - 1) return (FileStatus.PathNotFound, null);
            if (walk.Status != FileStatus.Ok) return (walk.Status, null);
            if (present.History.EnterDeleted(walk.Attributes) is { } entered) (tree, directory) = entered;
            else return (FileStatus.Ok, new HistoryPlace(FileTree.Of(walk.Attributes)!, directory, [walk.Names[0], .. names.Skip(at + 1)]));
        }

        return (FileStatus.Ok, new HistoryPlace(tree, tree.Root, []));
    }

    private (FileStatus Status, HistoryPlace? Place) Enter(int time)
    {
        if (!TimeName.TryParse(names[time].Span, out var second) || present.History!.At(second) is not { } past) return Missing;

        var path = names.Where((_, index) => index != time);
        return (FileStatus.Ok, new HistoryPlace(past, root, [.. path]) { TimeFromEnd = names.Count - time });
    }
}

/// <summary>The continuation of a path in a historical tree.</summary>
/// <param name="Tree">The file system.</param>
/// <param name="Root">The directory where the rest of the path begins. It may not have existed then.</param>
/// <param name="Path">The rest.</param>
internal sealed record HistoryPlace(FileTree Tree, InodeId Root, IReadOnlyList<ReadOnlyMemory<byte>> Path)
{
    /// <summary>The position of a time that was removed from the path, from the end: 1 for the last name; 0 if there was none.</summary>
    public int TimeFromEnd { get; init; }

    /// <summary>Converts a count of remaining names in this path to the count in the requested path.</summary>
    public int CountLeft(int namesLeft) => TimeFromEnd > 0 && namesLeft >= TimeFromEnd - 1 ? namesLeft + 1 : namesLeft;
}
