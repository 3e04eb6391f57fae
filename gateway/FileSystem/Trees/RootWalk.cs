
namespace Gateway.FileSystem.Trees;

/// <summary>
/// Finds a directory that is served by its path, with the rights of root. The path may lead into history. Symbolic links are not followed,
/// because any user with write access to the directory of a link could redirect it.
/// </summary>
internal static class RootWalk
{
    /// <summary>True for the file system of a virtual directory, such as the list of snapshots.</summary>
    public static bool IsVirtual(FileTree tree) => tree.Origin?.Folder is not null;

    /// <returns>NoEntry when a name is missing, NotDirectory when it is not a directory.</returns>
    public static async ValueTask<ServedRoot> FindAsync(FileTree present, IReadOnlyList<byte[]> names, CancellationToken cancellation)
    {
        var root = new ServedRoot(FileStatus.Ok, present, present.Root, present.Root);
        for (var index = 0; index < names.Count; index++)
        {
            var found = await root.Tree.Directories.LookupAsync(root.Inode, names[index], Caller.Root, cancellation);
            if (found.Status != FileStatus.Ok) return root with { Status = found.Status };
            if (found.Attributes.Type != InodeType.Directory) return root with { Status = FileStatus.NotDirectory };

            var (tree, inode) = (FileTree.Of(found.Attributes)?.StandAlone() ?? root.Tree, found.Attributes.Inode);
            root = new ServedRoot(FileStatus.Ok, tree, inode, IsVirtual(tree) ? root.Stored : inode);
        }

        return root;
    }
}

/// <summary>The directory at a served path. The other fields are valid only with the status Ok.</summary>
/// <param name="Tree">The live tree, or a historical one.</param>
/// <param name="Stored">The inode itself; for a virtual directory, the real directory that it belongs to.</param>
internal readonly record struct ServedRoot(FileStatus Status, FileTree Tree, InodeId Inode, InodeId Stored);
