using Gateway.FileSystem;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api.Files;

/// <summary>Sends a file, or a range of it.</summary>
internal static class Download
{
    public static async Task RunAsync(ApiCall call)
    {
        var (visit, path) = (new PatientVisit(call, FileVisit.ReadAt(call)), call["path"]);
        var file = await visit.Current.FindAsync(path);
        using var transfer = new Transfer(call.Http);

        // The size is known only after a read, which makes an SMB client write what it has cached.
        file = (await ReadAsync(0, 1)).Attributes ?? file;

        // Once the headers are sent, a download can only break off.
        if (visit.Current.Tree.IsDropped(file.Inode)) ApiException.Require(FileStatus.VersionDropped, path);
        var (offset, end) = DownloadHeaders.Write(call.Http, path.TrimEnd('/').Split('/')[^1], file);
        while (offset < end && !HttpMethods.IsHead(call.Http.Request.Method))
        {
            var count = (await ReadAsync(offset, (int)Math.Min(transfer.Buffer.Length, end - offset))).Bytes;
            if (count == 0) throw new ApiException(409, $"{path} was truncated during the download");

            await transfer.SendAsync(count);
            offset += count;
        }

        async Task<ReadResult> ReadAsync(long from, int length)
        {
            ReadResult read = default;
            ApiException.Require(await visit.RunAsync(TryAsync, call.Aborted), path);
            return read;

            async ValueTask<FileStatus> TryAsync(FileVisit now)
            {
                read = await now.Tree.Reader.ReadAsync(
                    file.Inode, from, transfer.Buffer[..length], now.Caller, DataAccess.ByMode, now.Aborted);
                return read.Status;
            }
        }
    }
}
