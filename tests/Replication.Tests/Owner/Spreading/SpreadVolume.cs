using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>A volume with three voters among many nodes, each on its own host, and what was written to it.</summary>
internal sealed class SpreadVolume : IAsyncDisposable
{
    private readonly Dictionary<string, HeldNode> _held = [];
    private readonly List<(SliceRef Slice, byte[] Bytes)> _written = [];
    private int _seed;

    private SpreadVolume(int nodes) => Cluster = new TestCluster(nodes);

    public TestCluster Cluster { get; }

    public VolumeHost Host { get; private set; } = null!;

    public TimeSpan RebuildAfter { get; set; } = TimeSpan.FromHours(1);

    public int OwedSlicesMax { get; set; } = ReplicationOptions.DefaultOwedSlicesMax;

    public LayoutStatus Status => Host.Status.Layout!;

    public List<(SliceRef Slice, byte[] Bytes)> Written
    {
        get
        {
            lock (_written) return [.. _written];
        }
    }

    /// <summary>Without the checkpoints.</summary>
    public long ContentBytes => Written.Sum(written => (long)written.Bytes.Length);

    /// <summary>What the nodes that are up report.</summary>
    public long StoredBytes => Host.Status.Nodes.Sum(node => node.SliceBytes);

    public HeldNode this[string node] => _held[node];

    public static async Task<SpreadVolume> StartAsync(int nodes, long? capacityBytes = null)
    {
        var volume = new SpreadVolume(nodes);
        foreach (var node in volume.Cluster.Nodes)
        {
            node.Through = requests =>
            {
                lock (volume._held) return volume._held[node.Name] = new HeldNode(requests) { CapacityBytes = capacityBytes };
            };
        }

        await volume.Cluster.StartNodesAsync();
        await volume.OpenAsync();
        return volume;
    }

    public static Protection Parse(string text) => Protection.TryParse(text, out var protection) ? protection : throw new FormatException(text);

    public TestNode NodeOf(string name) => Cluster.Nodes.Single(node => node.Name == name);

    /// <summary>Takes the volume from its present owner, which is not told.</summary>
    public async Task OpenAsync() => Host = await Cluster.OpenAsync(options => options with
    {
        Nodes = [.. options.Nodes.Take(3)],
        Resolver = new GivenNodes(options.Nodes),
        TrayBytesMax = 1 << 20,
        DiscardDelay = TimeSpan.FromMilliseconds(100),
        HealBytesPerSecond = 1 << 30,
        RebuildAfter = RebuildAfter,
        OwedSlicesMax = OwedSlicesMax,
    });

    public async Task<string?> TryAsync(LayoutRequest request) =>
        (await Host.Owned.ChangeLayoutAsync(request with { Locate = node => $"host-{node}" }, default))?.Message;

    public async Task ChangeAsync(LayoutRequest request) => Assert.That(await TryAsync(request), Is.Null);

    /// <summary>Adds the nodes up to a count, and waits until they take content.</summary>
    public async Task GrowAsync(int nodes)
    {
        await ChangeAsync(new LayoutRequest { Joins = [.. Cluster.Nodes.Take(nodes).Select(node => new JoiningNode(node.Name))] });
        await UntilAsync(() => Status.Nodes.Count(node => node.Facts.Answers) == nodes, "all nodes have reported");
    }

    public Task ProtectAsync(string protection) => ChangeAsync(new LayoutRequest { Protection = Parse(protection), ColdAfter = TimeSpan.Zero });

    public Task LeaveAsync(string node, StorageState state) => ChangeAsync(new LayoutRequest { Leaves = [(node, state)] });

    public async Task WriteAsync(int slices, int bytes = 200_000, byte contentClass = 0)
    {
        for (var at = 0; at < slices; at++)
        {
            var seed = Interlocked.Increment(ref _seed);
            var written = await TestCluster.WriteAsync(Host.Store, bytes + seed % 7 * 4099, seed, contentClass);
            lock (_written) _written.Add(written);
        }
    }

    public async Task FreeAsync(int slices)
    {
        foreach (var written in Written.Take(slices))
        {
            Assert.That(await Host.Store.ExecuteAsync(new TestCluster.Free(written.Slice)), Is.EqualTo(StoreOutcome.Ok));
            lock (_written) _written.Remove(written);
        }
    }

    /// <summary>Reads everything from the nodes, past the cache.</summary>
    public async Task CheckAsync()
    {
        await ReopenAsync();
        foreach (var (slice, bytes) in Written) await TestCluster.CheckAsync(Host.Store, slice, bytes);
    }

    public async Task ReopenAsync()
    {
        await Host.StopAsync();
        await OpenAsync();
    }

    public async Task EmptyAsync(string node)
    {
        await NodeOf(node).StopAsync();
        NodeOf(node).Empty();
        await NodeOf(node).StartAsync();
    }

    /// <summary>Waits until every slice has this protection, and no tray is to change.</summary>
    public Task SettleAsync(string protection) => UntilAsync(
        () => Status is { IsCurrent: true, Work: null } && Written.TrueForAll(written =>
            Host.Owned.NodesOf(written.Slice.Id) is var (nodes, k) && new Protection(k, nodes.Count - k) == Parse(protection)),
        $"all content has protection {protection}");

    public Task VerifyAsync() => TestCluster.UntilAsync(async () => (await Host.VerifyAsync(null, default)).Clean, "verify is clean");

    /// <summary>Waits until the nodes have what the rows say, and nothing else.</summary>
    public Task UntilNothingIsWastedAsync() => UntilAsync(
        () => Status is { IsCurrent: true, Work: null } status && status.DiskBytes >= ContentBytes
            && Math.Abs(StoredBytes - status.DiskBytes) <= 100 * (Written.Count + 1),
        "the nodes store only what they should");

    /// <summary>Fails with the status of the layout.</summary>
    public async Task UntilAsync(Func<bool> condition, string what)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!condition())
        {
            if (timeout.IsCancellationRequested) Assert.Fail($"Not in time: {what}\n{Status}\n{string.Join('\n', Status.Nodes)}\n{string.Join('\n', Host.Status.Nodes)}");
            await Task.Delay(10);
        }
    }

    public NodeCondition ConditionOf(string node) => this[node].Condition(new NodeConditionRequest(Host.Owned.Record.VolumeId));

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
