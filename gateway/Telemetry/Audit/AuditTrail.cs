using System.Globalization;
using System.Threading.Channels;
using Gateway.FileSystem;
using Gateway.FileSystem.Audit;
using Gateway.Identity.Users.Domains;
using Microsoft.Extensions.Logging;

namespace Gateway.Telemetry.Audit;

/// <summary>
/// Collects the records of all protocols and writes them in the background. No request waits for it: if the queue or the disk is full,
/// records are dropped, and their number is recorded.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class AuditTrail : IAsyncDisposable
{
    public const int QueuedMax = 32_768;

    /// <summary>Records are batched for this time, so that a busy client does not wake the writer for each one.</summary>
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(100);

    private readonly Channel<Entry> _queue = Channel.CreateBounded<Entry>(QueuedMax);
    private readonly SemaphoreSlim _turn = new(1);
    private readonly string _gateway;
    private readonly AuditNames _users;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _writing;
    private long _lost;
    private bool _hasFailed;

    public AuditTrail(AuditStore store, string gateway, AccountLookup users, TimeProvider time, ILogger logger)
    {
        (Store, _gateway, _users, _time, _logger) = (store, gateway, new AuditNames(users), time, logger);
        _writing = WriteAsync();
    }

    public AuditStore Store { get; }

    public Func<bool> RecordsReads { private get; init; } = () => false;

    public AuditListener ListenerOf(string volume) => new VolumeListener(this, volume);

    /// <summary>Records an event that does not come from a file system.</summary>
    public void Note(Origin origin, string did, string result, string? detail = null, string? volume = null, string? path = null) =>
        Add(new AuditEvent { Origin = origin, Path = new AuditPath(path) }, did, result, volume, detail);

    /// <summary>Completes when the earlier records can be read from the store.</summary>
    public async Task FlushAsync()
    {
        await _turn.WaitAsync();
        try
        {
            var count = _queue.Reader.Count;
            await _users.LearnAsync();
            WriteQueued(count);
            _hasFailed = false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The records stay in the queue for the next attempt.
            if (!_hasFailed) Log.NotWritten(_logger, error.Message);
            _hasFailed = true;
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _queue.Writer.Complete();
        await FlushAsync();
        while (_queue.Reader.TryRead(out _)) Interlocked.Increment(ref _lost);
        await _writing;
        if (_lost > 0) Log.Lost(_logger, _lost);
        Store.Dispose();
        _turn.Dispose();
    }

    private static string ResultOf(FileStatus status) => status switch
    {
        FileStatus.Ok => "ok",
        FileStatus.QuotaExceeded => "quota",
        FileStatus.NoSpace => "full",
        FileStatus.Unavailable => "unknown",
        _ => "denied",
    };

    private void Add(in AuditEvent audited, string did, string result, string? volume, string? detail)
    {
        if (audited.Origin.User is null) _users.Expect(audited.Uid);
        if (!_queue.Writer.TryWrite(new Entry(_time.GetUtcNow().UtcDateTime, audited, did, result, volume, detail)))
            Interlocked.Increment(ref _lost);
    }

    private async Task WriteAsync()
    {
        while (await _queue.Reader.WaitToReadAsync())
        {
            await _queue.Reader.Completion.WaitAsync(Gathering, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await FlushAsync();
        }
    }

    private void WriteQueued(int count)
    {
        for (var left = count; left > 0 && _queue.Reader.TryPeek(out var entry); left--)
        {
            Store.Append(ToRecord(entry));
            _queue.Reader.TryRead(out _);
        }

        if (Interlocked.Read(ref _lost) is > 0 and var lost)
        {
            var detail = string.Create(CultureInfo.InvariantCulture, $"{lost} records");
            Store.Append(
                new AuditRecord(Store.NextNumber, _time.GetUtcNow().UtcDateTime, _gateway, "", "", "", "lose", "full", Detail: detail));
            Interlocked.Add(ref _lost, -lost);
        }

        Store.Flush();
    }

    private AuditRecord ToRecord(in Entry entry)
    {
        var (audited, origin) = (entry.AuditEvent, entry.AuditEvent.Origin);
        return new AuditRecord(
            Store.NextNumber, entry.Time, _gateway, origin.Protocol, origin.User ?? _users.NameOf(audited.Uid), origin.Address,
            entry.Did, entry.Result, entry.Volume, audited.Path.ToText(), audited.To.ToText(), entry.Detail);
    }

    private readonly record struct Entry(DateTime Time, AuditEvent AuditEvent, string Did, string Result, string? Volume, string? Detail);

    private sealed class VolumeListener(AuditTrail trail, string volume) : AuditListener
    {
        public override bool WantsReads => trail.RecordsReads();

        public override void OnAudit(in AuditEvent audited) =>
            trail.Add(audited, AuditRecord.Verbs[(int)audited.Kind], ResultOf(audited.Status), volume, null);
    }
}
