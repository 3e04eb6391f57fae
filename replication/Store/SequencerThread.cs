using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Store;

/// <summary>Runs a sequencer on a thread of its own, wakes it regularly, and reports how it ended.</summary>
internal sealed class SequencerThread : IAsyncDisposable
{
    /// <summary>Five seconds. Ticks are counted instead of time, so that a process that has stood still as a whole is not stuck.</summary>
    private const int StuckTicks = 10;

    private static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(500);

    private readonly SequencerInbox _inbox;
    private readonly Sequencer _sequencer;
    private readonly ILogger _logger;
    private readonly ITimer _ticks;
    private readonly TaskCompletionSource<bool> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<JournalStop> _stopped =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SequencerThread(SequencerInbox inbox, Sequencer sequencer, TimeProvider time, ILogger logger)
    {
        _inbox = inbox;
        _sequencer = sequencer;
        _logger = logger;
        _ticks = time.CreateTimer(_ => _inbox.PostTick(), null, TickPeriod, TickPeriod);
        new Thread(Run) { IsBackground = true, Name = "sequencer" }.Start();
    }

    public Task<bool> Ready => _ready.Task;

    public Task<JournalStop> Stopped => _stopped.Task;

    /// <inheritdoc cref="VolumeStore.IsStuck"/>
    public bool IsStuck => _inbox.WaitingTicks >= StuckTicks && !_stopped.Task.IsCompleted;

    /// <inheritdoc cref="VolumeStore.Failure"/>
    public Exception? Failure { get; private set; }

    public async ValueTask DisposeAsync()
    {
        _inbox.Stopped(JournalStop.Closed);
        await _stopped.Task;
        await _ticks.DisposeAsync();
    }

    // After an exception of the sequencer its state cannot be trusted, so the volume stops.
    private void Run()
    {
        var reason = JournalStop.Broken;
        try
        {
            reason = _sequencer.Run(() => _ready.TrySetResult(true));
        }
#pragma warning disable CA1031 // Whatever the failure is, the volume must stop.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            StoreLog.SequencerFailed(_logger, failure);
            Failure = failure;
        }

        _sequencer.Abandon();

        // Stopped completes first, because a caller that waits for Ready checks Stopped next.
        _stopped.TrySetResult(reason);
        _ready.TrySetResult(false);
    }
}
