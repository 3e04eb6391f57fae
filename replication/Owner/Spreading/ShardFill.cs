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

/// <summary>Reads slices and stores their parts in shards, at the pace of heal. The gateway relays the bytes.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class ShardFill(RecoveredVolume recovered, VolumePeers peers, HealPace pace) : IDisposable
{
    /// <summary>Of all trays together. Each takes the memory of a slice and its pieces.</summary>
    private const int SlicesAtOnce = 4;

    private readonly SemaphoreSlim _slots = new(SlicesAtOnce);
    private long _movedBytes;

    /// <summary>Content that was read and stored again.</summary>
    public long MovedBytes => Interlocked.Read(ref _movedBytes);

    /// <summary>Why the last move failed.</summary>
    public string Problem { get; set; } = "";

    /// <inheritdoc cref="ITraySite.FillAsync"/>
    public async Task RunAsync(IReadOnlyList<(SliceRef Slice, ImmutableArray<Shard> Shards)> missing, CancellationToken cancellation)
    {
        var (next, hasFailed) = (-1, false);
        await Task.WhenAll(Enumerable.Range(0, SlicesAtOnce).Select(async _ =>
        {
            while (!Volatile.Read(ref hasFailed) && Interlocked.Increment(ref next) is var at && at < missing.Count)
            {
                if (await CopyInTurnAsync(missing[at].Slice, missing[at].Shards, cancellation) is not { } problem) continue;

                Problem = problem;
                Volatile.Write(ref hasFailed, true);
            }
        }));
    }

    public void Dispose() => _slots.Dispose();

    private async Task<string?> CopyInTurnAsync(SliceRef slice, ImmutableArray<Shard> shards, CancellationToken cancellation)
    {
        await _slots.WaitAsync(cancellation);
        try
        {
            if (!NeededSlices.Contains(recovered, slice.Id)) return null;

            var began = await pace.BeginAsync(slice.Length, cancellation);
            var problem = await CopyAsync(slice, shards, cancellation);
            await pace.RestAsync(began, cancellation);
            return problem is not null && NeededSlices.Contains(recovered, slice.Id) ? problem : null;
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
}
