using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>The symbolic link by which a file was opened. As in POSIX, a rename or deletion applies to it, not to its target.</summary>
internal sealed class OpenedLink(Open target, FollowedLink followed)
{
    private FollowedLink _link = followed;

    /// <summary>An open of the link itself, once it was marked for deletion. It is closed with the open of the target.</summary>
    private Open? _marked;

    public bool IsDeletePending => _marked is { Deletion.IsPending: true };

    public async ValueTask<FileStatus> SetDeletePendingAsync(bool deletes, Action? pending, CancellationToken cancellation)
    {
        if (_marked is { } marked) return await marked.Deletion.SetPendingAsync(deletes, pending, cancellation);
        if (!deletes) return FileStatus.Ok;

        var (status, opened) = await OpenAsync(_link, pending, cancellation);
        if (opened is null) return status;

        status = await opened.Deletion.SetPendingAsync(true, pending, cancellation);
        if (status != FileStatus.Ok || Interlocked.CompareExchange(ref _marked, opened, null) is not null)
        {
            await opened.CloseAsync();
            return status;
        }

        // The target was closed meanwhile, and did not see this open.
        return target.IsClosed ? await CloseAsync() : FileStatus.Ok;
    }

    public async ValueTask<FileStatus> RenameAsync(
        InodeId toDirectory, ReadOnlyMemory<byte> name, bool replace, Action? pending, CancellationToken cancellation)
    {
        var link = _link;
        var (status, opened) = await OpenAsync(link, pending, cancellation);
        if (opened is null) return status;

        status = await opened.Names.RenameAsync(toDirectory, name, replace, posix: false, pending, cancellation);
        if (status == FileStatus.Ok) _link = link with { Directory = opened.Directory, Name = opened.Name };
        await opened.CloseAsync();
        return status;
    }

    public ValueTask<FileStatus> CloseAsync() => Interlocked.Exchange(ref _marked, null)?.CloseAsync() ?? new(FileStatus.Ok);

    private async ValueTask<(FileStatus Status, Open? Open)> OpenAsync(FollowedLink link, Action? pending, CancellationToken cancellation)
    {
        var request = new OpenRequest
        {
            Root = link.Directory,
            Path = [link.Name],
            Access = AccessMask.Delete,
            Share = ShareModes.All,
            Disposition = OpenDisposition.Open,
            Options = OpenOptions.OpenReparsePoint,
            Token = target.Token,
            Client = target.Client,
            Holder = target.Holder,
            Pending = pending,
        };
        var result = await target.Table.OpenAsync(request, cancellation);
        if (result.Open is not { } opened || opened.File == link.Inode) return (result.Status, result.Open);

        // Another inode has the name now.
        await opened.CloseAsync();
        return (FileStatus.NoEntry, null);
    }
}
