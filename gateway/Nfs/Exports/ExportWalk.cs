using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Store;

namespace Gateway.Nfs.Exports;

/// <summary>
/// Finds the directory that a client mounts. The search has the rights of root, because every request that
/// uses the handle is checked again. But MOUNT has no ticket, so below an export that needs one it has the rights of everyone: a user
/// could otherwise mount past a directory that keeps them out.
/// </summary>
internal static class ExportWalk
{
    /// <summary>How many names are walked at most, including those in targets of links.</summary>
    public const int NamesMax = 1024;

    /// <summary>
    /// Follows names from the exported directory. A client cannot follow the symbolic links in the path that it mounts, so they are
    /// followed here, as long as they stay inside the export, or inside the snapshot that the path has entered. A target that begins with
    /// "/" is a path as clients mount it.
    /// </summary>
    /// <param name="export">Where the path starts.</param>
    /// <param name="names">The path; without "..", which only targets of links may have.</param>
    /// <returns>AccessDenied for links that lead out of the export or never end.</returns>
    public static async ValueTask<(FileStatus Status, FileTree Tree, InodeId Inode)> FindAsync(Export export, IReadOnlyList<byte[]> names)
    {
        var (status, tree, start, _) = await RootWalk.FindAsync(export.Tree, export.DirectoryNames, CancellationToken.None);
        if (status != FileStatus.Ok) return (status, tree, default);

        // A walk through links stays in one file system, so the path is cut at each name that leads into another.
        var first = 0;
        var caller = export.Protection.NeedsTicket ? new Caller(Caller.Nobody, Caller.Nobody) : Caller.Root;
        for (var index = 0; index < names.Count; index++)
        {
            if (!RootWalk.IsVirtual(tree) && !FolderNames.IsSnapshots(names[index])) continue;

            (status, var directory) = await WalkAsync(index);
            if (status != FileStatus.Ok) return (status, tree, default);

            var found = await tree.Directories.LookupAsync(directory, names[index], caller);
            if (found.Status != FileStatus.Ok) return (found.Status, tree, default);
            if (found.Attributes.Into is FileTree into) (tree, start, first) = (into.StandAlone(), found.Attributes.Inode, index + 1);
        }

        (status, var inode) = await WalkAsync(names.Count);
        return (status, tree, inode);

        async ValueTask<(FileStatus Status, InodeId Inode)> WalkAsync(int end)
        {
            var rules = new LinkRules { NamesMax = NamesMax, RootPath = [.. export.PathNames, .. names.Take(first)] };
            if (!caller.IsRoot) rules = rules with { Token = new(caller, export.Tree.Sids) };
            var path = names.Take(first..end).Select(name => (ReadOnlyMemory<byte>)name).ToArray();
            var walk = (await LinkWalk.RunAsync(tree.Paths, start, path, last: true, rules, CancellationToken.None)).Walk;
            if (walk.Status != FileStatus.Ok) return (walk.Status, default);

            // The search would take the client past the permissions of /claims.
            if (!RootWalk.IsVirtual(tree) && EntersClaims(tree.Store, export.Tree.Claims.Table.Top, start, walk.Attributes.Inode))
                return (FileStatus.AccessDenied, default);

            return (walk.Attributes.Type == InodeType.Directory ? FileStatus.Ok : FileStatus.NotDirectory, walk.Attributes.Inode);
        }
    }

    /// <summary>True if the way from one directory down to another one enters <c>/claims</c>.</summary>
    /// <param name="store">The volume, now or at an earlier time.</param>
    /// <param name="top">See <see cref="ClaimRows.Top"/>.</param>
    private static bool EntersClaims(IVolumeStore store, ulong top, InodeId from, InodeId to)
    {
        using var rows = store.OpenSnapshot();
        return Ancestors.Of(rows, to.Number).TakeWhile(one => one.Number != from.Number).Any(one => one.Number == top);
    }
}
