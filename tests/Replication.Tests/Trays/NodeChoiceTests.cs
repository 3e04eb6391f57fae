using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Trays;

public sealed class NodeChoiceTests
{
    [Test]
    public void Copies_go_to_different_zones_then_racks_then_hosts()
    {
        string[] locations = ["z1/r1/a", "z1/r1/a", "z1/r1/b", "z1/r2/c", "z2/r3/d"];
        var map = new NodeMap([.. locations.Select((location, at) => new NodeFacts(new StorageNode($"n{at}", location), Presence.Up) { FreeBytes = 1 << 30 })]);
        for (var seed = 0; seed < 50; seed++) Assert.That(new NodeChoice(map, new Random(seed)).Choose(Protection.Copies(3), [], 3, _ => 0), Does.Contain("n3").And.Contain("n4"));
    }

    // It computes for seconds on one thread, which gets little of a busy core beside the many threads of other tests.
    [Test, NonParallelizable]
    public void A_hundred_unequal_disks_fill_evenly_and_a_tray_stays_among_neighbours()
    {
        var random = new Random(1);
        var nodes = Enumerable.Range(0, 100).Select(at => new NodeFacts(new StorageNode($"n{at}", $"h{at}"), Presence.Up) { FreeBytes = 100 * (1 + at % 4) }).ToArray();
        var partners = new HashSet<string>();
        for (var tray = 0; tray < 25_000 * 0.8 / 3; tray++)
        {
            var chosen = new NodeChoice(new NodeMap(nodes), random).Choose(Protection.Copies(3), [], 3, node => node.FreeBytes > 0 ? 0 : null);
            if (chosen.Contains("n3")) partners.UnionWith(chosen);
            nodes = Array.ConvertAll(nodes, node => chosen.Contains(node.Name) ? node with { FreeBytes = node.FreeBytes - 1, UsedBytes = node.UsedBytes + 1 } : node);
        }

        Assert.That(nodes.Select(node => 100 * node.UsedBytes / (node.UsedBytes + node.FreeBytes)), Is.All.InRange(72, 88));
        Assert.That(partners, Has.Count.InRange(16, 31));
    }
}
