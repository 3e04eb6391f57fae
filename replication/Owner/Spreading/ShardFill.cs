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

/// <summary>Stores the parts of slices in shards, at the pace of heal. The gateway reads and sends what the nodes cannot pull.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class ShardFill(RecoveredVolume recovered, VolumePeers peers, HealPace pace) : IDisposable
{
    public const int SlicesMax = GroupsAtOnce * GroupSlicesMax;

    /// <summary>Of all trays together. A group is one large slice or many small ones, and takes their memory and their pieces'.</summary>
    private const int GroupsAtOnce = 4;

    /// <summary>
    /// A group takes about two flushes: the first begins before all have arrived. All groups together must leave room for clients within
    /// <see cref="Links.NodeLinkOptions.RequestsMax"/>.
    /// </summary>
    private const int GroupSlicesMax = 128;

    private readonly SemaphoreSlim _slots = new(GroupsAtOnce);
    private readonly ShardPulls _pulls = new(recovered.Identity, peers, recovered.Owed);
    private readonly Lock _gate = new();
    private long _movedBytes;

    /// <summary>Content that was read and stored again.</summary>
    public long MovedBytes => Interlocked.Read(ref _movedBytes);

    /// <summary>Why the last move failed.</summary>
    public string Problem { get; set; } = "";

    /// <inheritdoc cref="ITraySite.FillAsync"/>
    public async Task RunAsync(IReadOnlyList<(SliceRef Slice, ImmutableArray<Shard> Shards)> missing, CancellationToken cancellation)
    {
        var parts = new Queue<Part>(missing.Select(one => new Part(one.Slice, one.Shards)).OrderBy(part => part.IsSmall));
        await Task.WhenAll(Enumerable.Range(0, GroupsAtOnce).Select(async _ =>
        {
            while (TakeGroup(parts) is { Count: > 0 } group)
            {
                if (await CopyInTurnAsync(group, cancellation) is not { } problem) continue;
                Problem = problem;
                lock (_gate) parts.Clear();
            }
        }));
    }

    public void Dispose() => _slots.Dispose();

    // Small slices are written together, so that they share a flush. They are the last in the queue.
    private List<Part> TakeGroup(Queue<Part> parts)
    {
        var (together, bytes) = (pace.IsLimited ? CopyWindow.SlicesMin / GroupsAtOnce : GroupSlicesMax, 0);
        var group = new List<Part>();
        lock (_gate)
        {
            while (group.Count < together && parts.TryPeek(out var part) && (bytes += part.Slice.Length) <= SliceLimits.BytesMax)
            {
                group.Add(parts.Dequeue());
                if (!part.IsSmall) break;
            }
        }

        return group;
    }

    private async Task<string?> CopyInTurnAsync(List<Part> group, CancellationToken cancellation)
    {
        await _slots.WaitAsync(cancellation);
        try
        {
            var needed = group.FindAll(IsNeeded);
            var began = await pace.BeginAsync(needed.Sum(one => one.Slice.Length), cancellation);
            if (needed is [{ IsSmall: false } large]) needed = await PullAsync(large, cancellation);
            var fetched = await Task.WhenAll(
                needed.Select(async one => await recovered.Slices.Fetch.FetchAsync(one.Slice, 0, one.Slice.Length, null, cancellation)));
            var problems = await Task.WhenAll(needed.Zip(fetched, (one, read) => StoreAsync(one, read, cancellation)));
            await pace.RestAsync(began, cancellation);
            return problems.Where((problem, at) => problem is not null && IsNeeded(needed[at])).FirstOrDefault();
        }
        finally
        {
            _slots.Release();
        }
    }

    // Returns what is left to do. A node that has refused the write refuses it again, and is reported then.
    private async Task<List<Part>> PullAsync(Part part, CancellationToken cancellation)
    {
        var outcomes = await Task.WhenAll(part.Shards.Select(async shard =>
            peers.Find(shard.Node) is { } peer ? await _pulls.RunAsync(peer, shard, part.Slice, replaces: false, cancellation) : null));
        ImmutableArray<Shard> left = [.. part.Shards.Where((_, at) => outcomes[at] != NodeOutcome.Ok)];
        if (!left.IsEmpty) return [part with { Shards = left }];

        Interlocked.Add(ref _movedBytes, part.Slice.Length);
        return [];
    }

    private bool IsNeeded(Part part) => NeededSlices.Contains(recovered, part.Slice.Id);

    private async Task<string?> StoreAsync(Part part, (StoreOutcome Outcome, CachedRun? Content) read, CancellationToken cancellation)
    {
        var ((slice, shards), (outcome, content)) = (part, read);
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

    private readonly record struct Part(SliceRef Slice, ImmutableArray<Shard> Shards)
    {
        public bool IsSmall => Slice.Length < CopyWindow.SmallBytes;
    }
}
