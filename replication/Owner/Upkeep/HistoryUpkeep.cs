using Gateway.Replication.Rows;
using Gateway.Replication.Rows.Past;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Loads the old values that this gateway lacks, and frees what is older than the window of the history. A full disk shortens the window.
/// </summary>
internal sealed class HistoryUpkeep(IRowStore rows, IVolumeStore store, ISliceStorage slices, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>The floor moves that often, unless space is short.</summary>
    private const int PeriodsPerMove = 60;

    private const int PeriodsPerCount = 6;

    /// <summary>So much of the window goes at a time while the nodes are nearly full.</summary>
    private const int ShortenedShare = 16;

    /// <summary>A writer that waits gives up soon, so the window goes faster then.</summary>
    private const int ShortenedShareWhileWanted = 4;

    /// <summary>The nodes need that long until space that was freed can be used again.</summary>
    private static readonly TimeSpan SpaceBackMax = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Nobody waits for less, as one write may need as much.</summary>
    private const long UsefulBytes = SliceLimits.BytesMax;

    private readonly HistoryFloor _floor = new(rows, store, slices);
    private readonly MissingRuns _missing = new(rows, slices, logger);
    private readonly RunThinning _thinning = new(rows, store, slices);
    private volatile PastBytes _bytes = PastBytes.None;
    private bool _isShortened;

    /// <summary>When the past gave up space last.</summary>
    private long? _gave;

    /// <summary>Whose changes wait for space; null for none.</summary>
    public PatientStore? Writers { get; init; }

    /// <summary>Null without a history.</summary>
    public HistoryStatus? StatusOf(IRowReader present)
    {
        if (HistoryRow.Find(present) is not { } history) return null;
        var bytes = _bytes;
        return new HistoryStatus
        {
            Window = TimeSpan.FromSeconds(history.WindowSeconds),
            Since = DateTimeOffset.FromUnixTimeSeconds(history.FloorSecond),
            Bytes = bytes.Window,
            IsShortened = Volatile.Read(ref _isShortened),
            Names = bytes.Alone.Count,
            NamedBytes = bytes.Named,
        };
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        // Disks that are full already must not refuse what the past can make room for, however long the loading takes.
        Writers?.Tell(isKept: FindKept(ShortenedShare).Seconds > 0, canGive: true, pastBytes: 0);
        await LoadAsync(cancellation);
        for (var period = 0; ; period++)
        {
            await LookAsync(period);
            if (Writers?.Wanted.IsCompleted != true) await ThinAsync(cancellation);
            await WaitAsync(cancellation);
        }
    }

    /// <inheritdoc cref="HistoryFloor.MoveAsync"/>
    public async Task MoveAsync(uint keptSeconds)
    {
        await _floor.MoveAsync(keptSeconds);
        Count();
    }

    /// <inheritdoc cref="MissingRuns.LoadAsync"/>
    public Task LoadAsync(CancellationToken cancellation) => _missing.LoadAsync(cancellation);

    /// <inheritdoc cref="RunThinning.StepAsync"/>
    public Task ThinAsync(CancellationToken cancellation) => _thinning.StepAsync(cancellation);

    private async Task LookAsync(int period)
    {
        var share = Writers?.Wanted.IsCompleted == true ? ShortenedShareWhileWanted : ShortenedShare;
        Writers?.Begin();
        var kept = FindKept(share);
        await FreeAsync(period, kept.Seconds, kept.IsShort);
        Volatile.Write(ref _isShortened, kept.IsShort || (_isShortened && !kept.IsWhole));
        var hasGiven = _gave is { } gave && time.GetElapsedTime(gave) < SpaceBackMax;
        Writers?.Tell(
            isKept: kept.Seconds > 0 || kept.IsShort,
            canGive: !kept.IsShort || hasGiven || _bytes.Window >= UsefulBytes,
            _bytes.Window);
    }

    private async Task FreeAsync(int period, uint keptSeconds, bool isShort)
    {
        if (!isShort && period % PeriodsPerMove != 0)
        {
            await _floor.CloseMarksAsync();
            if (period % PeriodsPerCount == 0) Count();
            return;
        }

        Count();
        var before = _bytes.Window;
        await MoveAsync(keptSeconds);
        if (before - _bytes.Window >= UsefulBytes) _gave = time.GetTimestamp();
    }

    private void Count()
    {
        using var present = rows.OpenSnapshot();
        _bytes = PastBytes.Count(present);
    }

    // Until the next period, or until a writer wants space. Then the nodes need a moment to tell what the last step has brought.
    private async Task WaitAsync(CancellationToken cancellation)
    {
        await Task.Delay(Pause, time, cancellation);
        if (Writers is not { } writers) return;

        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await Task.WhenAny(writers.Wanted, Task.Delay(Period - Pause, time, either.Token));
        await either.CancelAsync();
        cancellation.ThrowIfCancellationRequested();
    }

    private (uint Seconds, bool IsShort, bool IsWhole) FindKept(int shortenedShare)
    {
        using var present = rows.OpenSnapshot();
        if (HistoryRow.Find(present) is not { } history) return (0, false, true);

        var isShort = store.Space.IsNearlyFull;
        var hasFirst = Moment.TryFindFirst(present, moment => moment.Number >= history.Floor, out var first);
        var kept = hasFirst ? Moment.FindPresent(present).ServedSeconds - first.ServedSeconds : 0;
        if (!isShort || !hasFirst) return (history.WindowSeconds, false, kept >= history.WindowSeconds);

        var given = Math.Min(kept, Math.Max(1, kept / (uint)shortenedShare));
        return (Math.Min(history.WindowSeconds, kept - given), true, false);
    }
}
