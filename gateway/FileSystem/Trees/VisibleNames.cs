using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Trees;

/// <summary>Finds out how much of a path a user could learn by listing directories.</summary>
internal static class VisibleNames
{
    /// <summary>
    /// How many names from the root the caller may know: those in directories that it may list, and those of its own files. The first
    /// name that is missing counts too if its directory may be listed.
    /// </summary>
    public static int Count(FileTree tree, IReadOnlyList<ReadOnlyMemory<byte>> names, in Caller caller)
    {
        var (paths, token) = (tree.Paths, SecurityToken.Of(caller, tree.Sids));
        using var rows = paths.Store.OpenSnapshot();
        var directory = tree.Root.Number;
        if (!InodeRows.TryGet(rows, directory, out var inode)) return 0;

        for (var i = 0; i < names.Count; i++)
        {
            if (!inode.IsDirectory) return i;

            var mayList = paths.Volume.Access.Allows(rows, directory, inode, caller, Permissions.Read);
            if (paths.Enter(rows, directory, inode, token) != FileStatus.Ok
                || paths.Find(rows, directory, names[i], NameMatch.Exact, out directory, out _) != FileStatus.Ok
                || !InodeRows.TryGet(rows, directory, out inode))
            {
                return mayList ? i + 1 : i;
            }

            if (!mayList && (inode.Uid != caller.Uid || caller.Uid == Caller.Nobody)) return i;
        }

        return names.Count;
    }
}
