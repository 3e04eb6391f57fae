using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging;

namespace Gateway.Cli.Processes;

/// <summary>Decides when a process is ready and when it stops, and reports both to systemd (sd_notify(3), ADR 32).</summary>
/// <remarks>
/// It replaces the host's console and systemd lifetimes, which register their own signal handlers. The latter also
/// reports readiness only after all services have started, which can take until another machine is back.
/// <see cref="Stop"/> may be called from any thread. The other calls come one at a time.
/// </remarks>
internal sealed class ProcessLifetime : IHostLifetime, IDisposable
{
    /// <summary>How long a wait for other machines may delay <c>systemctl start</c>.</summary>
    public static readonly TimeSpan ReadyDelayMax = TimeSpan.FromSeconds(10);

    private const string SocketVariable = "NOTIFY_SOCKET";

    private readonly SystemdNotifier _systemd;
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _watches = [];
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile bool _hasFailed;
    private volatile bool _restarts;
    private bool _isReady;

    /// <param name="before">That of the host which has run in this process before; null for none.</param>
    public ProcessLifetime(TimeProvider time, ILogger logger, ProcessLifetime? before = null)
    {
        (_systemd, _isReady) = (before?._systemd ?? new SystemdNotifier(), before?._isReady ?? false);
        (_time, _logger, Stopping) = (time, logger, _stopping.Token);

        // The notifier has read the variable. Child processes must not inherit it: etcd, for one, would report its own readiness.
        Environment.SetEnvironmentVariable(SocketVariable, null);
    }

    /// <summary>Cancelled when the process is told to stop, or a part has failed.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>Whether the process stops because a running part has failed.</summary>
    public bool HasFailed => _hasFailed;

    /// <summary>Whether the parts stop so that others can start in this process.</summary>
    public bool Restarts => _restarts;

    /// <summary>Reports that the process is usable.</summary>
    public void Ready() => Ready("Running");

    /// <summary>
    /// Awaits something that depends on other machines and has no time limit. After <see cref="ReadyDelayMax"/> the process reports
    /// that it is ready anyway, so that neither the boot nor a script that starts one machine after another hangs.
    /// </summary>
    /// <param name="what">Completes "Waiting for" in <c>systemctl status</c>.</param>
    public async Task WaitForAsync(string what, Task waiting)
    {
        var status = $"Waiting for {what}";
        var delay = _systemd.IsEnabled && !_isReady ? waiting.WaitAsync(ReadyDelayMax, _time) : waiting;
        Notify($"STATUS={status}");
        await delay.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!waiting.IsCompleted) Ready(status);
        await waiting;
    }

    /// <summary>Stops the process when a running part fails. A failure during the stop changes nothing.</summary>
    public void FailWhen(Task<Exception> failure, Action<Exception> report) => _watches.Add(WatchAsync(failure, report));

    public void Stop() => _stopping.Cancel();

    /// <summary>Stops the parts without telling systemd, which would end the process.</summary>
    public void Restart()
    {
        _restarts = true;
        Stop();
    }

    /// <summary>Called once, before the first part is stopped.</summary>
    public void BeginStop()
    {
        Stop();
        Log.Stopping(_logger);
        Notify(_restarts ? "STATUS=Restarting" : "STOPPING=1\nSTATUS=Stopping");
    }

    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAll(_watches);

    public void Dispose() => _stopping.Dispose();

    private async Task WatchAsync(Task<Exception> failure, Action<Exception> report)
    {
        await ((Task)failure).WaitAsync(Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Stopping.IsCancellationRequested) return;

        _hasFailed = true;
        try
        {
            report(await failure);
        }
        finally
        {
            Stop();
        }
    }

    private void Ready(string status)
    {
        Notify(_isReady ? $"STATUS={status}" : $"READY=1\nSTATUS={status}");
        _isReady = true;
    }

    private void Notify(string state)
    {
        try
        {
            _systemd.Notify(new ServiceState(state));
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            // The variable may be left over from a parent process. That is no reason to stop serving.
            Log.NotNotified(_logger, error.Message);
        }
    }
}
