using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Reports;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Tests.Cluster.Machines.Members;

/// <summary>
/// A random cluster in which every slice has its place. <see cref="GoesOn"/> plays a failure through, and shares no code with the product.
/// <see cref="Survey"/> is what the gateways of such a cluster would report.
/// </summary>
internal sealed class ModelCluster
{
    private readonly Random _random;
    private readonly double _faults;
    private readonly List<string> _machines;
    private readonly HashSet<string> _witnesses, _off, _withoutAddress, _unready, _etcdDown;
    private readonly List<string> _etcd;
    private readonly List<(string, string)> _cuts;
    private readonly List<Node> _nodes;
    private readonly List<Volume> _volumes;

    public ModelCluster(int seed)
    {
        _random = new Random(seed);
        _faults = _random.Next(4) * 0.04;
        _machines = [.. Enumerable.Range(0, _random.Next(3, 8)).Select(at => $"m{at}")];
        _witnesses = [.. _machines.Skip(2).TakeLast(_random.Next(4) == 0 ? 1 : 0)];
        (_off, _withoutAddress, _unready, _etcdDown) = ([.. Some(_machines.Skip(1))], [.. Some(_machines)], [.. Some(_machines)], [.. Some(_machines)]);
        _etcd = Pick(_machines, _machines.Count >= 5 && _random.Next(4) > 0 ? 5 : 3);
        _cuts = [.. Some(from one in _machines from other in _machines where string.CompareOrdinal(one, other) < 0 && _random.Next(3) == 0 select (one, other))];
        _nodes =
        [
            .. from machine in _machines
               from slot in Enumerable.Range(0, _random.Next(8) == 0 && !_witnesses.Contains(machine) ? 2 : 1)
               select new Node($"{machine}n{slot}", machine, slot, IsBroken: Happens(), IsFull: Happens(), IsBehind: Happens()),
        ];
        _volumes = [.. Enumerable.Range(0, _random.Next(1, 3)).Select(at => NewVolume($"v{at}"))];
    }

    public IEnumerable<string> Running => _machines.Except(_off);

    /// <summary>The reports say all that matters: nothing is broken, cut or owed, and no volume is spread.</summary>
    public bool IsPlain => _cuts.Count == 0 && !_nodes.Exists(node => node.IsBroken) && _volumes.TrueForAll(volume => volume.Protection is null && volume.Owed.Count == 0);

    public bool GoesOn(IReadOnlyCollection<string> lost)
    {
        var alive = Running.Except(lost).ToList();
        var etcd = _etcd.Count(machine => alive.Contains(machine) && !_etcdDown.Contains(machine));
        return etcd * 2 > _etcd.Count && _volumes.TrueForAll(volume =>
        {
            var able = alive.Except(_witnesses).Except(_withoutAddress).ToList();
            var servers = able.Contains(volume.Owner)
                ? [volume.Owner]
                : able.FindAll(gateway => (gateway == volume.Owner || !_unready.Contains(gateway)) && Reached(gateway, alive).Intersect(volume.Voters).Count() * 2 > volume.Voters.Count);
            return servers.Count > 0 && servers.TrueForAll(gateway => Works(volume, Reached(gateway, alive)));
        });
    }

    public MachineSurvey Survey()
    {
        var machines = _machines.ConvertAll(name => Sketch.Machine(name) with
        {
            Witness = _witnesses.Contains(name),
            Nodes = [.. _nodes.Where(node => node.Machine == name).Select(node => new MachineNode(node.Name, node.Slot) { Disk = node.Slot == 0 ? null : "/disk" })],
        });
        var view = new MachineView(machines, Running.ToHashSet(), _volumes.ToDictionary(volume => volume.Name, RecordOf));
        var places = _etcd.ConvertAll(name => new EtcdPlace(name, EtcdRole.Voter, false, !_off.Contains(name) && !_etcdDown.Contains(name)));
        return new MachineSurvey(view, _volumes.ConvertAll(volume => ReportOf(volume, volume.Owner)), new EtcdReport(places.Count(place => place.IsHealthy) * 2 > places.Count, places))
        {
            Gateways = Running.Except(_witnesses).ToDictionary(name => name, name => SketchedCluster.StatusOf([.. _volumes.Select(volume => ReportOf(volume, name))])),
        };
    }

    public static IEnumerable<List<T>> Subsets<T>(List<T> items, int count) =>
        count == 0 ? [[]] : items.SelectMany((item, at) => Subsets(items[(at + 1)..], count - 1).Select(rest => rest.Prepend(item).ToList()));

    private static bool Works(Volume volume, List<Node> reached)
    {
        var writable = reached.FindAll(node => !node.IsFull);
        if (writable.Intersect(volume.Voters).Count(node => !node.IsBehind) * 2 <= volume.Voters.Count) return false;
        if (!volume.Slices.TrueForAll(holders => holders.Intersect(reached).Count() >= (volume.Protection?.DataColumns ?? 1))) return false;
        if (volume.Protection is not { } protection) return writable.Intersect(volume.Stores).Any();

        // layout.md §3 and §4: W copies, on as many hosts if one more exists, and at most m on a host unless the tray would not fit.
        var copies = 1 + Math.Min(protection.Spares, volume.Voters.Count / 2);
        var hosts = volume.Stores.CountBy(node => node.Machine).Select(host => host.Value).ToList();
        var perHost = protection.Spares > 1 || hosts.Count <= protection.Spares ? 2 : 1;
        return Subsets([.. writable.Intersect(volume.Stores)], copies).Any(set =>
            set.CountBy(node => node.Machine).ToList() is var used && used.TrueForAll(host => host.Value <= perHost) && used.Count >= Math.Min(copies, hosts.Count - 1));
    }

    private bool Happens() => _random.NextDouble() < _faults;

    private List<T> Some<T>(IEnumerable<T> items) => [.. items.Where(_ => Happens())];

    private List<T> Pick<T>(IEnumerable<T> items, int count) => [.. items.OrderBy(_ => _random.Next()).Take(count)];

    private List<Node> Reached(string gateway, List<string> alive) => _nodes.FindAll(node =>
        alive.Contains(node.Machine) && !node.IsBroken && !_cuts.Contains((gateway, node.Machine)) && !_cuts.Contains((node.Machine, gateway)));

    private Volume NewVolume(string name)
    {
        var data = _nodes.FindAll(node => !_witnesses.Contains(node.Machine));
        var isSpread = data.Count >= 3 && _random.Next(2) == 0;
        var voters = Pick(isSpread ? data : _nodes, (isSpread ? data : _nodes).Count >= 5 && _random.Next(3) > 0 ? 5 : 3);
        var stores = isSpread ? data : voters.FindAll(data.Contains);
        var choices = new Protection[] { new(1, 1), new(1, 2), new(2, 1), new(2, 2), new(3, 2) }.Where(one => one.Width <= data.Count);
        Protection? protection = isSpread ? Pick(choices, 1)[0] : null;
        var (lacking, owed) = (Some(stores), new HashSet<Node>());
        var slices = Enumerable.Range(0, 4).Select(_ => Pick(stores, protection?.Width ?? stores.Count)).ToList();
        var trays = slices.ConvertAll(holders => holders.ToList());
        foreach (var (node, holders) in lacking.Select(node => (node, slices[_random.Next(slices.Count)])))
        {
            if (holders.Remove(node)) owed.Add(node);
        }

        return new Volume(name, Pick(Running.Except(_witnesses), 1)[0], voters, stores, protection, trays, slices, owed);
    }

    private VolumeRecord RecordOf(Volume volume) => VolumeRecord.Of(
        Guid.Empty, volume.Voters.Select(node => new VolumeMember(node.Name, 0) { Witness = _witnesses.Contains(node.Machine) }), "", 2000) with
    {
        Layout = volume.Protection is not { } protection ? null
            : new VolumeLayout { Protection = protection, Voters = volume.Voters.Count, Nodes = [.. volume.Stores.Select(node => new StorageNode(node.Name, node.Machine))] },
    };

    private VolumeReport ReportOf(Volume volume, string gateway)
    {
        var reached = Reached(gateway, [.. Running]);
        return VolumeStatus.Starting(volume.Name).ToReport() with
        {
            Role = gateway == volume.Owner ? "owner" : "standby",
            State = gateway == volume.Owner ? "serving" : "standby",
            Gateway = gateway,
            AvailableBytes = 1L << 30,
            Obstacle = _withoutAddress.Contains(gateway) ? "cannot hold the service address" : null,
            BehindEntries = _unready.Contains(gateway) && gateway != volume.Owner ? 5000 : 0,
            Layout = RecordOf(volume).Layout is { } layout ? Count(volume, layout, reached) : null,
            Nodes =
            [
                .. volume.Voters.Union(volume.Stores).Select(node => SketchedCluster.Up with
                {
                    Id = node.Name,
                    Role = !volume.Voters.Contains(node) ? "storage" : volume.Stores.Contains(node) ? "member" : "witness",
                    State = reached.Contains(node) ? "up" : "down",
                    IsBehind = node.IsBehind,
                    OwedSlices = volume.Owed.Contains(node) ? 1 : 0,
                    AvailableBytes = node.IsFull ? 8 << 20 : 1L << 30,
                }),
            ],
        };
    }

    // The owner's count may be from before the nodes were lost.
    private static LayoutReport Count(Volume volume, VolumeLayout layout, List<Node> reached)
    {
        var isOld = volume.Name == "v1";
        var whole = volume.Stores.FindAll(node => isOld || reached.Contains(node) && !volume.Owed.Contains(node));
        var map = new NodeMap([.. layout.Nodes.Select(node => new NodeFacts(node, Presence.Up))]);
        return LayoutReport.Of(new LayoutStatus
        {
            Layout = layout,
            IsCurrent = true,
            Domain = map.Domain,
            Survives = volume.Trays.Min(tray => map.Survives(tray.Intersect(whole).Select(node => node.Name), layout.Protection.DataColumns)),
            Nodes = [.. map.Nodes.Select(node => new StorageStanding(node, false, 1, IsLacking: !whole.Exists(one => one.Name == node.Name)))],
        });
    }

    private sealed record Node(string Name, string Machine, int Slot, bool IsBroken, bool IsFull, bool IsBehind);

    /// <param name="Trays">Where each slice should be.</param>
    /// <param name="Slices">Where it is.</param>
    private sealed record Volume(
        string Name, string Owner, List<Node> Voters, List<Node> Stores, Protection? Protection, List<List<Node>> Trays, List<List<Node>> Slices, HashSet<Node> Owed);
}
