using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Gateway.Administration.Api;

/// <summary>Serves the console from the resources of the program.</summary>
internal static class ConsoleFiles
{
    private static readonly EntityTagHeaderValue Version = new($"\"{typeof(ConsoleFiles).Module.ModuleVersionId}\"");

    /// <param name="others">The consoles of the other gateways. A page may connect to them, and to nothing else.</param>
    public static Task SendAsync(HttpContext http, IEnumerable<string?> others)
    {
        var name = http.Request.Path == "/" ? "/index.html" : http.Request.Path.Value ?? "";
        var content = typeof(ConsoleFiles).Assembly.GetManifestResourceStream("console" + name) ?? throw ApiException.Missing("page", name);
        http.Response.Headers.CacheControl = "no-cache";
        http.Response.Headers.ContentSecurityPolicy =
            $"default-src 'self'; connect-src 'self' {string.Join(' ', others)}; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        var type = Path.GetExtension(name) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            ".woff2" => "font/woff2",
            _ => "text/plain; charset=utf-8",
        };
        return Results.Stream(content, type, entityTag: Version).ExecuteAsync(http);
    }
}
