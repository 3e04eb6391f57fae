using System.Security.Cryptography;
using Amazon.S3;
using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>Sends requests to a place, and repeats them during throttling and short outages. Any thread.</summary>
internal sealed class S3Requests : IDisposable
{
    /// <summary>The pauses between them add up to 16 to 23 s.</summary>
    public const int AttemptsMax = 6;

    /// <summary>Each of these has already waited long.</summary>
    private const int TimeoutsMax = 2;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500);

    private readonly TimeProvider _time;
    private readonly HttpClient _http;
    private readonly Lazy<S3Client> _client;
    private volatile bool _isDisposed;

    public S3Requests(S3Place place, TimeProvider time)
    {
        (Place, Failures, _time) = (place, new S3Failures(place), time);
        _http = new HttpClient(new S3Transport(place, Failures, time)) { Timeout = Timeout.InfiniteTimeSpan };

        // Late, so that what the SDK dislikes in the place fails like a request. Without a region it would look for one.
        _client = new(() => string.IsNullOrWhiteSpace(place.Region) || place.KeyId.Length == 0 || place.Secret.Length == 0
            ? throw new BackupException(BackupFault.Refused, $"{place} needs a region, and a key with an id and a secret")
            : new S3Client(place, _http));
    }

    public S3Place Place { get; }

    public S3Failures Failures { get; }

    /// <summary>Throws only <see cref="BackupException"/>, or that it was cancelled.</summary>
    /// <param name="action">For messages, as in "may not list versions".</param>
    /// <param name="send">Makes a new request each time. It catches the answers that are no failure.</param>
    public async Task<T> SendAsync<T>(string action, Func<IAmazonS3, Task<T>> send, CancellationToken cancellation)
    {
        for (var (attempt, timeouts) = (1, 0); ; attempt++)
        {
            try
            {
                return await send(_client.Value);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                cancellation.ThrowIfCancellationRequested();
                if (_isDisposed) throw new BackupException(BackupFault.Unreachable, $"the connection to {Place} was closed");
                if (error is OperationCanceledException or TimeoutException) timeouts++;
                if (attempt == AttemptsMax || timeouts == TimeoutsMax || !S3Failures.IsPassing(error))
                    throw Failures.Explain(error, action);
            }

            // Requests that were throttled together must not come back together.
            await Task.Delay(FirstPause * (1 << (attempt - 1)) * (RandomNumberGenerator.GetInt32(100, 150) / 100.0), _time, cancellation);
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _http.Dispose();
        if (_client.IsValueCreated) _client.Value.Dispose();
    }
}
