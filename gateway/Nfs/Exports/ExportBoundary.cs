using Gateway.FileSystem;
using Gateway.FileSystem.Trees;

namespace Gateway.Nfs.Exports;

/// <summary>Finds where an export ends.</summary>
internal static class ExportBoundary
{
    /// <summary>
    /// Keeps ".." inside the export. A directory is its own parent if it is the exported one, if it has been moved out of that, or if it
    /// was elsewhere at the point in time that is being viewed.
    /// </summary>
    /// <param name="at">Of an export that is not the whole volume.</param>
    /// <param name="found">The successful lookup of ".." in the directory.</param>
    public static async ValueTask<LookupResult> ConfineAsync(
        Admission at, InodeId directory, LookupResult found, CancellationToken cancellation)
    {
        var root = await RootWalk.FindAsync(at.Export!.Tree, at.Export.DirectoryNames, cancellation);
        if (root.Status == FileStatus.Unavailable) return found with { Status = root.Status };

        var isInside = root.Status == FileStatus.Ok
            && !at.HandleOf(directory).Equals(at.Export.HandleOf(root.Tree, root.Inode))
            && Contains(root, FileTree.Of(found.Attributes) ?? at.Tree, found.Attributes.Inode);
        return isInside ? found : found with { Attributes = found.Directory!.Value };
    }

    // A synthetic parent refers to the same directory as its child, which the client already has.
    private static bool Contains(in ServedRoot root, FileTree tree, InodeId parent) =>
        RootWalk.IsVirtual(tree) || ((tree.IsHistorical || !root.Tree.IsHistorical) && tree.Opens.Names.IsWithin(parent, root.Stored));
}
