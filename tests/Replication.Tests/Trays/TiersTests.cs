using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Trays;

/// <summary>SSDs of 1 GiB beside spinning disks of 100 GiB.</summary>
public sealed class TiersTests
{
    private const string Two = "aSsd aHdd bSsd bHdd";

    private static readonly Protection Three = Protection.Copies(3);

    [TestCase($"{Two} cSsd cHdd", false, "aHdd bHdd cHdd")]
    [TestCase($"{Two} cSsd cHdd", true, "aSsd bSsd cSsd")]
    [TestCase($"{Two} cSsd", false, "aHdd bHdd cSsd")]
    [TestCase($"{Two} aSsd2 cHdd", true, "aSsd2? bSsd cHdd")]
    [TestCase($"{Two} cSsd cHdd:gone", false, "aHdd bHdd cSsd")]
    [TestCase($"{Two} cSsd:gone cHdd:gone", false, "aHdd bHdd")]
    [TestCase(Two, false, "aHdd (aSsd bHdd|bHdd bSsd)")]
    public void Hosts_count_before_kinds(string nodes, bool isSmall, string chosen) => Assert.That(
        Enumerable.Range(0, 20).Select(seed => string.Join(' ', new NodeChoice(Maps.Of(nodes), new Random(seed)).Choose(Three, [], 3, node => node.Stays ? 0 : null, isSmall).Order())),
        Is.All.Match($"^{chosen}$"));

    [TestCase($"{Two} cSsd cHdd", ExpectedResult = 100.75)]
    [TestCase($"{Two} cSsd:full cHdd", ExpectedResult = 100)]
    [TestCase($"{Two} cSsd cHdd:gone", ExpectedResult = 100.75)]
    [TestCase($"{Two} cSsd:gone cHdd:gone", ExpectedResult = 100.75)]
    [TestCase($"{Two} cSsd:lost cHdd:lost", ExpectedResult = 100.75)]
    [TestCase($"{Two} cSsd cHdd:full", ExpectedResult = 0.75)]
    [TestCase(Two, ExpectedResult = 1.5)]
    public double An_ssd_limits_the_volume_only_if_a_copy_has_no_other_place(string nodes) => (double)Maps.Of(nodes).Fits(Three) / Maps.FreeBytes;

    [TestCase($"{Two} cSsd", ExpectedResult = "c")]
    [TestCase("aSsd aHdd bSsd c", ExpectedResult = "b c")]
    [TestCase($"{Two} cSsd cHdd", ExpectedResult = "")]
    [TestCase($"{Two} cSsd cHdd:gone", ExpectedResult = "")]
    [TestCase($"{Two} cSsd dHdd", ExpectedResult = "")]
    [TestCase("aHdd bHdd cSsd", ExpectedResult = "")]
    public string A_host_that_lacks_its_spinning_disk_is_named(string nodes) => string.Join(' ', Tiers.FindLimitingHosts(Maps.Of(nodes), Three));

    [Test]
    public void A_rebuild_counts_what_earlier_rounds_put_on_the_ssd([Values] bool isFirst)
    {
        var map = Maps.Of($"{Two} cSsd cHdd:gone");
        var tray = new Tray(default, 0, [.. "aHdd bHdd cHdd".Split(' ').Select(Shard.FirstCopy)]);
        var (first, second) = (new TrayPlan(map, Three, 100, new Random(1)), new TrayPlan(map, Three, 100, new Random(1)));
        if (!isFirst) second.NoteUnreported(Rebuild(first)!);

        Assert.That(Rebuild(second), isFirst ? Is.Not.Null : Is.Null);

        TrayChange? Rebuild(TrayPlan plan) => plan.Decide(tray, Maps.FreeBytes / 2, isCold: false, MoveReason.Rebuild);
    }

    [TestCase("aHdd bSsd", false, 0.1, ExpectedResult = "aHdd bHdd")]
    [TestCase("aHdd bHdd", false, 0.1, ExpectedResult = null)]
    [TestCase("aHdd aSsd", false, 0.1, ExpectedResult = null)]
    [TestCase("aHdd bSsd", true, 0.1, ExpectedResult = "aSsd bSsd")]
    [TestCase("aHdd bSsd", true, 0.8, ExpectedResult = null)]
    [TestCase("aHdd bSsd", true, 0.95, ExpectedResult = "aHdd bHdd")]
    public string? A_shard_moves_to_its_tier_within_its_host(string shards, bool isSmall, double fill)
    {
        var map = new NodeMap([.. Maps.Of(Two).Nodes.Select(node => node.IsFastTier ? node with { UsedBytes = (long)(node.FreeBytes * fill / (1 - fill)) } : node)]);
        var tray = new Tray(default, 0, [.. shards.Split(' ').Select(Shard.FirstCopy)]) { IsSmall = isSmall };
        var change = new TrayPlan(map, tray.Protection, 100, new Random(1)).Balance(tray, 1 << 20);
        return change is null ? null : string.Join(' ', change.Target.Select(shard => shard.Node));
    }
}
