using Gateway.Replication.Disks;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>Three hosts. The first voters, n0 to n2, turn out to spin, and n3 to n5 are the SSDs beside them.</summary>
[Category("Slow")]
public sealed class TierTests
{
    private static readonly string[] Spinning = ["n0", "n1", "n2"];
    private static readonly string[] Solid = ["n3", "n4", "n5"];

    [Test]
    public async Task Votes_and_content_find_their_disks_and_a_new_owner_knows_them()
    {
        await using var volume = await SpreadVolume.StartAsync(6, capacityBytes: 100L << 30);
        await volume.ChangeAsync(new LayoutRequest { Joins = [.. Enumerable.Range(0, 6).Select(at => new JoiningNode($"n{at}", $"host{at % 3}"))] });
        await volume.GrowAsync(6);
        await volume.WriteAsync(4, Tiers.SmallBytes);

        foreach (var node in Spinning) volume[node].Disk = new NodeDisk(DiskKind.Hdd);
        foreach (var node in Solid) volume[node].Disk = new NodeDisk(DiskKind.Ssd);
        await volume.UntilAsync(() => volume.Host.Owned.Record.Members.All(member => Solid.Contains(member.NodeId)), "the SSDs vote");
        await volume.UntilAsync(AreInPlace, "earlier content has moved");
        await volume.WriteAsync(3, 1000);
        await volume.WriteAsync(3, Tiers.SmallBytes);
        Assert.That(AreInPlace());

        await volume.NodeOf("n2").StopAsync();
        await volume.NodeOf("n5").StopAsync();
        await volume.CheckAsync();
        await volume.UntilAsync(() => volume.Status.Nodes.Count(node => node.Facts.Presence == Presence.Up) == 4, "the others have reported");
        await volume.WriteAsync(3, Tiers.SmallBytes);
        Assert.That(volume.Host.Owned.NodesOf(volume.Written[^1].Slice.Id).Nodes, Is.EquivalentTo(Spinning));

        bool AreInPlace() => volume.Written.TrueForAll(
            one => volume.Host.Owned.NodesOf(one.Slice.Id).Nodes.Order().SequenceEqual(one.Slice.Length < Tiers.SmallBytes ? Solid : Spinning));
    }
}
