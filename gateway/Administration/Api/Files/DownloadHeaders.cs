using Gateway.FileSystem;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Gateway.Administration.Api.Files;

/// <summary>The headers of a download: its name (RFC 6266), its version, and its range (RFC 9110 §14).</summary>
internal static class DownloadHeaders
{
    /// <summary>Always an attachment: a browser must not run what users have stored.</summary>
    /// <returns>The bytes to send.</returns>
    /// <exception cref="ApiException">The range begins after the end of the file.</exception>
    public static (long Start, long End) Write(HttpContext http, string name, in InodeAttributes file)
    {
        var response = http.Response;
        var version = $"\"{file.Inode.Number:x}-{file.ChangeTime.Nanoseconds:x}-{file.Size:x}\"";
        var range = FindRange(http.Request, version, file.Size);
        var (start, end) = range ?? (0, file.Size);
        if (range is not null)
        {
            response.Headers.ContentRange = start < end ? $"bytes {start}-{end - 1}/{file.Size}" : $"bytes */{file.Size}";
            if (start >= end) throw new ApiException(416, $"the range is outside the file, which has {file.Size} bytes");

            response.StatusCode = StatusCodes.Status206PartialContent;
        }

        (response.ContentType, response.ContentLength) = ("application/octet-stream", end - start);
        (response.Headers.AcceptRanges, response.Headers.ETag) = ("bytes", version);
        WriteAttachment(response, name);
        return (start, end);
    }

    public static void WriteAttachment(HttpResponse response, string name) =>
        response.Headers.ContentDisposition = DispositionOf(PlainText.Of(name));

    // Null for the whole file, which a server may always send. It does so for several ranges, and if the client has another version.
    private static (long Start, long End)? FindRange(HttpRequest request, string version, long size)
    {
        if (!HttpMethods.IsGet(request.Method) || (request.Headers.IfRange.Count > 0 && request.Headers.IfRange != version)) return null;
        if (request.GetTypedHeaders().Range is not { Ranges.Count: 1 } header
            || !header.Unit.Equals("bytes", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        var range = header.Ranges.First();
        return range.From is { } from
            ? (from, Math.Min(range.To ?? long.MaxValue, size - 1) + 1)
            : (Math.Max(0, size - range.To.GetValueOrDefault()), size);
    }

    // Some clients, curl among them, know only the plain parameter.
    private static string DispositionOf(string name)
    {
        var plain = string.Concat(name.Select(letter => letter is > '~' or '"' or '\\' or '%' ? '_' : letter));
        return new ContentDispositionHeaderValue("attachment") { FileName = $"\"{plain}\"", FileNameStar = name }.ToString();
    }
}
