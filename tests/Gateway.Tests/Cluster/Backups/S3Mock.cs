using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Backups;
using Gateway.Replication.Tests.Store;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Gateway.Tests.Cluster.Backups;

/// <summary>A server on the loopback device that answers as a test says, and a target for it that does not pause between attempts.</summary>
internal sealed class S3Mock : IAsyncDisposable
{
    public const string EmptyListing = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";

    private readonly WebApplication _server;

    private S3Mock(WebApplication server) => _server = server;

    public S3Place Place => new("bucket", "", new Uri(_server.Urls.Single()), "test-1", "the-id", "the-secret");

    public S3Target Target { get; private set; } = null!;

    /// <summary>Moves the timeouts.</summary>
    public ManualTime Time { get; } = new();

    /// <summary>The method, path and query of each.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>The default is an empty bucket without versions.</summary>
    public RequestDelegate Answer { get; set; } = http => SendAsync(http, 200, http.Request.Query.ContainsKey("versioning") ? "<VersioningConfiguration/>" : EmptyListing);

    public static async Task<S3Mock> StartAsync(X509Certificate2? certificate = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Loopback, 0, listen => _ = certificate is null ? listen : listen.UseHttps(certificate));
        });
        var mock = new S3Mock(builder.Build());
        mock._server.Run(http =>
        {
            mock.Requests.Enqueue($"{http.Request.Method} {http.Request.Path}{http.Request.QueryString}");
            return mock.Answer(http);
        });
        await mock._server.StartAsync();
        mock.Target = mock.Open(mock.Place);
        return mock;
    }

    public static Task SendAsync(HttpContext http, int status, string body, string type = "application/xml")
    {
        (http.Response.StatusCode, http.Response.ContentType) = (status, type);
        return http.Response.WriteAsync(body);
    }

    public static Task FailAsync(HttpContext http, int status, string code, string message = "No.") =>
        SendAsync(http, status, $"<Error><Code>{code}</Code><Message>{message}</Message></Error>");

    public S3Target Open(S3Place place, TimeSpan? lockFor = null) => new(place, lockFor, new WithoutPauses(Time));

    /// <summary>Lets the target learn that the bucket has no versions, and then answers in another way.</summary>
    public async Task ChangeAsync(RequestDelegate answer)
    {
        await Target.NamesAsync();
        Requests.Clear();
        Answer = answer;
    }

    public async ValueTask DisposeAsync()
    {
        Target.Dispose();
        await _server.DisposeAsync();
    }

    private sealed class WithoutPauses(ManualTime timeouts) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => dueTime < S3Watchdog.SilenceMax
            ? base.CreateTimer(callback, state, TimeSpan.Zero, period)
            : timeouts.CreateTimer(callback, state, dueTime, period);
    }
}
