using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>FSCTLs for server-side copy: by chunks between any two opens of a session, and by cloning.</summary>
internal static class IoctlCopies
{
    // The limits of Windows, on which clients rely (MS-SMB2 3.3.3).
    private const int ChunksMax = 256;
    private const int ChunkBytesMax = 1 << 20;
    private const int CopyBytesMax = 16 << 20;

    /// <summary>Execute access implies read access. As on Windows, this does not apply to the target.</summary>
    private const AccessMask Reading = AccessMask.ReadData | AccessMask.Execute;

    private const AccessMask Writing = AccessMask.WriteData | AccessMask.AppendData;

    public static IoctlHandler? Find(FileControlCode code) => code switch
    {
        FileControlCode.RequestResumeKey => static (call, _) => new(RequestResumeKey(call)),
        FileControlCode.CopyChunk or FileControlCode.CopyChunkWrite => CopyAsync,
        FileControlCode.DuplicateExtentsToFile or FileControlCode.DuplicateExtentsToFileEx => IoctlClones.DuplicateAsync,
        _ => null,
    };

    /// <summary>MS-SMB2 3.3.5.15.5: the key is the id of the open, which cannot be guessed either.</summary>
    private static NtStatus RequestResumeKey(IoctlCall call)
    {
        if (call.OutputMax < ResumeKeyResponse.Bytes) return NtStatus.InvalidParameter;

        Span<byte> key = stackalloc byte[CopyChunkRequest.KeyBytes];
        key.Clear();
        call.Open!.Id.Write(key);
        ResumeKeyResponse.Write(call.Reserve(ResumeKeyResponse.Bytes), key);
        return NtStatus.Success;
    }

    /// <summary>MS-SMB2 3.3.5.15.6.</summary>
    private static ValueTask<NtStatus> CopyAsync(IoctlCall call, Open target)
    {
        if (call.OutputMax < CopyChunkResponse.Bytes || !CopyChunkRequest.TryParse(call.Input.Span, out var asked))
            return new(NtStatus.InvalidParameter);
        if (!TryGetSource(call, FileId.Read(asked.SourceKey), out var opened)) return new(NtStatus.ObjectNameNotFound);

        if (opened.File is not { } source || !MayCopy(call.Code, source, target)) return new(NtStatus.AccessDenied);

        if (asked.Count == 0 && call.Request.Session.IsApple) return CopyFileAsync(call, source, target);

        var chunks = asked.Count <= ChunksMax ? asked.ToArray() : null;
        if (chunks is null || !AreAllowed(chunks))
            return new(Answer(call, NtStatus.InvalidParameter, new CopyChunkResponse(ChunksMax, ChunkBytesMax, CopyBytesMax)));

        return CopyAsync(call, new ServerCopy(source, target), chunks);
    }

    private static async ValueTask<NtStatus> CopyAsync(IoctlCall call, ServerCopy copy, CopyChunk[] chunks)
    {
        var (written, bytes) = (0u, 0u);
        var status = NtStatus.Success;
        foreach (var chunk in chunks)
        {
            status = await copy.RunAsync(chunk);
            if (status != NtStatus.Success) break;
            written++;
            bytes += chunk.Length;
        }

        // As with WRITE, the response is sent when the data is durable.
        if (bytes > 0)
        {
            var flushed = await copy.FlushAsync();
            if (status == NtStatus.Success) status = flushed;
        }

        return Answer(call, status, new CopyChunkResponse(written, 0, bytes));
    }

    /// <summary>
    /// macOS requests a copy of a whole file with its streams this way. For other clients, a request without chunks copies nothing.
    /// </summary>
    private static async ValueTask<NtStatus> CopyFileAsync(IoctlCall call, Open source, Open target)
    {
        var isSame = source.Tree == target.Tree && source.File == target.File;
        if (source.IsStream || target.IsStream || isSame || source.Tree.VolumeId != target.Tree.VolumeId)
            return NtStatus.InvalidParameter;

        var wait = new BreakWait(call.Request);
        var copy = new AppleFileCopy(source, target) { Pending = wait.Begin };
        var (status, bytes) = await copy.RunAsync(call.Request.Aborted);
        if (status == NtStatus.Cancelled) return wait.StatusOf(FileStatus.Cancelled);
        return status == NtStatus.Success
            ? Answer(call, status, new CopyChunkResponse(0, 0, (uint)Math.Min(bytes, uint.MaxValue)))
            : status;
    }

    internal static bool TryGetSource(IoctlCall call, FileId id, out SmbOpen source) =>
        call.Request.Server.Opens.TryGet(id, call.Request.Session, null, out source!);

    private static bool MayCopy(FileControlCode code, Open source, Open target) =>
        !source.IsDirectory
        && !target.IsDirectory
        && (source.Access & Reading) != 0
        && (target.Access & Writing) != 0
        && (code == FileControlCode.CopyChunkWrite || (target.Access & AccessMask.ReadData) != 0);

    private static bool AreAllowed(CopyChunk[] chunks)
    {
        var total = 0L;
        foreach (var chunk in chunks)
        {
            if (chunk.Length is 0 or > ChunkBytesMax) return false;
            if (!TransferChecks.IsRange(chunk.SourceOffset, chunk.Length)) return false;
            if (!TransferChecks.IsRange(chunk.TargetOffset, chunk.Length)) return false;
            total += chunk.Length;
        }

        return total <= CopyBytesMax;
    }

    /// <summary>The response reports the progress even after a failure (MS-SMB2 2.2.32.1).</summary>
    private static NtStatus Answer(IoctlCall call, NtStatus status, CopyChunkResponse response)
    {
        response.Write(call.Reserve(CopyChunkResponse.Bytes));
        call.Request.KeepsBody = true;
        return status;
    }
}
