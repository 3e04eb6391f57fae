using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Gateway.Telemetry.Audit;

/// <summary>
/// Sends the audit trail to a syslog server. It reads from the store and remembers its position, so a server that was unreachable gets what
/// it missed. Syslog has no acknowledgements, and an open connection proves nothing. So records count as delivered only when their
/// connection was closed cleanly. After any other end they are sent again.
/// </summary>
internal sealed class SyslogShipper : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Pauses grow to this, so that a server which breaks every connection is not flooded with the same records.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    /// <summary>A connection is closed this long after its first record.</summary>
    private static readonly TimeSpan UnconfirmedMax = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _abandoned = new();
    private readonly AuditStore _store;
    private readonly Func<SyslogTarget> _target;
    private readonly string _positionFile;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _shipping;
    private long _delivered;

    /// <param name="target">Unseals the target.</param>
    /// <param name="positionFile">Keeps the number of the last delivered record. Without it, the whole trail is sent.</param>
    public SyslogShipper(AuditStore store, Func<SyslogTarget> target, string positionFile, TimeProvider time, ILogger logger)
    {
        (_store, _target, _positionFile, _time, _logger) = (store, target, positionFile, time, logger);
        _shipping = Task.Run(RunAsync);
    }

    /// <summary>Why records cannot be sent now; null if they can.</summary>
    public string? Problem { get; private set; }

    /// <summary>Gives the server a short time to confirm what was sent.</summary>
    public async ValueTask DisposeAsync()
    {
        _abandoned.CancelAfter(Pause * 2);
        await _stopping.CancelAsync();
        await _shipping;
        _stopping.Dispose();
        _abandoned.Dispose();
    }

    private async Task RunAsync()
    {
        for (var pause = Pause; !_stopping.IsCancellationRequested;)
        {
            try
            {
                await ShipAsync();
            }
            catch (Exception error)
            {
                if (_stopping.IsCancellationRequested) return;

                var problem = error is OperationCanceledException ? "The server is not responding." : error.GetBaseException().Message;
                if (Problem is null) Log.NotShipped(_logger, problem);
                pause = Problem is null ? Pause : TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, PauseMax.Ticks));
                Problem = problem;
                await Task.Delay(pause, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ShipAsync()
    {
        if (_delivered == 0 && File.Exists(_positionFile) && long.TryParse(await File.ReadAllTextAsync(_positionFile), out var stored))
            _delivered = Math.Min(stored, _store.LastNumber);

        await using var connection = await SyslogConnection.OpenAsync(_target(), _stopping.Token);
        var sent = await SendAsync(connection);
        await connection.CloseAsync(_abandoned.Token);
        (_delivered, Problem) = (sent, null);

        // A file that a crash leaves empty would have the whole trail sent again.
        await File.WriteAllTextAsync(_positionFile + ".new", sent.ToString(CultureInfo.InvariantCulture));
        File.Move(_positionFile + ".new", _positionFile, overwrite: true);
    }

    /// <summary>Returns the number of the last record when it is time to have them confirmed.</summary>
    private async Task<long> SendAsync(SyslogConnection connection)
    {
        var sent = _delivered;
        long? first = null;
        do
        {
            foreach (var records in _store.ReadAfter(sent).TakeWhile(_ => !IsDue()))
            {
                first ??= _time.GetTimestamp();
                await connection.SendAsync(records, _abandoned.Token);
                sent = records[^1].Number;
            }

            await Task.Delay(Pause, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await connection.RequireOpenAsync();
        }
        while (!IsDue() && Problem is null);

        return sent;

        bool IsDue() => _stopping.IsCancellationRequested || (first is { } began && _time.GetElapsedTime(began) >= UnconfirmedMax);
    }
}
