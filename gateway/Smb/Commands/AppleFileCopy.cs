using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>
/// The whole-file copy that macOS requests with an FSCTL_SRV_COPYCHUNK without chunks, once AAPL has negotiated OSX_COPYFILE. It copies the
/// content and all streams. The streams are opened normally, so share modes and lease breaks apply.
/// </summary>
internal sealed class AppleFileCopy(Open source, Open target)
{
    /// <summary>Truncates the target first, so that it ends up no longer than the source.</summary>
    private static readonly AttributeChanges Empty = new() { Size = 0 };

    /// <summary>Called before the copy waits for a lease or oplock break on a stream.</summary>
    public Action? Pending { get; init; }

    /// <summary>Returns the length of the main content.</summary>
    public async ValueTask<(NtStatus Status, long Bytes)> RunAsync(CancellationToken cancellation)
    {
        var (status, bytes) = await CopyAsync(source, target, cancellation);
        if (status == NtStatus.Success) status = await CopyStreamsAsync(cancellation);
        return (status, bytes);
    }

    private async ValueTask<NtStatus> CopyStreamsAsync(CancellationToken cancellation)
    {
        var listed = await source.Tree.Streams.ListAsync(source.File, cancellation);
        if (listed.Status != FileStatus.Ok) return listed.Status.ToNtStatus();

        foreach (var stream in listed.Streams)
        {
            var status = await CopyStreamAsync(stream.Name, cancellation);
            if (status != NtStatus.Success) return status;
        }

        return NtStatus.Success;
    }

    private async ValueTask<NtStatus> CopyStreamAsync(ReadOnlyMemory<byte> name, CancellationToken cancellation)
    {
        var read = await source.Streams.OpenAsync(
            name, AccessMask.ReadData, OpenDisposition.Open, Pending, cancellation);

        // The stream was removed after it was listed.
        if (read.Status == FileStatus.NoEntry) return NtStatus.Success;
        if (read.Open is not { } from) return read.Status.ToNtStatus();
        try
        {
            // For macOS a stream without content does not exist, so none is created.
            var isEmpty = read.Attributes.Size == 0;
            var written = await target.Streams.OpenAsync(
                name, AccessMask.WriteData, isEmpty ? OpenDisposition.Open : OpenDisposition.OpenIf, Pending, cancellation);
            if (isEmpty && written.Status == FileStatus.NoEntry) return NtStatus.Success;
            if (written.Open is not { } to) return written.Status.ToNtStatus();
            try
            {
                return (await CopyAsync(from, to, cancellation)).Status;
            }
            finally
            {
                await to.CloseAsync();
            }
        }
        finally
        {
            await from.CloseAsync();
        }
    }

    private static async ValueTask<(NtStatus Status, long Bytes)> CopyAsync(
        Open from, Open to, CancellationToken cancellation)
    {
        var described = await from.Attributes.GetAsync(cancellation);
        if (described.Status != FileStatus.Ok) return (described.Status.ToNtStatus(), 0);

        var size = described.Attributes.Size;
        if (!from.Data.MayRead(0, size) || !to.Data.MayWrite(0, long.MaxValue)) return (NtStatus.FileLockConflict, 0);

        var copy = new ServerCopy(from, to);
        var status = (await to.Attributes.SetAsync(Empty, cancellation)).ToNtStatus();
        if (status == NtStatus.Success && size > 0) status = await copy.CopyAsync(0, 0, size);
        if (status == NtStatus.Success) status = await copy.FlushAsync();
        return (status, size);
    }
}
