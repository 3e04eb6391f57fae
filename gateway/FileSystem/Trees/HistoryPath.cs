using System.Text;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// A path with a name that may lead into the past: <c>.snapshots</c> with a time behind it, or a time as Windows writes it. Without the
/// latter the path is that of the file as it was called then. For protocols that send whole paths.
/// </summary>
/// <param name="present">The file system as it is now.</param>
/// <param name="root">The directory where the path begins.</param>
/// <param name="names">The path.</param>
/// <param name="token">Must be allowed to pass the directories on the way.</param>
/// <param name="followsLinks">Symbolic links on the way are followed.</param>
internal sealed class HistoryPath(
    FileTree present, InodeId root, IReadOnlyList<ReadOnlyMemory<byte>> names, SecurityToken token, bool followsLinks)
{
    private static readonly (FileStatus Status, HistoryPlace? Place) Present = (FileStatus.Ok, null);
    private static readonly (FileStatus Status, HistoryPlace? Place) Missing = (FileStatus.NoEntry, null);

    /// <summary>The last name is made if it is missing, in a share that may be changed.</summary>
    public bool MayCreate { get; init; }

    /// <summary>False for nearly all paths: they need no further look.</summary>
    public static bool IsMeant(IReadOnlyList<ReadOnlyMemory<byte>> names)
    {
        for (var index = 0; index < names.Count; index++)
        {
            if (IsDoor(names[index].Span)) return true;
        }

        return false;
    }

    /// <summary>
    /// Finds where the path leads. Ok without a place when it stays in the present, which tells what is wrong with it. NoEntry when there
    /// is no history, or none of the time, or when the last name was not deleted.
    /// </summary>
    /// <param name="makes">The last name is to be made. It may be any name then.</param>
    /// <param name="cancellation">Ends the wait for a volume that is not available.</param>
    public async ValueTask<(FileStatus Status, HistoryPlace? Place)> FindAsync(bool makes, CancellationToken cancellation)
    {
        for (var index = 0; index < names.Count; index++)
        {
            var name = names[index].Span;
            if (!IsDoor(name)) continue;

            var isFolder = FolderNames.IsSnapshots(name);
            if (isFolder && makes && index == names.Count - 1) return Present;

            // A file of the name comes first.
            var (status, directory) = await WalkAsync(index, cancellation);
            if (status == FileStatus.Ok) continue;
            if (isFolder) return status == FileStatus.NoEntry ? await EnterAsync(directory, index, cancellation) : Present;
            return status is FileStatus.NoEntry or FileStatus.PathNotFound or FileStatus.NotDirectory ? Enter(index) : Present;
        }

        return Present;
    }

    private static bool IsDoor(ReadOnlySpan<byte> name) => name switch
    {
        [(byte)'.', ..] => FolderNames.IsSnapshots(name),
        [(byte)'@', ..] => TimeName.TryParse(name, out _),
        _ => false,
    };

    /// <summary>Goes to a name; when it is missing, to the directory that it is missing in.</summary>
    private async ValueTask<(FileStatus Status, InodeId Directory)> WalkAsync(int index, CancellationToken cancellation)
    {
        var path = names.Take(index + 1).ToArray();
        if (!followsLinks)
        {
            var walk = await present.Paths.WalkAsync(root, path, NameMatch.IgnoreCase, token, cancellation);
            return (walk.Status, walk.Directory.Inode);
        }

        var linked = await LinkWalk.RunAsync(present.Paths, root, path, last: true, LinkRules.OfOpens(token), cancellation);

        // A name in the target of a link may be missing too.
        var isOther = linked.Walk.Status == FileStatus.NoEntry && !linked.Missing.Span.SequenceEqual(names[index].Span);
        return (isOther ? FileStatus.Ok : linked.Walk.Status, linked.Walk.Directory.Inode);
    }

    /// <summary>
    /// Behind <c>.snapshots</c>, the path goes on in the same directory, whatever it was called. If it was called the same, the path begins
    /// at the root, because symbolic links may lead anywhere below the place where it begins.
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
        var then = await past.Paths.WalkAsync(root, above, NameMatch.IgnoreCase, token, cancellation);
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
            var walk = await tree.Paths.WalkAsync(tree.Root, [names[at]], NameMatch.IgnoreCase, token, cancellation);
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

/// <summary>Where a path goes on in a file system of the past.</summary>
/// <param name="Tree">The file system.</param>
/// <param name="Root">The directory where the rest of the path begins. It may not have been there.</param>
/// <param name="Path">The rest.</param>
internal sealed record HistoryPlace(FileTree Tree, InodeId Root, IReadOnlyList<ReadOnlyMemory<byte>> Path)
{
    /// <summary>Where a time was taken out of the path: 1 when it was the last name; 0 when none was.</summary>
    public int TimeFromEnd { get; init; }

    /// <summary>How many names of the path that was asked for are behind one that has so many behind it here.</summary>
    public int CountLeft(int namesLeft) => TimeFromEnd > 0 && namesLeft >= TimeFromEnd - 1 ? namesLeft + 1 : namesLeft;
}
