
namespace Gateway.FileSystem.Trees;

/// <summary>
/// Finds a directory that is served by its path, with the rights of root. The path may lead into the past. Symbolic links are not
/// followed, because whoever may write next to one could point it elsewhere.
/// </summary>
internal static class RootWalk
{
    /// <summary>True for the file system of a directory that is not stored, such as the list of snapshots.</summary>
    public static bool IsMadeUp(FileTree tree) => tree.Origin?.Folder is not null;

    /// <returns>NoEntry when a name is missing, NotDirectory when it leads to something else.</returns>
    public static async ValueTask<ServedRoot> FindAsync(FileTree present, IReadOnlyList<byte[]> names, CancellationToken cancellation)
    {
        var root = new ServedRoot(FileStatus.Ok, present, present.Root, present.Root);
        for (var index = 0; index < names.Count; index++)
        {
            var found = await root.Tree.Directories.LookupAsync(root.Inode, names[index], Caller.Root, cancellation);
            if (found.Status != FileStatus.Ok) return root with { Status = found.Status };
            if (found.Attributes.Type != InodeType.Directory) return root with { Status = FileStatus.NotDirectory };

            var (tree, inode) = (FileTree.Of(found.Attributes)?.StandAlone() ?? root.Tree, found.Attributes.Inode);
            root = new ServedRoot(FileStatus.Ok, tree, inode, IsMadeUp(tree) ? root.Stored : inode);
        }

        return root;
    }
}

/// <summary>Where the path of a served directory leads. The rest counts only with the status Ok.</summary>
/// <param name="Tree">The present file system, or one of the past.</param>
/// <param name="Stored">The inode itself; for a directory that is made up, the stored directory that it is about.</param>
internal readonly record struct ServedRoot(FileStatus Status, FileTree Tree, InodeId Inode, InodeId Stored);
