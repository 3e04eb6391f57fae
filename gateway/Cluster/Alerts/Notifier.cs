using System.Threading.Channels;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;

namespace Gateway.Cluster.Alerts;

/// <summary>
/// Sends alerts by mail and by webhook, in order. A failed delivery is retried, and delays only its own channel. Any thread.
/// </summary>
internal sealed class Notifier : IAsyncDisposable
{
    private const int QueuedMax = 256;
    private const int AttemptsMax = 6;

    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly EventLog _events;
    private readonly TimeProvider _time;
    private readonly Way[] _ways;
    private readonly BackgroundLoop[] _loops;

    public Notifier(Func<AdministrationRecord> settings, AdminSeal seal, EventLog events, BackgroundLoops loops)
    {
        (_events, _time) = (events, loops.Time);
        _ways =
        [
            new("mail", (message, cancellation) => settings().Mail is { } mail
                ? message.MailAsync(mail with { Password = seal.OpenSetting(mail.Password) }, cancellation)
                : Task.CompletedTask) { HasReachedSome = message => message.IsMailed },
            new("webhook", (message, cancellation) => settings() is { Webhook: { } url } known
                ? message.PostAsync(new Uri(seal.OpenSetting(url)), known.WebhookFormat, cancellation)
                : Task.CompletedTask),
        ];
        _loops = [.. _ways.Select(way => new BackgroundLoop($"send alerts by {way.Name}", loops, loops.Logger))];
        foreach (var (way, loop) in _ways.Zip(_loops)) loop.Start(_ => SendNextAsync(way));
    }

    public void Post(AlertMessage message)
    {
        foreach (var way in _ways)
        {
            if (!way.Queue.Writer.TryWrite(message)) _events.Add(Severity.Warning, $"Failed to send an alert by {way.Name}: queue full");
        }
    }

    /// <summary>Sends once on every configured channel, and returns the errors.</summary>
    public async Task<List<string>> TryAsync(AlertMessage message) =>
        [.. (await Task.WhenAll(_ways.Select(way => TrySendAsync(way, message)))).OfType<string>()];

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        foreach (var loop in _loops) await loop.DisposeAsync();
        _stopping.Dispose();
    }

    private async Task<TimeSpan> SendNextAsync(Way way)
    {
        try
        {
            var message = await way.Queue.Reader.ReadAsync(_stopping.Token);
            var problem = await TrySendAsync(way, message);
            for (var attempt = 1; problem is not null && attempt < AttemptsMax; attempt++)
            {
                if (!await PauseAsync(way, message, FirstPause * attempt * attempt)) break;
                problem = await TrySendAsync(way, message);
            }

            if (problem is not null) _events.Add(Severity.Warning, $"Failed to send an alert by {problem}");
            return TimeSpan.Zero;
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The gateway is stopping. An alert that is still active is sent after its next start.
            return BackgroundLoop.Finished;
        }
    }

    // False to give up: one invalid address must not delay the next alert for all the others.
    private async Task<bool> PauseAsync(Way way, AlertMessage message, TimeSpan time)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        var pause = Task.Delay(time, _time, ended.Token);
        var first = way.HasReachedSome(message) ? await Task.WhenAny(pause, way.Queue.Reader.WaitToReadAsync(ended.Token).AsTask()) : pause;
        await first;
        await ended.CancelAsync();
        return first == pause;
    }

    private async Task<string?> TrySendAsync(Way way, AlertMessage message)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        limit.CancelAfter(SendTimeout);
        try
        {
            await way.Send(message, limit.Token);
            return null;
        }
        catch (Exception error) when (error is IOException or HttpRequestException or FormatException or OperationCanceledException)
        {
            return $"{way.Name}: {(limit.IsCancellationRequested ? "timed out" : error.GetBaseException().Message)}";
        }
    }

    private sealed record Way(string Name, Func<AlertMessage, CancellationToken, Task> Send)
    {
        public Channel<AlertMessage> Queue { get; } = Channel.CreateBounded<AlertMessage>(QueuedMax);

        public Func<AlertMessage, bool> HasReachedSome { get; init; } = _ => false;
    }
}
