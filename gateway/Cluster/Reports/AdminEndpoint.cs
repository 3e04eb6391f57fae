using System.Net;
using System.Text.Json.Serialization.Metadata;
using Gateway.Network.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Reports;

/// <summary>
/// The HTTP port of a gateway, with the unversioned routes that scripts rely on. Loopback only.
/// </summary>
internal sealed class AdminEndpoint : IAsyncDisposable
{
    private const int RequestBytesMax = 16 << 10;

    private static readonly string[] HostsAllowed = ["127.0.0.1", "localhost", "[::1]"];

    private readonly WebApplication _application;
    private bool _isClosed;

    private AdminEndpoint(WebApplication application) => _application = application;

    /// <summary>The handlers of the routes.</summary>
    public interface IAnswers
    {
        StatusReport Status();

        /// <returns>Null if the path does not exist.</returns>
        Task<VerifyReport?> VerifyAsync(string? path, CancellationToken cancellation);

        /// <param name="path">Null for everything.</param>
        /// <param name="now">Copies the owed slices before it answers.</param>
        /// <returns>Null if the path does not exist.</returns>
        Task<HealReport?> HealAsync(string? path, bool now, CancellationToken cancellation);

        /// <param name="message">Sealed by <see cref="AdminSeal"/>.</param>
        /// <returns>The sealed answer; null if the caller does not know the cluster's secret.</returns>
        Task<byte[]?> ChangeUsersAsync(byte[] message, CancellationToken cancellation);

        /// <inheritdoc cref="ChangeUsersAsync"/>
        Task<byte[]?> ChangeNodesAsync(byte[] message, CancellationToken cancellation);

        /// <inheritdoc cref="ChangeUsersAsync"/>
        Task<byte[]?> ChangeVolumesAsync(byte[] message, CancellationToken cancellation);
    }

    /// <exception cref="StartException">The port is in use.</exception>
    /// <param name="others">Answers the requests for all other paths.</param>
    public static async Task<AdminEndpoint> ListenAsync(
        int port, IAnswers answers, ILoggerFactory loggers, Action<ListenOptions>? listen = null, RequestDelegate? others = null)
    {
        var application = Build(new IPEndPoint(IPAddress.Loopback, port), listen ?? (_ => { }), loggers);
        application.Use(RefuseForeignHosts);
        if (others is not null) application.MapWhen(context => !IsOwn(context.Request.Path), branch => branch.Run(others));
        application.UseRouting();
        application.Use(ReportUnavailableAsync);
        application.MapGet("/api/status", () => Results.Json(answers.Status(), StatusJson.Default.StatusReport));
        application.MapPost("/api/verify", (string? path, CancellationToken aborted) =>
            AnswerAsync(path, answers.VerifyAsync(path, aborted), VerifyJson.Default.VerifyReport));
        application.MapPost("/api/heal", (string? path, bool? now, CancellationToken aborted) =>
            AnswerAsync(path, answers.HealAsync(path, now ?? false, aborted), HealJson.Default.HealReport));
        application.MapPost("/api/users", (HttpRequest request, CancellationToken aborted) =>
            AnswerSealedAsync(answers.ChangeUsersAsync, request, aborted));
        application.MapPost("/api/nodes", (HttpRequest request, CancellationToken aborted) =>
            AnswerSealedAsync(answers.ChangeNodesAsync, request, aborted));
        application.MapPost("/api/volumes", (HttpRequest request, CancellationToken aborted) =>
            AnswerSealedAsync(answers.ChangeVolumesAsync, request, aborted));
        return new AdminEndpoint(await HttpEndpoint.StartAsync(application, new(IPAddress.Loopback, port), PortUse.Administration));
    }

    /// <summary>An HTTP server with the limits of the API, not yet started.</summary>
    public static WebApplication Build(IPEndPoint address, Action<ListenOptions> listen, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers).AddRoutingCore();
        builder.WebHost.UseKestrelCore().UseSockets(sockets => sockets.MaxReadBufferSize = 64 << 10).ConfigureKestrel(options =>
        {
            options.Listen(address, listen);
            options.AddServerHeader = false;
            options.Limits.MaxConcurrentConnections = 512;
            options.Limits.MaxRequestBodySize = RequestBytesMax;
        });
        return builder.Build();
    }

    /// <summary>Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isClosed) return;
        _isClosed = true;
        await _application.DisposeAsync();
    }

    private static bool IsOwn(PathString path) => path.StartsWithSegments("/api") && !path.StartsWithSegments("/api/v1");

    // A web page in a browser on this host must not reach this port through a name that resolves to loopback. Over TLS the
    // certificate prevents that.
    private static Task RefuseForeignHosts(HttpContext context, RequestDelegate next)
    {
        if (context.Request.IsHttps || HostsAllowed.Contains(context.Request.Host.Host, StringComparer.OrdinalIgnoreCase))
            return next(context);

        context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        return Task.CompletedTask;
    }

    private static async Task ReportUnavailableAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
        }
        catch (Exception error) when (error is StartException or OperationException { Code: ErrorCode.Unavailable })
        {
            await Results.Text(error.Message, statusCode: StatusCodes.Status503ServiceUnavailable).ExecuteAsync(context);
        }
    }

    private static async Task<IResult> AnswerAsync<TReport>(string? path, Task<TReport?> answer, JsonTypeInfo<TReport> type)
        where TReport : class =>
        await answer is { } report
            ? Results.Json(report, type)
            : Results.Text($"'{path}' does not exist", statusCode: StatusCodes.Status404NotFound);

    private static async Task<IResult> AnswerSealedAsync(
        Func<byte[], CancellationToken, Task<byte[]?>> change, HttpRequest request, CancellationToken aborted)
    {
        using var message = new MemoryStream();
        await request.Body.CopyToAsync(message, aborted);
        var answer = await change(message.ToArray(), aborted);
        return answer is null
            ? Results.StatusCode(StatusCodes.Status403Forbidden)
            : Results.Bytes(answer, "application/octet-stream");
    }
}
