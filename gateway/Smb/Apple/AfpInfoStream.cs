using System.Buffers;
using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Apple;

/// <summary>The content of the AFP_AfpInfo stream. Its format and length are fixed, regardless of writes and truncation.</summary>
internal static class AfpInfoStream
{
    /// <summary>Fills in the default content of an empty stream, and returns its length.</summary>
    public static int ReadBlank(long offset, Span<byte> destination)
    {
        if (offset >= AfpMetadata.Bytes) return 0;

        Span<byte> blank = stackalloc byte[AfpMetadata.Bytes];
        AfpMetadata.WriteBlank(blank);
        var rest = blank[(int)offset..];
        if (rest.Length > destination.Length) rest = rest[..destination.Length];
        rest.CopyTo(destination);
        return rest.Length;
    }

    /// <summary>
    /// Rejects a write that lacks the signature, or that neither starts at offset 0 nor is complete. A write that ends before FinderInfo
    /// changes nothing. Bytes beyond the structure are ignored.
    /// </summary>
    public static async ValueTask<NtStatus> WriteAsync(
        Open file, long offset, ReadOnlyMemory<byte> data, WriteStability stability)
    {
        if (!AfpMetadata.IsSigned(data.Span) || (offset != 0 && data.Length < AfpMetadata.Bytes)) return NtStatus.InvalidParameter;
        if (data.Length <= AfpMetadata.FinderInfoOffset) return NtStatus.Success;

        var content = new byte[AfpMetadata.Bytes];
        if (data.Length < content.Length)
        {
            var read = await file.Data.ReadAsync(0, content);
            if (read.Status != FileStatus.Ok) return read.Status.ToNtStatus();
            if (read.Bytes < content.Length) AfpMetadata.WriteBlank(content);
        }

        data.Span[..Math.Min(data.Length, content.Length)].CopyTo(content);
        return (await file.Data.WriteAsync(0, new ReadOnlySequence<byte>(content), stability)).Status.ToNtStatus();
    }

    /// <summary>The stream cannot grow beyond its structure, and is never truncated.</summary>
    public static NtStatus SetSize(long size) =>
        size > AfpMetadata.Bytes ? NtStatus.AllottedSpaceExceeded : NtStatus.Success;
}
