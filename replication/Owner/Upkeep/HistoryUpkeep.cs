using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Loads the old values that this gateway lacks, and frees what is older than the window of the history. A full disk shortens the window.
/// </summary>
internal sealed class HistoryUpkeep(IRowStore rows, IVolumeStore store, ISliceStorage slices, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Between two steps of the background work.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>The floor moves that often, unless space is short or less is to be kept.</summary>
    private static readonly TimeSpan MovePeriod = TimeSpan.FromMinutes(10);

    /// <summary>Counting may read a row for each slice of the history, so it rests this many times as long as it has worked.</summary>
    private const int RestsPerCount = 200;

    private static readonly TimeSpan CountRestMax = TimeSpan.FromMinutes(1);

    private readonly HistoryFloor _floor = new(store, logger);
    private readonly MissingRuns _missing = new(rows, slices, logger);
    private readonly RunThinning _thinning = new(rows, store, slices);
    private readonly FreedSpace _freed = new(time);
    private volatile HistoryBytes _bytes = HistoryBytes.None;
    private long? _stepped;
    private long? _moved;
    private (ulong Index, long At, TimeSpan Pause)? _counted;

    /// <summary>The present moment, and when it was seen first.</summary>
    private (uint Number, long At)? _seen;

    /// <summary>Whose changes wait for space; null for none.</summary>
    public PatientStore? Writers { get; init; }

    public ClockWatch Clock { get; } = new(rows, store, time, logger);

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
            IsShortened = MarkShortened.IsSet(present),
            Names = bytes.Alone.Count,
            NamedBytes = bytes.Named,
        };
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        // Disks that are full already must not refuse what the history can free space for, however long the loading takes.
        Writers?.Tell(isKept: FindHistory() is not null, canGive: true, historyBytes: 0);

        // Nor may clients see the history as used space meanwhile.
        Count();
        await LoadAsync(cancellation);
        while (true)
        {
            await LookAsync(cancellation);
            await Task.Delay(Pause, time, cancellation);
        }
    }

    /// <summary>Ends the history of what is older, and frees what only that needed.</summary>
    /// <param name="keptSeconds">How much is kept, in seconds in which the volume was served.</param>
    /// <param name="leastFloor">The moments before the one with this number go too, however young they are.</param>
    public async Task MoveAsync(uint keptSeconds, uint leastFloor = 0)
    {
        _freed.Add(await _floor.MoveAsync(keptSeconds, leastFloor));
        Count();
    }

    /// <inheritdoc cref="MissingRuns.LoadAsync"/>
    public Task LoadAsync(CancellationToken cancellation) => _missing.LoadAsync(cancellation);

    /// <inheritdoc cref="RunThinning.StepAsync"/>
    public Task ThinAsync(CancellationToken cancellation) => _thinning.StepAsync(cancellation);

    /// <summary>Does what is due. To be called once a second.</summary>
    public async Task LookAsync(CancellationToken cancellation)
    {
        // The forecast must know the reports from before a deletion, also if no client has asked.
        Writers?.Forecast?.Read();
        await Clock.FollowAsync();
        var isAsked = Writers?.Wanted.IsCompleted == true;
        var wantedBytes = isAsked ? Writers!.Begin() : 0;
        var isStep = isAsked || IsOver(_stepped, Period);
        _freed.Follow(slices.ContentSpace?.AvailableBytes ?? 0);

        // Preallocations count the history as free, and may come right after a deletion.
        if (isAsked || _counted is not { } last || (rows.Applied.Index != last.Index && IsOver(last.At, last.Pause))) Count();
        if (isStep) await StepAsync(isAsked, wantedBytes);
        Tell(wantedBytes);
        if (isStep && !isAsked) await ThinAsync(cancellation);
    }

    private async Task StepAsync(bool isAsked, long wantedBytes)
    {
        _stepped = time.GetTimestamp();
        var (window, expired, shortened, mark) = FindFloors(FindShortage(wantedBytes));
        if (mark is not null && await store.ExecuteAsync(mark) != StoreOutcome.Ok) return;

        if (isAsked || shortened != 0 || IsOver(_moved, MovePeriod) || HasClockJumpedOverFloor())
        {
            _moved = time.GetTimestamp();
            await MoveAsync(window, Math.Max(expired, shortened));
        }
    }

    private (uint WindowSeconds, uint Expired, uint Shortened, MarkShortened? Mark) FindFloors(Shortage? shortage)
    {
        using var present = rows.OpenSnapshot();
        var wasShortened = MarkShortened.IsSet(present);

        // It may be switched on before the floor is moved.
        if (HistoryRow.Find(present) is not { } history) return (uint.MaxValue, 0, 0, wasShortened ? new(false) : null);

        // Without changes no moment says how long the volume has been served, and what was deleted last must go all the same.
        var last = Moment.FindPresent(present);
        if (_seen?.Number != last.Number) _seen = (last.Number, time.GetTimestamp());
        var served = last.ServedSeconds + (uint)time.GetElapsedTime(_seen.Value.At).TotalSeconds;
        var expired = MoveFloor.FindOldEnough(present, served, history.WindowSeconds);

        // The window is whole again when its age moves the floor, or holds it.
        var shortened = shortage?.FindFloor(present, history) ?? 0;
        var isShortened = shortened > Math.Max(history.Floor, expired) || (wasShortened && expired == 0);
        return (history.WindowSeconds, expired, shortened, isShortened == wasShortened ? null : new(isShortened));
    }

    private bool HasClockJumpedOverFloor()
    {
        using var present = rows.OpenSnapshot();
        return HistoryRow.Find(present) is { } history && MoveFloor.FindFloorSecond(present, history) != history.FloorSecond;
    }

    // Null while the space is only assumed.
    private Shortage? FindShortage(long wantedBytes) =>
        slices.ContentSpace is { } space ? new Shortage(space, _bytes.Window, wantedBytes, _freed.ComingBytes) : null;

    private void Tell(long wantedBytes)
    {
        var (shortage, mayCome) = (FindShortage(wantedBytes), _freed.MayCome);
        Writers?.Tell(
            isKept: mayCome || FindHistory() is not null,
            canGive: shortage?.CanGive(mayCome) ?? true,
            historyBytes: shortage?.GainBytes ?? 0,
            limitBytes: shortage?.Space.LimitBytes ?? long.MaxValue);
    }

    private void Count()
    {
        var (index, began) = (rows.Applied.Index, time.GetTimestamp());
        _bytes = Writers?.Forecast?.CountHistory(rows) ?? CountPresent();
        var rest = time.GetElapsedTime(began) * RestsPerCount;
        _counted = (index, began, rest < CountRestMax ? rest : CountRestMax);
    }

    private HistoryBytes CountPresent()
    {
        using var present = rows.OpenSnapshot();
        return HistoryBytes.Count(present);
    }

    private HistoryRow? FindHistory()
    {
        using var present = rows.OpenSnapshot();
        return HistoryRow.Find(present);
    }

    private bool IsOver(long? since, TimeSpan period) => since is not { } began || time.GetElapsedTime(began) >= period;
}
