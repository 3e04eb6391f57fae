using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Owner.Replicas;

/// <summary>The free space of a volume, as calculated from the reports of its nodes. All numbers are in MiB.</summary>
public sealed class NodeSpaceTests
{
    private static readonly Guid Disk = new("00000000-0000-4000-8000-000000000001");
    private static readonly Guid Other = new("00000000-0000-4000-8000-000000000002");

    private readonly OwedSlices _owed = new();

    [Test]
    public void Nodes_on_one_disk_divide_it() =>
        Assert.That(Decide(On(Disk, 2400), On(Disk, 2400), On(Disk, 2400)), Is.EqualTo(new StoreSpace(800, 800, 800)));

    [Test]
    public void Nodes_on_disks_of_their_own_do_not() =>
        Assert.That(Decide(On(Disk, 900), On(Other, 800), On(Guid.Empty, 700)).AvailableBytes, Is.EqualTo(800), "two of three are enough");

    [Test]
    public void Nodes_that_cannot_tell_their_disk_are_taken_to_have_it_alone() =>
        Assert.That(Decide(On(Guid.Empty, 900), On(Guid.Empty, 900), On(Guid.Empty, 900)).AvailableBytes, Is.EqualTo(900));

    [Test]
    public void Two_nodes_on_one_disk_and_one_elsewhere_are_as_good_as_the_second_best() =>
        Assert.That(Decide(On(Disk, 1000), On(Disk, 1000), On(Other, 700)).AvailableBytes, Is.EqualTo(500));

    [Test]
    public void Space_that_is_set_aside_for_one_node_counts_with_that_of_the_others() =>
        Assert.That(Decide(On(Disk, 300, 30), On(Disk, 300, 20), On(Disk, 300, 10)).AvailableBytes, Is.EqualTo(120));

    [Test]
    public void What_is_kept_is_used_and_both_are_all()
    {
        var kept = On(Disk, 300) with { KeptBytes = 50 };
        Assert.That(Decide(kept, kept, kept), Is.EqualTo(new StoreSpace(150, 100, 100)));
    }

    [Test]
    public void A_node_that_is_away_gets_its_copies_later()
    {
        var away = On(Disk, 900) with { IsAway = true };
        Assert.That(Decide(On(Disk, 900), On(Disk, 900), away).AvailableBytes, Is.EqualTo(300));
        var peer = _last[2];
        for (ulong at = 1; at <= 3; at++) _owed.Add(peer, new SliceRef(new SliceId(1, at), 30, 0));
        Assert.That(NodeSpace.Decide(_last, _owed)!.Value.AvailableBytes, Is.EqualTo(270));
    }

    [Test]
    public void A_full_node_is_no_room_and_two_are_a_full_volume()
    {
        var full = On(Other, 0);
        Assert.That(Decide(On(Disk, 900), On(Guid.Empty, 900), full).AvailableBytes, Is.EqualTo(900));
        Assert.That(Decide(On(Disk, 900), full, full).AvailableBytes, Is.Zero);
    }

    [TestCase(0, -100)]
    [TestCase(20, -80)]
    [TestCase(120, 20)]
    public void Space_goes_to_a_missing_reserve_first(int own, int available) =>
        Assert.That(NodeSpace.Decide(PeersOf(On(Disk, -300, own), On(Disk, -300, own), On(Disk, -300, own)), _owed)!.Value.AvailableBytes, Is.EqualTo(available));

    [Test]
    public void Too_few_answers_decide_nothing()
    {
        var away = On(Disk, 900) with { IsAway = true };
        Assert.That(NodeSpace.Decide(PeersOf(On(Disk, 900), away, away), _owed), Is.Null);
    }

    [Test]
    public void A_node_tells_what_still_fits_on_it()
    {
        Decide(On(Disk, 1000), On(Disk, 1000), On(Other, 700));
        Assert.That(_last.Select(peer => peer.AvailableBytes), Is.EqualTo(new[] { 500, 500, 700 }));
    }

    private VolumePeers _last = null!;

    private static Told On(Guid disk, long shared, long own = 0) => new(disk, shared, own);

    private StoreSpace Decide(params Told[] nodes) => NodeSpace.Decide(_last = PeersOf(nodes), _owed)!.Value.ForClients;

    private static VolumePeers PeersOf(params Told[] nodes)
    {
        var options = new ReplicationOptions
        {
            Volume = "v",
            Nodes = [.. nodes.Select((_, at) => new NodeAddress($"n{at}", "127.0.0.1", 1))],
            Trust = new LinkTrust(ClusterSecret.FromKey(new byte[32])),
            OwnerAddress = "test",
            RowsDirectory = "unused",
        };
        var record = new VolumeRecord
        {
            VolumeId = Guid.Empty,
            Epoch = 1,
            OwnerId = 1,
            OwnerAddress = "test",
            ConfigGeneration = 1,
            Members = [.. options.Nodes.Select(node => node.ToMember())],
            LeaseMilliseconds = 2000,
        };
        var peers = new VolumePeers(record);
        foreach (var (node, told) in options.Nodes.Zip(nodes))
        {
            peers.Add(new NodePeer(Guid.Empty, node, options, TimeProvider.System, NullLogger.Instance)
            {
                FreeSpace = new NodeFreeSpace(told.Disk, told.SharedBytes, told.OwnBytes),
                Condition = told.IsAway
                    ? null
                    : new NodeCondition { Outcome = NodeOutcome.Ok, SliceBytes = told.KeptBytes, Full = Math.Max(0, told.SharedBytes) + told.OwnBytes == 0 },
            });
        }

        peers.Use(record);
        return peers;
    }

    private sealed record Told(Guid Disk, long SharedBytes, long OwnBytes)
    {
        public long KeptBytes { get; init; }

        public bool IsAway { get; init; }
    }
}
