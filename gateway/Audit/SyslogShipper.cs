using System.Globalization;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;

namespace Gateway.Audit;

/// <summary>
/// Sends the audit trail to a syslog server. It reads from the store and remembers how far it came, so a server that was away gets what it
/// missed. Syslog has no acknowledgements: records count as delivered if the connection is still open a second later.
/// </summary>
internal sealed class SyslogShipper : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly AuditStore _store;
    private readonly string _positionFile;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _shipping;
    private long _delivered;

    /// <param name="positionFile">Keeps the number of the last delivered record. Without it, the whole trail is sent.</param>
    public SyslogShipper(AuditStore store, SyslogTarget target, string positionFile, TimeProvider time, ILogger logger)
    {
        (_store, Target, _positionFile, _time, _logger) = (store, target, positionFile, time, logger);
        _shipping = Task.Run(RunAsync);
    }

    public SyslogTarget Target { get; }

    /// <summary>Why records cannot be sent now; null if they can.</summary>
    public string? Problem { get; private set; }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _shipping;
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await ShipAsync();
            }
            catch (Exception error) when (error is IOException or SocketException or AuthenticationException or OperationCanceledException
                or UnauthorizedAccessException)
            {
                if (Problem is null && !_stopping.IsCancellationRequested) Log.NotShipped(_logger, Target.Server, error.Message);
                Problem = error.Message;
                await Task.Delay(Pause, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ShipAsync()
    {
        if (_delivered == 0 && File.Exists(_positionFile) && long.TryParse(await File.ReadAllTextAsync(_positionFile), out var stored))
            _delivered = Math.Min(stored, _store.LastNumber);

        await using var connection = await SyslogConnection.OpenAsync(Target, _stopping.Token);
        for (var sent = _delivered; ; _delivered = sent)
        {
            foreach (var records in _store.ReadAfter(sent))
            {
                await connection.SendAsync(records, _stopping.Token);
                sent = records[^1].Number;
            }

            await Task.Delay(Pause, _time, _stopping.Token);
            if (connection.IsClosed) throw new IOException("The server has closed the connection.");
            if (sent != _delivered) await File.WriteAllTextAsync(_positionFile, sent.ToString(CultureInfo.InvariantCulture));
            Problem = null;
        }
    }
}
