using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>Operations on named streams through an open.</summary>
public readonly struct OpenStreams(Open open)
{
    /// <summary>
    /// Opens a stream of the same file for the same holder. It gets the requested rights without a further check, shares everything
    /// and caches nothing. NoEntry also when the name of this open leads to another file by now.
    /// </summary>
    /// <param name="pending">Called once, before the request waits for breaks.</param>
    public async ValueTask<OpenResult> OpenAsync(
        ReadOnlyMemory<byte> name, AccessMask access, OpenDisposition disposition, Action? pending = null,
        CancellationToken cancellation = default)
    {
        var place = open.OpenedName.Place;
        var request = new OpenRequest
        {
            Root = place.Directory,
            Path = place.Name.Length == 0 ? [] : [place.Name],
            Stream = name,
            Access = access,
            Maximal = access,
            Share = ShareModes.All,
            Disposition = disposition,
            Token = open.Token,
            Client = open.Client,
            Holder = open.Holder,
            Pending = pending,
        };
        var result = await open.Table.OpenAsync(request, cancellation);
        result.Open?.Times.KeepAs(open.Times);
        if (result.Open is not { } opened || opened.File == open.File) return result;

        await opened.CloseAsync();
        return new OpenResult(FileStatus.NoEntry);
    }

    /// <summary>Renames the open stream. Waits as <see cref="OpenDeletion.SetPendingAsync"/> does.</summary>
    public async ValueTask<FileStatus> RenameAsync(
        ReadOnlyMemory<byte> name, bool replace, Action? pending = null, CancellationToken cancellation = default)
    {
        if (!open.IsStream) return FileStatus.InvalidArgument;

        var status = await open.Table.YieldHandlesAsync(open, pending, cancellation);
        if (status != FileStatus.Ok) return status;

        var result = await open.Tree.Streams.RenameAsync(open.File, open.StreamName, name, replace, open.Caller, cancellation);
        if (result.Status == FileStatus.Ok) open.StreamName = name;
        return result.Status;
    }
}
