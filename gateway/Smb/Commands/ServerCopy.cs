using System.Buffers;
using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Network.Sockets;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;

namespace Gateway.Smb.Commands;

/// <summary>Copies chunks from one open to another. If both are current files of one volume, no data is moved.</summary>
internal sealed class ServerCopy(Open source, Open target)
{
    private const int MovedBytesMax = 1 << 20;

    /// <summary>Copies one chunk, all or nothing.</summary>
    public async ValueTask<NtStatus> RunAsync(CopyChunk chunk)
    {
        var attributes = await source.Attributes.GetAsync();
        if (attributes.Status != FileStatus.Ok) return attributes.Status.ToNtStatus();

        // The status that Windows returns for a chunk that extends beyond the end of the source.
        if ((long)chunk.SourceOffset + chunk.Length > attributes.Attributes.Size) return NtStatus.InvalidViewSize;

        return await CopyAsync((long)chunk.SourceOffset, (long)chunk.TargetOffset, chunk.Length);
    }

    /// <summary>Copies a range of the source. All or nothing, unless it is longer than a chunk and its bytes must be moved.</summary>
    public async ValueTask<NtStatus> CopyAsync(long from, long to, long length)
    {
        if (!source.Data.MayRead(from, length) || !target.Data.MayWrite(to, length)) return NtStatus.FileLockConflict;

        if (source.Tree == target.Tree && source.Inode != target.Inode && length >= FileSystemLimits.CloneBytesMin)
            return (await target.Data.CloneRangeAsync(source, from, to, length)).ToNtStatus();

        var status = NtStatus.Success;
        for (long done = 0; done < length && status == NtStatus.Success; done += MovedBytesMax)
            status = await MoveAsync(from + done, to + done, (int)Math.Min(length - done, MovedBytesMax));
        return status;
    }

    /// <summary>Makes the copied data durable.</summary>
    public async ValueTask<NtStatus> FlushAsync() => (await target.Data.FlushAsync()).ToNtStatus();

    /// <summary>Reads the whole range before writing it, because source and target may overlap within one file.</summary>
    private async ValueTask<NtStatus> MoveAsync(long from, long to, int length)
    {
        var buffer = TransferBuffers.Shared.Rent(length);
        try
        {
            var read = await source.Data.ReadAsync(from, buffer.AsMemory(0, length));
            if (read.Status != FileStatus.Ok) return read.Status.ToNtStatus();
            if (read.Bytes < length) return NtStatus.InvalidViewSize;

            var bytes = new ReadOnlySequence<byte>(buffer, 0, length);
            return (await target.Data.WriteAsync(to, bytes, WriteStability.Unstable)).Status.ToNtStatus();
        }
        finally
        {
            TransferBuffers.Shared.Return(buffer);
        }
    }
}
