using Gateway.Administration.Api.Access;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Net.Http.Headers;

namespace Gateway.Administration.Api;

/// <summary>Takes a request through its steps: routing, authentication, limits, role, forwarding, audit.</summary>
internal sealed class ApiServer(ApiParts api, ILogger logger)
{
    private static readonly EntityTagHeaderValue ConsoleVersion = new($"\"{typeof(ApiServer).Module.ModuleVersionId}\"");

    public async Task HandleAsync(HttpContext http)
    {
        var headers = http.Response.Headers;
        (headers.XContentTypeOptions, headers["Referrer-Policy"], headers.CacheControl) = ("nosniff", "no-referrer", "no-store");
        headers.ContentSecurityPolicy = "default-src 'none'; frame-ancestors 'none'; sandbox allow-downloads";
        try
        {
            if (http.Request.Path.StartsWithSegments("/api")) await AnswerAsync(http);
            else await SendConsoleAsync(http, api.Gateway.Gateways.Others.Select(other => other.Record.Console));
        }
        catch (Exception error)
        {
            var problem = http.RequestAborted.IsCancellationRequested ? null : Problems.Explain(error, http, logger);
            if (problem is null || http.Response.HasStarted) http.Abort();
            else await Problems.WriteAsync(http, problem);
        }
    }

    // The console switches to another gateway when its own fails. Other sites gain nothing: they have no token, and there are no cookies.
    private static void AllowOtherOrigins(IHeaderDictionary headers, Route route)
    {
        (headers.AccessControlAllowOrigin, headers.AccessControlAllowMethods) = ("*", route.Method);
        (headers.AccessControlAllowHeaders, headers.AccessControlMaxAge) = ("authorization, content-type, range, if-range", "600");
    }

    /// <summary>Serves the console from the resources of the program.</summary>
    /// <param name="others">The consoles of the other gateways. A page may connect to them, and to nothing else.</param>
    private static Task SendConsoleAsync(HttpContext http, IEnumerable<string?> others)
    {
        var name = http.Request.Path == "/" ? "/index.html" : http.Request.Path.Value ?? "";
        var content = typeof(ApiServer).Assembly.GetManifestResourceStream("console" + name) ?? throw ApiException.Missing("page", name);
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
        return Results.Stream(content, type, entityTag: ConsoleVersion).ExecuteAsync(http);
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var isPreflight = HttpMethods.IsOptions(http.Request.Method);
        var route = Routes.Find(http.Request, isPreflight ? $"{http.Request.Headers.AccessControlRequestMethod}" : http.Request.Method);
        if (route.Role > Role.None) AllowOtherOrigins(http.Response.Headers, route);
        if (isPreflight) return;

        var from = http.Connection.RemoteIpAddress!.ToPlainText();
        var identity = await api.Logons.IdentifyAsync(http.Request, from) ?? new ApiIdentity(IdentityKind.Nobody, "", Role.None, from);
        api.Limits.Count(identity, api.Gateway.Time);
        if (identity.Kind == IdentityKind.Nobody && route.Role > Role.None)
            throw new ApiException(401, "you are not logged in", "run nasgate login");
        if (http.Request.Query.Keys.Except(route.Query).FirstOrDefault() is { } unknown)
            throw ApiException.Invalid($"this operation has no parameter '{unknown}'");

        // RFC 9110 §14.5. Otherwise the piece would be taken for the whole file.
        if (route.Body is not null && http.Request.Headers.ContentRange.Count > 0)
            throw new ApiException(400, "Content-Range is not supported in requests", "send the whole file");

        var call = new ApiCall(http, identity, api);
        try
        {
            await RunAsync(route, call);
        }
        catch (ApiException error) when (error.UnknownVolume is { } volume)
        {
            // A program must not take a volume that is still being opened for a deleted one. The status stays as it was released.
            throw ApiException.Of(await api.Gateway.Volumes.ExplainMissingAsync(volume, call.Aborted), error.Status);
        }
        catch (Exception error) when (route.IsTransfer)
        {
            Problems.NoteBrokenTransfer(call, error, logger);
            throw;
        }
    }

    private async Task RunAsync(Route route, ApiCall call)
    {
        if (PersonalRoutes.RefusalOf(route, call.Identity) is { } refusal)
        {
            Audit(call, "denied");
            throw refusal;
        }

        if (route.BodyBytesMax is { } bytesMax) RequestLimits.AllowBody(call, bytesMax);
        using var transfer = route.IsTransfer ? api.Limits.BeginTransfer(call) : null;
        if (await api.Peers.TryForwardAsync(call, route.Place(call), route.HintIfUnreachable)) return;

        var result = "failed";
        try
        {
            await route.Run(call);
            if (route.Answer is null) call.Http.Response.StatusCode = StatusCodes.Status204NoContent;
            result = "ok";
        }
        finally
        {
            if (route.IsAudited) Audit(call, result);
        }
    }

    private void Audit(ApiCall call, string result) => api.Gateway.Audit.Note(
        call.Identity.Origin, "administer", result,
        $"{call.Http.Request.Method} {Uri.UnescapeDataString(call.Target)} {call.Subject}".TrimEnd());
}
