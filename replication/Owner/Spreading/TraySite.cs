using System.Collections.Immutable;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>The rows and nodes of an owned volume, for moves of trays. The gateway relays the bytes.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class TraySite(RecoveredVolume recovered, VolumePeers peers, Heal heal, ReplicationOptions options, TimeProvider time)
    : ITraySite, IDisposable
{
    /// <summary>Of all trays together. Each takes the memory of a slice and its pieces.</summary>
    private const int SlicesAtOnce = 4;

    /// <summary>A node goes on into the next trays until it has so many runs. Most shards are one run.</summary>
    private const int FirstRunsMax = 2;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    private readonly SemaphoreSlim _slots = new(SlicesAtOnce);
    private volatile string _problem = "";
    private long _movedBytes;

    /// <summary>Content that was read and stored again.</summary>
    public long MovedBytes => Interlocked.Read(ref _movedBytes);

    /// <summary>Why the last move failed.</summary>
    public string Problem => _problem;

    public Task CommitAsync(Tray tray, CancellationToken cancellation) => CommitAsync([tray], cancellation);

    /// <inheritdoc cref="ITraySite.CommitAsync"/>
    public async Task CommitAsync(IReadOnlyList<Tray> trays, CancellationToken cancellation)
    {
        var rows = new SystemRowChange();
        foreach (var tray in trays)
        {
            if (tray.Shards.IsEmpty) rows.Delete(TrayRows.KeyOf(tray.Id));
            else rows.Put(TrayRows.KeyOf(tray.Id), TrayRows.ToValue(tray));
        }

        // An attempt without an answer may still take effect. So nothing else may be decided for these trays before one succeeds.
        while (await recovered.Store.ExecuteAsync(rows, cancellation).AsTask().WaitAsync(cancellation) != StoreOutcome.Ok)
            await Task.Delay(RetryPause, time, cancellation);
        foreach (var tray in trays) peers.Layout.Forget(tray.Id);
    }

    public IReadOnlyList<SliceRef> FindNeeded(TrayId tray)
    {
        // The written slices before the live ones, see WrittenSlices.Contains.
        var written = tray.Epoch == recovered.Identity.Epoch ? recovered.Slices.Written.Of(tray) : [];
        using var snapshot = recovered.Store.OpenSnapshot();
        return [.. LiveTrays.ReadSlices(snapshot, tray).Union(written)];
    }

    public async Task<IReadOnlySet<SliceId>?> ListAsync(TrayId tray, Shard shard, CancellationToken cancellation)
    {
        var (held, last) = (new HashSet<SliceId>(), shard.Stored(tray.Last));
        var (next, runsMax) = (shard.Stored(tray.First), FirstRunsMax);
        for (var peer = peers.Find(shard.Node); next <= last; runsMax *= 4)
        {
            var reply = peer is null ? null : await peer.InventoryAsync(recovered.Identity.Volume, next, cancellation, runsMax);
            if (reply is not { Outcome: NodeOutcome.Ok } listed)
            {
                _problem = $"{shard.Node} does not answer";
                return null;
            }

            foreach (var run in listed.Runs.Span)
            {
                for (next = run.First; next <= run.Last && next <= last; next = next with { Sequence = next.Sequence + 1 })
                    held.Add(Shard.Split(next).Slice);
            }

            if (listed.Complete) break;
        }

        return held;
    }

    public async Task FillAsync(IReadOnlyList<(SliceRef Slice, ImmutableArray<Shard> Shards)> missing, CancellationToken cancellation)
    {
        var (next, hasFailed) = (-1, false);
        await Task.WhenAll(Enumerable.Range(0, SlicesAtOnce).Select(async _ =>
        {
            while (!Volatile.Read(ref hasFailed) && Interlocked.Increment(ref next) is var at && at < missing.Count)
            {
                if (await CopyInTurnAsync(missing[at].Slice, missing[at].Shards, cancellation) is not { } problem) continue;

                _problem = problem;
                Volatile.Write(ref hasFailed, true);
            }
        }));
    }

    public Task WaitForReadersAsync(CancellationToken cancellation) => Task.Delay(options.DiscardDelay, time, cancellation);

    public async Task DropAsync(TrayId tray, Shard shard, CancellationToken cancellation)
    {
        // One that is down is compared when it comes back.
        if (peers.Find(shard.Node) is not { IsUp: true } peer) return;

        SliceId[] ids = [.. Enumerable.Range(0, TrayId.Slices).Select(at => shard.Stored(tray[at]))];
        if (!await peer.DiscardAsync(recovered.Identity, ids, cancellation)) recovered.Slices.Discards.Missed?.Invoke(peer);
    }

    public void Dispose() => _slots.Dispose();

    private async Task<string?> CopyInTurnAsync(SliceRef slice, ImmutableArray<Shard> shards, CancellationToken cancellation)
    {
        await _slots.WaitAsync(cancellation);
        try
        {
            if (!IsNeeded(slice.Id)) return null;

            var began = await heal.Pace.BeginAsync(slice.Length, cancellation);
            var problem = await CopyAsync(slice, shards, cancellation);
            await heal.Pace.RestAsync(began, cancellation);
            return problem is not null && IsNeeded(slice.Id) ? problem : null;
        }
        finally
        {
            _slots.Release();
        }
    }

    private async Task<string?> CopyAsync(SliceRef slice, ImmutableArray<Shard> shards, CancellationToken cancellation)
    {
        var (outcome, content) = await recovered.Slices.Fetch.FetchAsync(slice, 0, slice.Length, null, cancellation);
        if (content is null)
        {
            return outcome == StoreOutcome.Damaged
                ? $"slice {slice.Id} is damaged on too many nodes"
                : $"too few nodes answer to read slice {slice.Id}";
        }

        try
        {
            var problems = await Task.WhenAll(shards.Select(shard => WriteAsync(shard, slice, content, cancellation)));
            Interlocked.Add(ref _movedBytes, slice.Length);
            return problems.FirstOrDefault(problem => problem is not null);
        }
        finally
        {
            content.Release();
        }
    }

    private async Task<string?> WriteAsync(Shard shard, SliceRef slice, CachedRun content, CancellationToken cancellation)
    {
        var peer = peers.Find(shard.Node);
        var outcome = peer is null ? null : await peer.WriteAsync(recovered.Identity, shard, slice, content, replaces: false, cancellation);
        if (outcome != NodeOutcome.NoSpace) return outcome == NodeOutcome.Ok ? null : $"{shard.Node} does not store slices";

        recovered.Slices.Survey.NoteFull(peer!);
        return $"{shard.Node} is full";
    }

    private bool IsNeeded(SliceId slice)
    {
        if (recovered.Slices.Written.Contains(slice)) return true;

        using var snapshot = recovered.Store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(snapshot, slice, out _);
    }
}
