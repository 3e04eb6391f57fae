using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>Directories with a protection of their own.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ClassTests
{
    private static readonly VolumeLayout Plain = new() { Protection = Protection.Copies(3), Voters = 3, Nodes = [] };

    [Test]
    public async Task Each_class_gets_its_protection_across_a_takeover_and_that_of_the_volume_when_it_ends()
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.GrowAsync(6);
        await volume.ChangeAsync(Of(7, "4+2") with { ColdAfter = TimeSpan.Zero });
        await volume.ChangeAsync(Of(8, "2"));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(number => volume.WriteAsync(6, contentClass: (byte)number)));
        await volume.ReopenAsync();

        await volume.UntilAsync(() => volume.Written.CountBy(one => ProtectionOf(one.Slice.Id)).ToDictionary() is var counts
            && ((string[])["3", "4+2", "2"]).All(protection => counts.GetValueOrDefault(protection) == 6), "each class has its protection");
        await volume.UntilAsync(() => volume.Status is { Work: null, Survives: 1 }, "the weakest class counts");
        Assert.That(await volume.TryAsync(new LayoutRequest { Leaves = [("n5", StorageState.Leaving)] }), Does.Contain("4+2 needs 6 hosts"));

        await volume.ChangeAsync(new LayoutRequest { EndsClasses = [1, 2] });
        await volume.SettleAsync("3");
        await volume.CheckAsync();

        string ProtectionOf(Replication.Slices.SliceId slice) => volume.Host.Owned.NodesOf(slice) is var (nodes, k) ? $"{new Protection(k, nodes.Count - k)}" : "";
    }

    [Test]
    public void A_directory_keeps_its_number_and_no_number_is_used_again()
    {
        var layout = ClassRules.Apply(ClassRules.Apply(Plain, Of(7, "2+1")), new LayoutRequest { Directory = (7, 1), ColdAfter = TimeSpan.FromSeconds(5) });
        Assert.That(layout.Classes, Is.EqualTo(new[] { new ContentClass(1, 7, 1, SpreadVolume.Parse("2+1"), 5) }));
        Assert.That((layout.Protection, layout.ColdAfterSeconds), Is.EqualTo((Plain.Protection, Plain.ColdAfterSeconds)));

        layout = ClassRules.Apply(ClassRules.Apply(layout, new LayoutRequest { EndsClasses = [1] }), Of(7, "2"));
        Assert.That(layout.Classes.Single().Number, Is.EqualTo(2));
        Assert.That(layout.ClassOf(1).Protection, Is.EqualTo(Plain.Protection));
    }

    [Test]
    public void The_number_of_directories_is_limited()
    {
        var full = Enumerable.Range(0, ContentClass.CountMax).Aggregate(Plain, (layout, at) => ClassRules.Apply(layout, Of((ulong)at + 2, "2")));
        Assert.That(ClassRules.Check(full, Of(2, "3")), Is.Null);
        Assert.That(ClassRules.Check(full, Of(99, "3")), Does.StartWith("at most 16 directories"));
        Assert.That(ClassRules.Check(Plain with { LastClass = ContentClass.NumberMax }, Of(2, "3")), Does.StartWith("127 directories"));
    }

    [TestCase(0)]
    [TestCase(127)]
    public void The_row_of_a_tray_keeps_its_class(byte number)
    {
        var tray = new Tray(new TrayId(1, TrayId.FirstOpened), 5, [Shard.FirstCopy("n1")]) { Class = number, Pending = [Shard.FirstCopy("n2")] };
        Assert.That(TrayRows.Read(tray.Id, TrayRows.ToValue(tray)).Class, Is.EqualTo(number));
    }

    private static LayoutRequest Of(ulong directory, string protection) => new() { Directory = (directory, 1), Protection = SpreadVolume.Parse(protection) };
}
