using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Owner.Spreading;

public sealed class LayoutRulesTests
{
    private static readonly VolumeRecord Three = VolumeRecord.Of(Guid.Empty, [new("n1", 1), new("n2", 1), new("n3", 1)], "", 2000);

    private static readonly VolumeRecord Five = Three.WithLayout(Apply(Three, new LayoutRequest { Joins = [new("n4"), new("n5")] }).Layout!);

    private static IEnumerable<TestCaseData> Refusals()
    {
        yield return new(new LayoutRequest { Protection = new(4, 2) }, "4+2 needs 6 hosts, and the volume has 5");
        yield return new(new LayoutRequest { Protection = new(4, 2), Joins = [new("n6", "n5"), new("n7", "n5"), new("n4", "n5")] },
            "4+2 needs 6 nodes. Only 2 on each host count, so the volume has 5");
        yield return new(new LayoutRequest { Protection = new(1, 0) }, "one copy would not survive the loss of a node: use 2 or more, or also ask for 1 voter");
        yield return new(new LayoutRequest { Voters = 1 }, "one voter would not survive the loss of its node: use 3 or more, or also ask for protection 1");
        yield return new(new LayoutRequest { Protection = new(9, 4) }, $"a protection is {Protection.Syntax}");
        yield return new(new LayoutRequest { Voters = 7 }, "7 voters need as many nodes, and the volume has 5");
        yield return new(new LayoutRequest { Voters = 2 }, "a volume has 1, 3, 5 or 7 voters");
        yield return new(new LayoutRequest { ColdAfter = TimeSpan.FromDays(-1) }, "content is cold after at most ten years");
        yield return new(new LayoutRequest { Joins = [new("n6", "a//b")] }, $"a location is {StorageNode.LocationSyntax}");
        yield return new(new LayoutRequest { Joins = [new("n6", Weight: double.NaN)] }, "a weight is from 0.01 to 100");
        yield return new(new LayoutRequest { Leaves = [("n9", StorageState.Lost)] }, "n9 is not a node of the volume");
        yield return new(new LayoutRequest { Leaves = [("n2", StorageState.Leaving)] }, "n2 cannot leave: 2.0 TiB need other hosts, which have 1.0 TiB");
        yield return new(new LayoutRequest { Cancels = true }, "no node is being drained or removed");
    }

    [TestCaseSource(nameof(Refusals))]
    public void A_request_that_cannot_be_met_is_refused(LayoutRequest request, string refusal) => Assert.That(Apply(Five, request).Refusal, Is.EqualTo(refusal));

    [Test]
    public void The_first_layout_keeps_copies_and_voters()
    {
        Assert.That((Five.Layout!.Protection.ToString(), Five.Layout.Voters, Five.ConfigGeneration), Is.EqualTo(("3", 3, Three.ConfigGeneration + 1)));
        Assert.That(Five.AllNodes(), Is.EqualTo(new[] { "n1", "n2", "n3", "n4", "n5" }));
    }

    [Test]
    public void A_restored_volume_does_not_reuse_the_classes_that_its_files_have()
    {
        var layout = Apply(Three with { RestoredLastClass = 4 }, new LayoutRequest { Directory = (7, 1), Protection = Protection.Copies(2) }).Layout!;

        Assert.That(layout.Classes.Single().Number, Is.EqualTo(5));
    }

    [TestCase("3", false)]
    [TestCase("2+1", false)]
    [TestCase("2", true)]
    public void The_voters_follow_a_protection_that_survives_a_loss(string text, bool isOfDirectory)
    {
        Assert.That(Protection.TryParse(text, out var protection));
        var single = Changed(Five, new LayoutRequest { Protection = Protection.Copies(1), Voters = 1 });
        Assert.That(Changed(single, new LayoutRequest { Joins = [new("n6")] }).Layout!.Voters, Is.EqualTo(1));

        var request = new LayoutRequest { Protection = protection, Directory = isOfDirectory ? (7, 1) : null };
        Assert.That(Changed(Changed(single, request), new LayoutRequest { Joins = [new("n6")] }).Layout!.Voters, Is.EqualTo(3));
        Assert.That(Changed(single, request).Layout!.Voters, Is.EqualTo(3));
        Assert.That(Changed(Changed(Five, new LayoutRequest { Voters = 5 }), request).Layout!.Voters, Is.EqualTo(5));
        Assert.That(Apply(single, request with { Voters = 1 }).Refusal, Does.StartWith("one voter would not survive"));
    }

    [Test]
    public void A_volume_that_was_spread_on_two_nodes_gets_a_third_voter()
    {
        var two = VolumeRecord.Of(Guid.Empty, [new("n1", 1), new("n2", 1)], "", 2000);
        Assert.That(Changed(Changed(two, new LayoutRequest()), new LayoutRequest { Joins = [new("n3")] }).Layout!.Voters, Is.EqualTo(3));
    }

    [Test]
    public void A_protected_directory_keeps_the_voters()
    {
        var record = Changed(Five, new LayoutRequest { Protection = new(2, 1), Directory = (7, 1) });
        Assert.That(
            Apply(record, new LayoutRequest { Protection = Protection.Copies(1), Voters = 1 }).Refusal,
            Is.EqualTo("one voter would not survive the loss of its node, and a directory has protection 2+1: first let it inherit that of the volume"));
    }

    [Test]
    public void A_volume_with_a_witness_or_changing_members_is_not_spread()
    {
        var witnessed = Three with { Members = [.. Three.Members.SkipLast(1), new("w", 1) { Witness = true }] };
        Assert.That(Apply(witnessed, new LayoutRequest()).Refusal, Does.StartWith("w is a witness"));
        Assert.That(Apply(Three.ChangingTo(Three.Members), new LayoutRequest()).Refusal, Does.StartWith("the members are being changed"));
    }

    [Test]
    public void A_lost_node_is_active_again_only_when_it_joins()
    {
        var lost = Five.WithLayout(Apply(Five, new LayoutRequest { Leaves = [("n4", StorageState.Lost)] }).Layout!);
        Assert.That(Apply(lost, new LayoutRequest { Leaves = [("n4", StorageState.Draining)] }).Layout!.Find("n4")!.State, Is.EqualTo(StorageState.Lost));
        Assert.That(Apply(lost, new LayoutRequest { Joins = [new("n4")] }).Layout!.Find("n4")!.State, Is.EqualTo(StorageState.Active));
    }

    private static VolumeRecord Changed(VolumeRecord record, LayoutRequest request)
    {
        var (layout, refusal) = Apply(record, request);
        Assert.That(refusal, Is.Null);
        return record.WithLayout(layout!);
    }

    private static (VolumeLayout? Layout, string? Refusal) Apply(VolumeRecord record, LayoutRequest request)
    {
        var rules = new LayoutRules(node => node, layout => new NodeMap([.. layout.Nodes.Select(node => new NodeFacts(node, Presence.Up) { UsedBytes = 2L << 40, FreeBytes = 1L << 38 })]));
        var (layout, refusal) = rules.Apply(record, request);
        return (layout, refusal?.Message);
    }
}
