using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;

namespace Gateway.Nfs.Exports;

/// <summary>Looks up a name without leaving the export.</summary>
internal static class ExportLookup
{
    public static ValueTask<LookupResult> LookupAsync(
        this Admission at, InodeId directory, ReadOnlySpan<byte> name, CancellationToken cancellation)
    {
        var found = at.Tree.Directories.LookupAsync(directory, name, at.Caller, cancellation);
        return at.IsConfined ? RestrictAsync(at, directory, found, FileName.IsDotDot(name), cancellation) : found;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<LookupResult> RestrictAsync(
        Admission at, InodeId directory, ValueTask<LookupResult> lookup, bool mayLeave, CancellationToken cancellation)
    {
        var found = await lookup;
        if (mayLeave && found.Status == FileStatus.Ok) found = await ConfineAsync(at, directory, found, cancellation);

        // A claim has no .snapshots: history is that of the whole volume.
        return found.Attributes.Into is not null && at.Export!.IsClaim ? found with { Status = FileStatus.NoEntry } : found;
    }

    /// <summary>
    /// Keeps ".." inside the export. A directory is its own parent if it is the exported one, if it has been moved out of that, or if it
    /// was elsewhere at the point in time that is being viewed.
    /// </summary>
    /// <param name="at">Of an export that is not the whole volume.</param>
    /// <param name="found">The successful lookup of ".." in the directory.</param>
    private static async ValueTask<LookupResult> ConfineAsync(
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
