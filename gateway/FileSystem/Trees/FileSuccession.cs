using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Trees;

/// <summary>Prepares a new file to be renamed over an old one, so that only the content seems to change.</summary>
internal readonly struct FileSuccession(FileTree tree, Caller caller)
{
    /// <summary>
    /// Ok if the caller may write the file and replace its name. SharingViolation while an SMB client has it open and forbids that.
    /// </summary>
    public async ValueTask<FileStatus> CheckAsync(InodeId directory, InodeId old, CancellationToken cancellation)
    {
        var status = CheckRights(directory, old);
        if (status != FileStatus.Ok) return status;

        // Clients cache handles that no program uses any longer.
        await tree.Opens.YieldAsync(old, CachingUse.Unname, cancellation);
        return tree.Opens.MayBeReplaced(old) ? FileStatus.Ok : FileStatus.SharingViolation;
    }

    /// <summary>Copies owner, permissions, attributes and streams. May be repeated after Unavailable.</summary>
    public async ValueTask<FileStatus> InheritAsync(InodeId old, InodeId successor, CancellationToken cancellation)
    {
        // The permissions come first: they protect the streams.
        var inherited = await tree.Mutations.RunAsync(new InheritMutation(tree.Mutations.Volume, caller, old, successor), cancellation);
        if (inherited.Status != FileStatus.Ok) return inherited.Status;

        var (status, streams) = await tree.Streams.ListAsync(old, cancellation);
        for (var i = 0; i < streams.Count && status == FileStatus.Ok; i++) status = await CopyAsync(streams[i], successor, cancellation);
        return status;
    }

    private async ValueTask<FileStatus> CopyAsync(StreamEntry stream, InodeId successor, CancellationToken cancellation)
    {
        var made = await tree.Streams.MakeAsync(successor, stream.Name, Caller.Root, cancellation);
        return made.Status is FileStatus.Ok or FileStatus.Exists
            ? await tree.Ranges.CloneAsync(
                stream.Inode, 0, made.Attributes.Inode, 0, stream.Size, Caller.Root, DataAccess.CheckedAtOpen, cancellation)
            : made.Status;
    }

    private FileStatus CheckRights(InodeId directory, InodeId old)
    {
        var access = tree.Mutations.Volume.Access;
        using var rows = tree.Paths.Store.OpenSnapshot();
        if (!InodeRows.TryGet(rows, directory, out var above) || !InodeRows.TryGet(rows, old, out var file)) return FileStatus.Stale;
        if (!access.Allows(rows, directory.Number, above, caller, Permissions.Write | Permissions.Execute)
            || !access.AllowsData(rows, old.Number, file, caller, Permissions.Write, DataAccess.ByMode))
        {
            return FileStatus.AccessDenied;
        }

        return access.AllowsRemoval(rows, directory.Number, above, old.Number, file, caller) ? FileStatus.Ok : FileStatus.NotPermitted;
    }
}
