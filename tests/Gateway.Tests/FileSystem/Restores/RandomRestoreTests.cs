using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.Tests.FileSystem.Quotas;

namespace Gateway.Tests.FileSystem.Restores;

/// <summary>Random changes with few names, so that every kind of inode replaces every other.</summary>
[TestFixture]
public sealed class RandomRestoreTests : QuotaFixture
{
    [Test]
    public async Task The_volume_becomes_exactly_what_it_was([Range(1, 40)] int seed)
    {
        var (random, states) = (new Random(seed), new List<(long Second, string Text, long Inodes)>());
        for (var round = 0; round < 8; round++)
        {
            for (var step = 0; step < 40; step++) await ChangeAsync(random);
            await SettleAsync();
            states.Add((Later(), await DescribeAsync(Tree.Root), await CountInodesAsync()));
            if (round < 2) continue;

            var wanted = states[random.Next(states.Count)];
            var dryRun = await RestoreAsync(new RestoreOrder("/", wanted.Second) { IsDryRun = true });
            var restored = await RestoreAsync("/", wanted.Second);
            Assert.That(restored.Status, Is.EqualTo(FileStatus.Ok));
            Assert.That((await DescribeAsync(Tree.Root), await CountInodesAsync()), Is.EqualTo((wanted.Text, wanted.Inodes)), $"round {round}");
            Assert.That(dryRun.Changes.Paths, Is.EquivalentTo(restored.Changes.Paths), $"round {round}");
            Assert.That(restored.Changes.SplitFiles, Is.Zero, "Nothing is outside the volume.");
            Assert.That(Tree.Quotas.Verify(default), Is.Empty);
        }
    }

    [Test]
    public async Task A_backup_makes_the_volume_exactly_what_it_was([Range(1, 12)] int seed)
    {
        var (random, states) = (new Random(seed), new List<(MemoryBackup Backup, string Text, long Inodes)>());
        for (var round = 0; round < 6; round++)
        {
            for (var step = 0; step < 40; step++) await ChangeAsync(random);
            await SettleAsync();
            states.Add((await MemoryBackup.TakeAsync(Store), await DescribeAsync(Tree.Root), await CountInodesAsync()));
            if (round < 2) continue;

            var wanted = states[random.Next(states.Count)];
            var order = new RestoreOrder("/", null) { Backup = wanted.Backup };
            var (dryRun, restored) = (await RestoreAsync(order with { IsDryRun = true }), await RestoreAsync(order));
            Assert.That(restored.Status, Is.EqualTo(FileStatus.Ok));
            Assert.That((await DescribeAsync(Tree.Root), await CountInodesAsync()), Is.EqualTo((wanted.Text, wanted.Inodes)), $"round {round}");
            Assert.That(dryRun.Changes.Paths, Is.EquivalentTo(restored.Changes.Paths), $"round {round}");
            await SettleAsync();
            Assert.That(Tree.Quotas.Verify(default), Is.Empty);
        }
    }

    private async Task ChangeAsync(Random random)
    {
        var (directory, name) = await PickAsync(random);
        var (other, otherName) = await PickAsync(random);
        var found = (await Tree.Directories.LookupAsync(directory, name, Root)).Attributes.Inode;
        await (random.Next(16) switch
        {
            < 3 => Tree.Inodes.MakeDirectoryAsync(directory, name, default, Root).AsTask(),
            < 5 => Tree.Inodes.CreateAsync(directory, name, CreateMode.Guarded, default, 0, Root).AsTask(),
            5 => Tree.Inodes.MakeSymbolicLinkAsync(directory, name, otherName, default, Root).AsTask(),
            6 => Tree.Names.LinkAsync(found, other, otherName, Root).AsTask(),
            < 10 => Tree.Names.RenameAsync(directory, name, other, otherName, Root).AsTask(),
            < 12 => Tree.Names.RemoveAsync(directory, name, found, Root).AsTask(),
            12 => SetAsync(found, new() { Mode = (uint)random.Next(0x200), Uid = (uint)random.Next(3) }),
            13 => Tree.Streams.MakeAsync(found, otherName, Root).AsTask(),
            14 => Tree.Quotas.SetAsync(Of(directory), new(HardBytes: random.Next(2) << 30)).AsTask(),
            _ => (Task)WriteAsync(found, random.Next(9), Pattern(random.Next(), random.Next(2) == 0 ? 9 : 50_000)),
        });
    }
}
