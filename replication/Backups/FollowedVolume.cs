using System.Runtime.ExceptionServices;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Backups;

/// <summary>
/// A volume that is read from its backup, and follows it. The rows are in a directory, and content is fetched when it is read. It never
/// writes to the backup.
/// </summary>
/// <remarks>One caller at a time follows, loads and disposes. Once there is a <see cref="Point"/>, any thread may use the store.</remarks>
public sealed class FollowedVolume : IVolumeStore, IAsyncDisposable
{
    /// <summary>Less than clients wait. The request goes on, and their next attempt shares it.</summary>
    private static readonly TimeSpan ClientWaitMax = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);

    /// <summary>A base may have gigabytes. It is not fetched with each poll if it is damaged, or does not fit.</summary>
    private static readonly TimeSpan LoadAgainAfter = TimeSpan.FromHours(1);

    private readonly PointFeed _feed;
    private readonly string[] _directories;
    private readonly TimeProvider _time;
    private readonly RecentSlices _recent;
    private volatile PointRows? _current;
    private volatile bool _isClosed;
    private (ObjectId Chain, long At, ExceptionDispatchInfo Failure)? _failedLoad;

    /// <param name="search">If it is for a time, the volume stays at that time.</param>
    /// <param name="directory">For this volume alone. What an earlier process has left there saves loading the base.</param>
    /// <param name="cachedBytes">The memory for slices that were read.</param>
    public FollowedVolume(PointSearch search, bool mayBePartial, string directory, Func<long> cachedBytes, TimeProvider time)
    {
        (_feed, _time) = (new PointFeed(search, mayBePartial), time);
        _directories = [Path.Join(directory, "a"), Path.Join(directory, "b")];
        _recent = new RecentSlices(FetchAsync, cachedBytes);
    }

    /// <summary>Gets the reason for which a read of content waits or fails. Must not block or throw.</summary>
    public Action<Exception> ReadFailed { private get; init; } = _ => { };

    /// <summary>The state of the rows; null until they have one.</summary>
    public BackupPoint? Point => _current?.Point.Point;

    public bool IsCopy => true;

    public ulong Epoch => Point!.Position.Epoch;

    public ulong WriteVerifier => 0;

    public StoreSpace Space => new(_current!.Bytes, 0, 0);

    /// <summary>Goes to the latest point. After a failure it still has the earlier one, and the call can be repeated.</summary>
    /// <exception cref="BackupException">The backup cannot be read.</exception>
    public async Task FollowAsync(CancellationToken cancellation)
    {
        await _feed.PollAsync(cancellation);
        if (_feed.Found is { } found)
        {
            if (_current is not { IsBroken: false } current || !found.Chain.Has(current.Point.Id)) await LoadAsync(found, cancellation);
            else if (found.Id != current.Point.Id) await current.AdvanceAsync(found, cancellation);
        }

        if (_feed.Damage is { } damage) throw new BackupException(damage.Fault, damage.Message, damage);
    }

    /// <summary>Loads the old values of snapshots and history, whose readers wait until then. Makes no request if it has them.</summary>
    /// <exception cref="BackupException">The backup cannot be read.</exception>
    public async Task LoadHistoryAsync(CancellationToken cancellation)
    {
        if (_current is not { IsBroken: false } current) return;
        await current.LoadRunsAsync(cancellation);
        if (current is { LacksRuns: true, Slices.Problem: { } problem })
            throw BackupException.Damaged(problem, "is missing or damaged, so snapshots and history are incomplete");
    }

    public ValueTask<StoreOutcome> ExecuteAsync(Mutation mutation, CancellationToken cancellation = default) =>
        ValueTask.FromResult(StoreOutcome.ReadOnly);

    public IRowView OpenSnapshot() => OpenRows();

    public StoreOutcome OpenHistory(in Moment moment, out IRowView? rows)
    {
        while (true)
        {
            var (current, at) = (_current!, moment);
            try
            {
                var outcome = HistoryOpening.Open(OpenRows, () => current.Rows.OpenHistory(at), at, out rows);
                if (outcome == StoreOutcome.Unavailable && current != _current) continue;
                return outcome == StoreOutcome.Unavailable && current.LacksRuns ? StoreOutcome.Pruned : outcome;
            }
            catch (ObjectDisposedException) when (current != _current)
            {
                // Another chain has just taken its place.
            }
        }
    }

    public ValueTask<StoreOutcome> ConfirmReadAsync(CancellationToken cancellation = default) =>
        ValueTask.FromResult(_current!.IsBroken ? StoreOutcome.Unavailable : StoreOutcome.Ok);

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source = null, byte contentClass = 0, CancellationToken cancellation = default) =>
        ValueTask.FromResult(new SliceWriteResult(StoreOutcome.ReadOnly, default));

    public bool TryReadAhead(SliceRef slice) => _recent.TryReadAhead(slice);

    public async ValueTask<StoreOutcome> ReadSliceAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation = default)
    {
        var began = _time.GetTimestamp();
        while (!_isClosed && ClientWaitMax - _time.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            try
            {
                return Copy(slice, await _recent.ReadAsync(slice).WaitAsync(left, _time, cancellation), offset, destination.Span);
            }
            catch (Exception error) when (error is TimeoutException or ObjectDisposedException or OperationCanceledException)
            {
                // Unless the time is up, the rows were closed, and others may have taken their place.
                cancellation.ThrowIfCancellationRequested();
                await Task.Yield();
            }
            catch (Exception error) when (error is BackupException or LmdbException or DiskException or IOException)
            {
                ReadFailed(error);
                await Task.Delay(RetryAfter, _time, cancellation);
            }
        }

        return StoreOutcome.Unavailable;
    }

    /// <summary>Waits for open snapshots. The directory stays.</summary>
    public async ValueTask DisposeAsync()
    {
        _isClosed = true;
        if (_current is { } current) await current.DisposeAsync();
    }

    private IRowSnapshot OpenRows()
    {
        while (true)
        {
            var current = _current!;
            try
            {
                return current.Rows.OpenSnapshot();
            }
            catch (ObjectDisposedException) when (current != _current)
            {
                // Another chain has just taken its place.
            }
        }
    }

    private StoreOutcome Copy(SliceRef slice, byte[]? content, int offset, Span<byte> destination)
    {
        if (content is not null)
        {
            content.AsSpan(offset, destination.Length).CopyTo(destination);
            return StoreOutcome.Ok;
        }

        using var rows = OpenSnapshot();
        return SpilledRows.TryCopy(rows, slice, offset, destination) ? StoreOutcome.Ok : StoreOutcome.Damaged;
    }

    private async Task<byte[]?> FetchAsync(SliceRef slice)
    {
        // A reader that is told of damage looks at the rows again. By then they must be those of a point.
        var current = _current!;
        if (!current.Slices.Has(slice)) await current.Settled;
        var content = await current.Slices.ReadAsync(slice, isBulk: false, CancellationToken.None);
        if (content is null && current.Slices.Problem is { } problem) ReadFailed(BackupException.Damaged(problem, "is missing or damaged"));
        return content;
    }

    private async Task LoadAsync(FoundPoint found, CancellationToken cancellation)
    {
        if (_failedLoad is var (chain, at, failure) && chain == found.Point.Chain.First && _time.GetElapsedTime(at) < LoadAgainAfter)
            failure.Throw();
        try
        {
            if (_current is { } current) await ReplaceAsync(current, found, cancellation);
            else _current = await ResumeAsync(found, cancellation);
        }
        catch (Exception error) when (error is BackupException { Fault: BackupFault.Damaged } or LmdbException or DiskException)
        {
            _failedLoad = (found.Point.Chain.First, _time.GetTimestamp(), ExceptionDispatchInfo.Capture(error));
            throw;
        }
    }

    private async Task<PointRows> ResumeAsync(FoundPoint found, CancellationToken cancellation)
    {
        var resumed = await PointRows.TryResumeAsync(_directories[0], found, cancellation)
            ?? await PointRows.TryResumeAsync(_directories[1], found, cancellation);
        foreach (var unused in _directories.Where(directory => directory != resumed?.Directory)) PointRows.Delete(unused);
        return resumed ?? await PointRows.LoadAsync(_directories[0], found, cancellation);
    }

    // Clients read the old rows until the new ones have everything, also their history.
    private async Task ReplaceAsync(PointRows current, FoundPoint found, CancellationToken cancellation)
    {
        var next = await PointRows.LoadAsync(_directories.First(directory => directory != current.Directory), found, cancellation);
        try
        {
            await next.LoadRunsAsync(cancellation);
        }
        catch
        {
            await next.DisposeAsync();
            throw;
        }

        _current = next;
        await current.DisposeAsync();
        PointRows.Delete(current.Directory);
    }
}
