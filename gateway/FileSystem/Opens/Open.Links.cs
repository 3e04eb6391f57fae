using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

// An open that came by a symbolic link: what it does to its name it does to the link, as POSIX has it, and not to the target.
public sealed partial class Open
{
    /// <summary>Of the link, while that goes with this open.</summary>
    private Open? _leavingLink;

    /// <summary>Null when the name it came by is the file's own. Set before anybody has the open.</summary>
    internal FollowedLink? CameBy { get; set; }

    private async ValueTask<FileStatus> SetLinkDeletePendingAsync(
        FollowedLink link, bool goes, Action? pending, CancellationToken cancellation)
    {
        if (_leavingLink is { } marked) return await marked.SetDeletePendingAsync(goes, pending, cancellation);
        if (!goes) return FileStatus.Ok;

        var (status, opened) = await OpenLinkAsync(link, pending, cancellation);
        if (opened is null) return status;

        status = await opened.SetDeletePendingAsync(true, pending, cancellation);
        if (status != FileStatus.Ok || Interlocked.CompareExchange(ref _leavingLink, opened, null) is not null)
        {
            await opened.CloseAsync();
            return status;
        }

        // It ended meanwhile, and did not see the link.
        if (IsClosed) await CloseLinkAsync();
        return FileStatus.Ok;
    }

    private async ValueTask<FileStatus> RenameLinkAsync(
        FollowedLink link, InodeId toDirectory, ReadOnlyMemory<byte> name, bool replace, Action? pending,
        CancellationToken cancellation)
    {
        var (status, opened) = await OpenLinkAsync(link, pending, cancellation);
        if (opened is null) return status;

        status = await opened.RenameAsync(toDirectory, name, replace, posix: false, pending, cancellation);
        if (status == FileStatus.Ok) CameBy = link with { Directory = opened.Directory, Name = opened.Name };
        await opened.CloseAsync();
        return status;
    }

    private async ValueTask<(FileStatus Status, Open? Open)> OpenLinkAsync(
        FollowedLink link, Action? pending, CancellationToken cancellation)
    {
        var request = new OpenRequest
        {
            Root = link.Directory,
            Path = [link.Name],
            Access = AccessMask.Delete,
            Share = ShareModes.All,
            Disposition = OpenDisposition.Open,
            Options = OpenOptions.OpenReparsePoint,
            Token = Token,
            Client = Client,
            Holder = Holder,
            Pending = pending,
        };
        var result = await Content.Table.OpenAsync(request, cancellation);
        if (result.Open is not { } opened || opened.File == link.Inode) return (result.Status, result.Open);

        // Another one has its name now.
        await opened.CloseAsync();
        return (FileStatus.NoEntry, null);
    }

    private async ValueTask CloseLinkAsync()
    {
        if (Interlocked.Exchange(ref _leavingLink, null) is { } link) await link.CloseAsync();
    }
}
