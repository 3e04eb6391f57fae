using Gateway.Administration.Operations.Sharing;
using Gateway.Cluster.Backups;
using Gateway.Identity.Users;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Replication.Rows;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Logging;

namespace Gateway.Administration.Api;

/// <summary>Reports why a request failed (RFC 9457).</summary>
internal static partial class Problems
{
    public static Task WriteAsync(HttpContext http, ApiException error)
    {
        http.Response.StatusCode = error.Status;
        http.Response.ContentLength = null;
        http.Response.Headers.ContentDisposition = http.Response.Headers.ETag = default;
        if (error.Status != 416) http.Response.Headers.ContentRange = default;
        if (error.Status == 401) http.Response.Headers.WWWAuthenticate = "Bearer";
        if (error.Status is 429 or 503) http.Response.Headers.RetryAfter = "1";
        var problem = new Problem(error.Status, ReasonPhrases.GetReasonPhrase(error.Status), error.Message, error.Hint, error.Code);
        return http.Response.WriteAsJsonAsync(problem with { Needs = error.Needs }, ApiJson.Options, "application/problem+json");
    }

    public static ApiException Explain(Exception error, HttpContext http, ILogger logger)
    {
        var known = error switch
        {
            ApiException problem => problem,
            BadHttpRequestException bad => new ApiException(bad.StatusCode, bad.Message),

            // Released behaviour: 409, whatever is wrong with a user, an id, a share or an export.
            UserException or SharingException => ApiException.Of((OperationException)error, 409),
            OperationException refusal => ApiException.Of(refusal),
            BackupException failure => ApiException.Of(failure.ToOperation()),
            StartException => new ApiException(409, error.Message),
            ControlPlaneException or IOException => new ApiException(503, error.Message),
            LmdbException { IsDamage: true } =>
                new ApiException(503, "the gateway's copy of the metadata is damaged, and is rebuilt from the nodes", "try again"),
            ObjectDisposedException => new ApiException(503, "the volume has just left this gateway; try again"),
            _ => null,
        };
        if (known is null) LogFailed(logger, http.Request.Method, http.Request.Path, error);
        return known ?? new ApiException(500, "internal error", "see the gateway's log");
    }

    /// <summary>Logs a transfer that the gateway, the network or the client interrupted. A refusal is only sent to the client.</summary>
    public static void NoteBrokenTransfer(ApiCall call, Exception error, ILogger logger)
    {
        var isAborted = call.Aborted.IsCancellationRequested;
        if (!isAborted && !call.Http.Response.HasStarted && error is ApiException { Status: < 500 }) return;

        var what = HttpMethods.IsPut(call.Http.Request.Method) ? "upload" : "download";
        var cause = isAborted ? "the client disconnected, or transferred nothing for a minute" : PlainText.Of(error.Message);
        var path = PlainText.Of($"{call["volume"]}:{call["path"]}");
        LogBrokenTransfer(logger, isAborted ? LogLevel.Information : LogLevel.Warning, what, path, call.Identity.From, cause);
    }

    [LoggerMessage(EventId = 231, Message = "The {What} of {Path} by {Client} was interrupted: {Cause}")]
    private static partial void LogBrokenTransfer(ILogger logger, LogLevel level, string what, string path, string client, string cause);

    [LoggerMessage(230, LogLevel.Error, "{Method} {Path} failed.")]
    private static partial void LogFailed(ILogger logger, string method, PathString path, Exception error);
}
