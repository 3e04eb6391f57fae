using Gateway.FileSystem;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Trees;

namespace Gateway.Smb.Apple;

/// <summary>
/// The two streams that macOS keeps beside a file's content. A client creates them before it knows whether it has anything to write. While
/// empty, they are hidden from clients that list or open streams, and are deleted when their last open closes. Any other stream is deleted
/// in the same way when a client that negotiated AAPL has truncated it to zero.
/// </summary>
internal static class AppleStreams
{
    public static readonly byte[] AfpInfoName = [.. "AFP_AfpInfo"u8];
    public static readonly byte[] ResourceName = [.. "AFP_Resource"u8];

    public static bool IsAfpInfo(Share share, Open file) =>
        file.IsStream && share.IsApple && CaseFolding.AreEqual(file.StreamName.Span, AfpInfoName);

    /// <summary>Call after a stream is opened or created.</summary>
    public static void Opened(Share share, Open file)
    {
        if (file.IsStream && share.IsApple && IsOfApple(file.StreamName.Span))
            file.Deletion.KeepStreamIf(last => IsKeptAsync(share, last));
    }

    /// <summary>Call after a client that negotiated AAPL truncates a stream to zero. For that client the stream no longer exists.</summary>
    public static void Emptied(Open file)
    {
        if (!file.Deletion.MayRemoveStream) file.Deletion.KeepStreamIf(static async last => await SizeOfAsync(last) != 0);
    }

    /// <summary>The size that clients are shown for an open stream.</summary>
    public static long ShownSize(Share share, Open file, long size) =>
        size == 0 && IsAfpInfo(share, file) ? AfpMetadata.Bytes : size;

    /// <summary>False for a macOS stream that is empty or invalid.</summary>
    public static ValueTask<bool> IsShownAsync(
        Share share, FileReader reader, InodeId stream, ReadOnlyMemory<byte> name, long size, Caller caller)
    {
        if (!share.IsApple) return new(true);
        if (CaseFolding.AreEqual(name.Span, ResourceName)) return new(size > 0);
        if (!CaseFolding.AreEqual(name.Span, AfpInfoName)) return new(true);
        return size == AfpMetadata.Bytes ? HasContentAsync(reader, stream, caller) : new(false);
    }

    private static bool IsOfApple(ReadOnlySpan<byte> name) =>
        CaseFolding.AreEqual(name, ResourceName) || CaseFolding.AreEqual(name, AfpInfoName);

    private static async ValueTask<bool> IsKeptAsync(Share share, Open last) =>
        await SizeOfAsync(last) is not { } size
        || await IsShownAsync(share, last.Tree.Reader, last.Inode, last.StreamName, size, last.Caller);

    /// <summary>Null when the size is not available now. Then nothing is removed.</summary>
    private static async ValueTask<long?> SizeOfAsync(Open file)
    {
        var described = await file.Attributes.GetAsync();
        return described.Status == FileStatus.Ok ? described.Attributes.Size : null;
    }

    private static async ValueTask<bool> HasContentAsync(FileReader reader, InodeId stream, Caller caller)
    {
        var content = new byte[AfpMetadata.Bytes];
        var read = await reader.ReadAsync(stream, 0, content, caller, DataAccess.CheckedAtOpen);

        // A stream that cannot be read now is shown. A client that opens it gets the reason.
        return read.Status != FileStatus.Ok || AfpMetadata.HasContent(content.AsSpan(0, read.Bytes));
    }
}
