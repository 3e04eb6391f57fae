using Gateway.Administration.Api.Files;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api.Transport;

/// <summary>Streams a request to another gateway, and its response back, without buffering either.</summary>
internal static class Forwarding
{
    private static readonly string[] RequestHeaders = ["Range", "If-Range", Route.JobTagHeader];

    /// <summary>In addition to the content headers.</summary>
    private static readonly string[] ResponseHeaders = ["Accept-Ranges", "ETag", "Retry-After"];

    public static async Task RunAsync(HttpClient client, HttpRequestMessage request, HttpContext http, CancellationToken cancellation)
    {
        foreach (var name in RequestHeaders.Where(http.Request.Headers.ContainsKey))
            request.Headers.TryAddWithoutValidation(name, http.Request.Headers[name].ToString());
        if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method))
        {
            request.Content = new StreamContent(http.Request.Body) { Headers = { ContentLength = http.Request.ContentLength } };
            if (http.Request.HasJsonContentType()) request.Content.Headers.ContentType = new("application/json");
            else request.Headers.ExpectContinue = http.Request.ContentLength > 0;
        }

        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        http.Response.StatusCode = (int)response.StatusCode;
        if (http.Response.StatusCode == StatusCodes.Status204NoContent) return;

        var passed = response.Headers.NonValidated.Where(header => ResponseHeaders.Contains(header.Key, StringComparer.OrdinalIgnoreCase));
        foreach (var (name, values) in passed.Concat(response.Content.Headers.NonValidated))
            http.Response.Headers[name] = values.ToString();
        await using var answer = await response.Content.ReadAsStreamAsync(cancellation);
        using var transfer = new Transfer(http);
        while (await answer.ReadAsync(transfer.Buffer, cancellation) is > 0 and var count) await transfer.SendAsync(count);
    }
}
