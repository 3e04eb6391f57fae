using Gateway.FileSystem;
using Microsoft.Net.Http.Headers;

namespace Gateway.Api.Files;

/// <summary>Sends a file, always as an attachment: a browser must not run what users have stored.</summary>
internal static class Download
{
    public static async Task RunAsync(ApiCall call)
    {
        var (visit, path, response) = (FileVisit.Of(call).At(call["at"]), call["path"], call.Http.Response);
        var file = await visit.FindAsync(path);
        var attachment = new ContentDispositionHeaderValue("attachment") { FileNameStar = PlainText.Of(path.TrimEnd('/').Split('/')[^1]) };
        (response.ContentType, response.Headers.ContentDisposition) = ("application/octet-stream", attachment.ToString());

        using var transfer = new Transfer(call.Http);
        for (long offset = 0; offset != response.ContentLength;)
        {
            var read =
                await visit.Tree.Reader.ReadAsync(file.Node, offset, transfer.Buffer, visit.Caller, DataAccess.OwnerOverride, call.Aborted);
            ApiException.Require(read.Status, path);

            // Known only now: the first read makes an SMB client write what it has cached.
            var left = (response.ContentLength ??= (read.Attributes ?? file).Size) - offset;
            if (read.Bytes == 0 && left > 0) throw new ApiException(409, $"{path} was cut meanwhile");

            var count = (int)Math.Min(read.Bytes, left);
            await transfer.SendAsync(count);
            offset += count;
        }
    }
}
