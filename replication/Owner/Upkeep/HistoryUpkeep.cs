using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Loads the old values that this gateway lacks, and frees what is older than the window of the history. When space is short, it also
/// frees what may give way (ADR 70).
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
    private readonly VersionDrops _drops = new(store);
    private readonly ProtectionUpkeep _protection = new(store, time);
    private volatile HistoryBytes _bytes = HistoryBytes.None;
    private long _oldValueBytes;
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
            ProtectedBytes = bytes.ProtectedFrom(0),
            RefusedWriters = Writers?.ListRefused() ?? [],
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
        for (var loaded = time.GetTimestamp(); ;)
        {
            await LookAsync(cancellation);
            if (_missing.MustRetry && IsOver(loaded, Period))
            {
                await LoadAsync(cancellation);
                loaded = time.GetTimestamp();
            }

            await Task.Delay(Pause, time, cancellation);
        }
    }

    /// <summary>Ends the history of what is older, and frees what only that needed.</summary>
    /// <param name="keptSeconds">How much is kept, in seconds in which the volume was served.</param>
    /// <param name="leastFloor">The moments before the one with this number go too, however young they are.</param>
    /// <returns>The bytes of content that were freed.</returns>
    public async Task<long> MoveAsync(uint keptSeconds, uint leastFloor = 0)
    {
        var freed = await _floor.MoveAsync(keptSeconds, leastFloor);
        _freed.Add(freed);
        Count();
        return freed;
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
        await FollowProtectionAsync();

        var stepBytes = FindShortage(wantedBytes)?.StepBytes ?? 0;
        var left = stepBytes - await DropAsync(RetentionClass.Superseded, stepBytes);
        left -= await MoveFloorAsync(isAsked, left > 0 ? FindShortage(wantedBytes) : null);
        foreach (var flooder in _bytes.Protection.Flooders.OrderByDescending(_bytes.ScratchOf))
            left -= await DropAsync(RetentionClass.ScratchOf(flooder), left);
        foreach (var (author, bytes) in Writers?.TakeWaiting() ?? [])
            await DropAsync(RetentionClass.ScratchOf(author), FindShortage(bytes)?.ScratchBytes ?? 0);
    }

    private async Task FollowProtectionAsync()
    {
        uint oldEnough;
        using (var present = rows.OpenSnapshot())
        {
            var history = HistoryProtection.IsOn(present) ? HistoryRow.Find(present) : null;
            var runs = history is null ? [] : SlicedRun.ReadAll(present, history.FloorRun, uint.MaxValue);
            _oldValueBytes = runs.SelectMany(run => run.Slices).Sum(slice => (long)slice.Length);
            if (history is null) return;
            oldEnough = FindOlderThan(present, (uint)HistoryProtection.Period.TotalSeconds);
        }

        if (slices.ContentSpace is not { } space) return;
        var floodBytes = Math.Max(FreedSpace.UsefulBytes, space.OnDataNodes.LowBytes / 2);
        if (await _protection.FollowAsync(_bytes, oldEnough, floodBytes, author => Writers?.Reserve.WrittenBytesOf(author) ?? 0)) Count();
    }

    private async Task<long> DropAsync(RetentionClass retention, long bytes)
    {
        var freed = _bytes.ByClass[retention] > 0 ? await _drops.DropAsync(retention, bytes) : 0;
        if (freed == 0) return 0;

        _freed.Add(freed);
        Count();
        return freed;
    }

    private async Task<long> MoveFloorAsync(bool isAsked, Shortage? shortage)
    {
        var (window, expired, shortened, mark) = FindFloors(shortage);
        if (mark is not null && await store.ExecuteAsync(mark) != StoreOutcome.Ok) return 0;
        if (!isAsked && shortened == 0 && !IsOver(_moved, MovePeriod) && !HasClockJumpedOverFloor()) return 0;

        _moved = time.GetTimestamp();
        return await MoveAsync(window, Math.Max(expired, shortened));
    }

    // Without changes no moment says how long the volume has been served, and what was deleted last must age all the same.
    private uint FindOlderThan(IRowReader present, uint seconds)
    {
        var last = Moment.FindPresent(present);
        if (_seen?.Number != last.Number) _seen = (last.Number, time.GetTimestamp());
        var served = last.ServedSeconds + (uint)time.GetElapsedTime(_seen.Value.At).TotalSeconds;
        return MoveFloor.FindOldEnough(present, served, seconds);
    }

    private (uint WindowSeconds, uint Expired, uint Shortened, MarkShortened? Mark) FindFloors(Shortage? shortage)
    {
        using var present = rows.OpenSnapshot();
        var wasShortened = MarkShortened.IsSet(present);

        // It may be switched on before the floor is moved.
        if (HistoryRow.Find(present) is not { } history) return (uint.MaxValue, 0, 0, wasShortened ? new(false) : null);

        var expired = FindOlderThan(present, history.WindowSeconds);
        var shortened = shortage?.FindFloor(present, history, FindReleased(present)) ?? 0;

        // The window is whole again when its age moves the floor, or holds it.
        var isShortened = shortened > Math.Max(history.Floor, expired) || (wasShortened && expired == 0);
        return (history.WindowSeconds, expired, shortened, isShortened == wasShortened ? null : new(isShortened));
    }

    // The row follows the age only where content has died, but old values take space too.
    private uint FindReleased(IRowReader present) => Math.Max(
        HistoryProtection.Read(present).ReleasedThrough, FindOlderThan(present, (uint)HistoryProtection.Period.TotalSeconds));

    private bool HasClockJumpedOverFloor()
    {
        using var present = rows.OpenSnapshot();
        return HistoryRow.Find(present) is { } history && MoveFloor.FindFloorSecond(present, history) != history.FloorSecond;
    }

    // Null while the space is only assumed.
    private Shortage? FindShortage(long wantedBytes) =>
        slices.ContentSpace is { } space ? new Shortage(space, _bytes.Reclaimable, wantedBytes, _freed.ComingBytes) : null;

    private void Tell(long wantedBytes)
    {
        var (shortage, mayCome) = (FindShortage(wantedBytes), _freed.MayCome);

        // The history is not the cause while a witness limits the volume.
        var isCause = shortage?.Space is { } space && space.AvailableBytes <= space.LimitBytes;
        Writers?.Tell(
            isKept: mayCome || FindHistory() is not null,
            canGive: shortage?.CanGive(mayCome) ?? true,
            historyBytes: shortage?.GainBytes ?? 0,
            limitBytes: shortage?.Space.LimitBytes ?? long.MaxValue,
            held: isCause ? new ProtectedHistory(_bytes, _oldValueBytes) : null);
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
