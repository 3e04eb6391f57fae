using System.Net;
using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>HTTP below the SDK: it talks to the endpoint only, and gives up a request that makes no progress.</summary>
internal sealed class S3Transport(S3Place place, S3Failures failures, TimeProvider time) : DelegatingHandler(CreateSockets(place))
{
    /// <summary>A page of 1,000 names of the greatest length has less.</summary>
    private const int DocumentBytesMax = 8 << 20;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // The SDK takes some names of buckets, such as an ARN, for the address of another service.
        if (request.RequestUri!.Authority != place.Endpoint.Authority
            && request.RequestUri.Authority != $"{place.Bucket}.{place.Endpoint.Authority}")
        {
            throw new BackupException(BackupFault.Refused, $"{place} does not name a bucket at {failures.Server}");
        }

        using var watchdog = new S3Watchdog(time, cancellationToken);
        if (request.Content is { } content) request.Content = new WatchedContent(content, watchdog);
        try
        {
            return await CheckAsync(request, await base.SendAsync(request, watchdog.Token), watchdog);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The SDK would throw its inner exception instead, which looks like a broken connection.
            throw new TimeoutException();
        }
    }

    private async Task<HttpResponseMessage> CheckAsync(HttpRequestMessage request, HttpResponseMessage response, S3Watchdog watchdog)
    {
        try
        {
            // The SDK would follow a 307, whatever its configuration says.
            if ((int)response.StatusCode is >= 300 and < 400)
                throw failures.Redirected(response.Headers.TryGetValues("x-amz-bucket-region", out var regions) ? regions.First() : null);
            var isObject = response.IsSuccessStatusCode && request.Headers.Contains("Range");
            if (!isObject) await BufferAsync(response, watchdog);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private static SocketsHttpHandler CreateSockets(S3Place place) => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = !place.Endpoint.IsLoopback,
        ConnectTimeout = TimeSpan.FromSeconds(30),

        // The addresses of a cloud change.
        PooledConnectionLifetime = TimeSpan.FromMinutes(10),
    };

    // The SDK parses XML with blocking reads, which have no limit of time or size.
    private async Task BufferAsync(HttpResponseMessage response, S3Watchdog watchdog)
    {
        using var content = response.Content;
        var stream = await content.ReadAsStreamAsync(watchdog.Token);
        var document = await watchdog.ReadAsync(stream, content.Headers.ContentLength ?? 0, DocumentBytesMax);
        if (document.Length == DocumentBytesMax) throw failures.NotS3();
        response.Content = new ByteArrayContent(document) { Headers = { ContentType = content.Headers.ContentType } };
    }

    private sealed class WatchedContent : HttpContent
    {
        private readonly HttpContent _content;
        private readonly S3Watchdog _watchdog;

        public WatchedContent(HttpContent content, S3Watchdog watchdog)
        {
            (_content, _watchdog) = (content, watchdog);
            foreach (var (name, values) in content.Headers.NonValidated) Headers.TryAddWithoutValidation(name, values);
        }

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var source = await _content.ReadAsStreamAsync(_watchdog.Token);

            // A request is sent again if the server had closed the idle connection.
            if (source.CanSeek) source.Position = 0;
            await _watchdog.CopyAsync(source, stream, Headers.ContentLength ?? long.MaxValue);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = _content.Headers.ContentLength ?? 0;
            return _content.Headers.ContentLength is not null;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) _content.Dispose();
            base.Dispose(disposing);
        }
    }
}
