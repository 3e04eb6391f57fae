using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The loop of every machine: it surveys etcd, points the client at the voters, and takes its next step.</summary>
internal sealed class EtcdMembership : IAsyncDisposable
{
    /// <summary>The pause after a change. It grows while nothing changes.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    /// <summary>Elections and learners that catch up cause failures that pass.</summary>
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(10);

    private readonly EtcdSite _site;
    private readonly EtcdRound _round;
    private readonly ILogger _logger;
    private readonly EtcdChanges _changes;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _running;
    private long _lastSuccess;
    private string? _warned;

    public EtcdMembership(EtcdSite site, EtcdMemory memory, EtcdChild child, EtcdControlPlane client, EtcdSurveyor surveyor, ILogger logger)
    {
        (_site, _logger) = (site, logger);
        var notes = client.Beside(EtcdSite.NotesId);
        var own = new OwnSeat(site, child, surveyor, notes, logger);
        _round = new EtcdRound(site, memory, client, surveyor, own, Fail, logger);
        _lastSuccess = site.Time.GetTimestamp();
        _changes = new EtcdChanges(client, notes, site.Loops);
        _running = RunAsync(_stopping.Token);
    }

    public EtcdMemory Memory => _round.Memory;

    public EtcdReport Report => _round.Report;

    /// <summary>Null while there is no quorum.</summary>
    public EtcdSurvey? Survey => _round.Survey;

    /// <summary>Completes when etcd has been found with a quorum for the first time.</summary>
    public Task Found => _round.Found;

    /// <inheritdoc cref="ManagedEtcd.Failure"/>
    public Task<Exception> Failure => _failure.Task;

    /// <summary>Completes <see cref="Failure"/>.</summary>
    public void Fail(Exception cause) => _failure.TrySetResult(cause);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        await _changes.DisposeAsync();
        await _round.DisposeAsync();
        _stopping.Dispose();
    }

    private async Task RunAsync(CancellationToken stop)
    {
        try
        {
            var pause = PauseMin;
            while (!_failure.Task.IsCompleted)
            {
                var before = _round.Report;
                var hasChanged = await TryRoundAsync(stop)
                    || before.HasQuorum != _round.Report.HasQuorum || !before.Places.SequenceEqual(_round.Report.Places);
                pause = hasChanged ? PauseMin : TimeSpan.FromTicks(Math.Min(PauseMax.Ticks, pause.Ticks * 3 / 2));
                if (await _changes.WaitAsync(pause, stop)) pause = PauseMin;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The process stops.
        }
        catch (Exception error)
        {
            Fail(error);
        }
    }

    private async Task<bool> TryRoundAsync(CancellationToken stop)
    {
        try
        {
            var hasActed = await _round.RunAsync(_changes, stop);
            (_lastSuccess, _warned) = (_site.Time.GetTimestamp(), null);
            return hasActed;
        }
        catch (Exception error) when (error is ControlPlaneException or StartException or IOException or UnauthorizedAccessException)
        {
            var isNews = _site.Time.GetElapsedTime(_lastSuccess) >= WarningDelay && _warned != error.Message;
            if (!isNews) Log.StepPostponed(_logger, error.Message);
            else Log.Stuck(_logger, _warned = error.Message);
            return false;
        }
    }
}
