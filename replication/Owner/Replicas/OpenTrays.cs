using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The trays to which new slices are written (layout.md §3). A tray's row is committed before its first number is used.</summary>
/// <remarks>Any thread. One caller at a time opens trays.</remarks>
internal sealed class OpenTrays(VolumeEpoch volume, VolumePeers peers, StorageSurvey survey, ReplicationOptions options, TimeProvider time)
{
    private const int OpenMax = 8;

    /// <summary>A tray takes at most this part of its smallest node, so that small disks fill evenly.</summary>
    private const int NodeShare = 64;

    private readonly Lock _gate = new();
    private readonly List<OpenTray> _trays = [];
    private readonly Random _random = new(HashCode.Combine(volume));
    private Task<StoreOutcome>? _opening;
    private VolumeLayout? _layout;
    private uint _nextNumber = TrayId.FirstOpened;

    /// <summary>The store that commits the rows. Must be set before the first slice is written.</summary>
    public IVolumeStore? Store { get; set; }

    /// <summary>W: content is to survive as many losses as the journal, as far as the protection goes.</summary>
    public static int CopiesNeeded(VolumeRecord record, VolumeLayout layout) =>
        1 + Math.Min(layout.Protection.Spares, record.Members.Count - QuorumRule.Majority(record.Members.Count));

    /// <summary>Takes a number in the least busy tray; null if no tray is open. <see cref="End"/> must follow.</summary>
    public (OpenTray Tray, SliceId Slice)? TryTake(int bytes)
    {
        lock (_gate)
        {
            SealOutdated();
            OpenTray? best = null;
            foreach (var tray in _trays)
            {
                if (tray is { IsReady: true, IsSealed: false } && (best is null || (tray.Writing, tray.Bytes).CompareTo((best.Writing, best.Bytes)) < 0))
                    best = tray;
            }

            if (best is null) return null;

            (best.Writing, best.Bytes) = (best.Writing + 1, best.Bytes + bytes);
            var slice = best.Tray.Id[best.Given++];
            best.IsSealed = best.IsFull;
            return (best, slice);
        }
    }

    /// <summary>Called when the slice is durable or given up.</summary>
    public void End(OpenTray tray, bool seals)
    {
        lock (_gate) (tray.Writing, tray.IsSealed) = (tray.Writing - 1, tray.IsSealed || seals);
    }

    /// <summary>Opens trays, or waits for the caller that does. Unavailable if too few nodes answer at the moment.</summary>
    public Task<StoreOutcome> OpenAsync()
    {
        lock (_gate)
        {
            if (_opening is { IsCompleted: false }) return _opening;

            return _trays.Exists(tray => tray is { IsReady: true, IsSealed: false })
                ? Task.FromResult(StoreOutcome.Ok)
                : _opening = Task.Run(OpenNowAsync);
        }
    }

    /// <summary>True if a new tray could do without the nodes of this one that are slow.</summary>
    public bool HasAlternative(OpenTray tray) => peers.Record.Layout is { } layout && survey.Read(layout).Nodes
        .Count(node => RankOf(node) == 0) >= Math.Max(CopiesNeeded(peers.Record, layout), tray.Nodes.Peers.Length - 1);

    /// <summary>Gives out no more numbers of the trays that match.</summary>
    public void Seal(Func<OpenTray, bool> matches)
    {
        lock (_gate)
        {
            foreach (var tray in _trays.Where(tray => tray.IsReady && matches(tray))) tray.IsSealed = true;
        }
    }

    /// <summary>Every tray of this epoch whose row is committed already, and that is not among these, is closed for good.</summary>
    /// <returns>The trays that may get slices, and the first number that no tray has yet.</returns>
    public (List<Tray> Open, TrayId Next) List()
    {
        lock (_gate)
        {
            SealOutdated();
            return ([.. _trays.Select(tray => tray.Tray)], new TrayId(volume.Epoch, _nextNumber));
        }
    }

    // A node that is down or full is owed its copies. That is better than a tray with fewer nodes, which would have to move later.
    private static int? RankOf(NodeFacts node) =>
        node.Presence == Presence.Gone ? null
        : node.Presence == Presence.Down ? 4
        : node.FreeBytes < SliceLimits.BytesMax ? 3
        : !node.Stays ? 2
        : node.Presence == Presence.Slow ? 1
        : 0;

    private static bool Answers(NodePeer peer) => peer.IsUp && !peer.IsOverdue;

    private void SealOutdated()
    {
        var layout = peers.Record.Layout;
        foreach (var tray in _trays)
        {
            if (!ReferenceEquals(layout, _layout) || !tray.IsDegraded && !tray.Nodes.Peers.All(Answers)) tray.IsSealed = true;
        }

        _layout = layout;
        _trays.RemoveAll(tray => tray is { IsReady: true, IsSealed: true, Writing: 0 });
    }

    private async Task<StoreOutcome> OpenNowAsync()
    {
        var (outcome, opened) = Plan();
        if (outcome != StoreOutcome.Ok) return outcome;

        var rows = new SystemRowChange();
        foreach (var tray in opened) rows.Put(TrayRows.KeyOf(tray.Tray.Id), TrayRows.ToValue(tray.Tray));
        outcome = await Store!.ExecuteAsync(rows);
        foreach (var tray in opened) peers.Layout.Forget(tray.Tray.Id);
        lock (_gate)
        {
            // If the outcome is unknown, the rows may appear later. They are then deleted like those of any empty tray.
            foreach (var tray in opened) (tray.IsReady, tray.IsSealed) = (true, tray.IsSealed || outcome != StoreOutcome.Ok);
        }

        return outcome;
    }

    private (StoreOutcome Outcome, List<OpenTray> Opened) Plan()
    {
        var record = peers.Record;
        var (layout, opened) = (record.Layout!, new List<OpenTray>());
        var (map, needed, copies) = (survey.Read(layout), CopiesNeeded(record, layout), layout.Protection.AsCopies);
        var choice = new NodeChoice(map, _random);
        var count = Math.Clamp(map.Nodes.Count(node => RankOf(node) == 0) / copies.Width, 1, OpenMax);
        var used = new HashSet<string>();
        for (var outcome = StoreOutcome.Ok; opened.Count < count;)
        {
            // Among equals, nodes that no other open tray has: each write then goes to as many disks as possible.
            var nodes = choice.Choose(copies, [], copies.Width, node => RankOf(node) * 2 + (used.Contains(node.Name) ? 1 : 0));
            var areEnough = RuleOf(map, nodes, needed);
            if (!areEnough(nodes.Where(node => RankOf(map[node]) < 3)))
                outcome = areEnough(nodes.Where(node => map[node].Answers)) ? StoreOutcome.NoSpace : StoreOutcome.Unavailable;
            if (outcome != StoreOutcome.Ok) return (opened.Count == 0 ? outcome : StoreOutcome.Ok, opened);

            used.UnionWith(nodes);
            opened.Add(Register(layout, map, nodes, areEnough));
        }

        return (StoreOutcome.Ok, opened);
    }

    // W copies on one host would be lost together. With two hosts only, a write cannot wait for both.
    private static Func<IEnumerable<string>, bool> RuleOf(NodeMap map, List<string> nodes, int needed)
    {
        var domains = Math.Min(Math.Min(needed, map.DomainSizes.Count - 1), nodes.DistinctBy(map.DomainOf).Count());
        if (nodes.DistinctBy(map.DomainOf).Count() == nodes.Count || domains <= 1) return holders => holders.Count() >= needed;

        return holders => holders.ToList() is var all && all.Count >= needed && all.DistinctBy(map.DomainOf).Count() >= domains;
    }

    // Before its row exists, or the row would be deleted as that of an empty tray.
    private OpenTray Register(VolumeLayout layout, NodeMap map, List<string> nodes, Func<IEnumerable<string>, bool> areEnough)
    {
        var smallest = nodes.Select(node => map[node]).Where(node => node.Answers).Min(node => node.UsedBytes + node.FreeBytes);
        lock (_gate)
        {
            SealOutdated();
            var tray = new Tray(new TrayId(volume.Epoch, _nextNumber++), time.GetUtcNow().ToUnixTimeSeconds(), [.. nodes.Select(Shard.FirstCopy)]);
            var sliceNodes = new SliceNodes(tray, peers.Find) { AreEnough = areEnough };
            var open = new OpenTray(tray, sliceNodes, Math.Min(options.TrayBytesMax, Math.Max(SliceLimits.BytesMax, smallest / NodeShare)))
            {
                IsDegraded = nodes.Exists(node => RankOf(map[node]) != 0),
                IsSealed = !ReferenceEquals(layout, _layout),
            };
            _trays.Add(open);
            return open;
        }
    }
}
