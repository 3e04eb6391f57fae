using Gateway.Replication.Backups;

namespace Gateway.Replication.Tests.Backups;

internal sealed class InventoryTests
{
    [Test]
    public async Task Nothing_is_deleted_while_a_restore_reads()
    {
        var target = new MemoryTarget();
        var options = new BackupOptions { ChainPointsMax = 1, Retention = new RetentionPolicy(1, 0) };
        await using var volume = await BackedUpVolume.StartAsync(target, options);
        var names = new List<string>();
        for (var points = 0; points < 4; points++)
        {
            await volume.WriteAsync($"file-{points}", 100_000);
            names.Add(volume.Backup.NameOfPoint((await volume.BackUpAsync()).Id));
            volume.Time.Advance(TimeSpan.FromDays(2));
        }

        var inventory = (await volume.Writer.TakeInventoryAsync(default))!;
        foreach (var isRead in (bool[])[true, false])
        {
            inventory.IsRead = () => isRead;
            await inventory.CleanAsync(renewsLocks: false, default);
            Assert.That(target.Objects.ContainsKey(names[0]), Is.EqualTo(isRead));
        }
    }

    [Test]
    public async Task A_check_that_gives_its_memory_back_after_each_object_reads_them_all()
    {
        var target = new MemoryTarget();
        await using var volume = await BackedUpVolume.StartAsync(target, new BackupOptions { PackBytes = 4 << 20 });
        for (var file = 0; file < 12; file++) await volume.WriteAsync($"file-{file}", 1 << 20);
        var point = await volume.BackUpAsync();
        var damaged = point.Packs[^2].Id;
        target.Objects[volume.Backup.NameOfPack(damaged)][1000] ^= 1;
        var (inventory, turns) = ((await volume.Writer.TakeInventoryAsync(default))!, 0);
        var whole = await inventory.ReadAsync(1, 0, default);

        inventory.InTurnAsync = read =>
        {
            turns++;
            return read(new WriterMemory(WriterMemory.BytesMin, new SparePacks()), () => false);
        };
        var found = await inventory.ReadAsync(1, 0, default);

        Assert.That(found.Damaged, Is.EqualTo([damaged]).And.EqualTo(whole.Damaged));
        Assert.That(found.Bytes, Is.EqualTo(whole.Bytes));
        Assert.That(turns, Is.GreaterThan(point.Packs.Count));
    }
}
