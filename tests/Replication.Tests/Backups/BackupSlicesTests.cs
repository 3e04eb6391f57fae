using Gateway.MemoryStores;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows;
using static Gateway.Replication.Tests.Backups.SampleBackup;

namespace Gateway.Replication.Tests.Backups;

public sealed class BackupSlicesTests
{
    [Test]
    public async Task Reading_all_costs_one_request_for_each_pack()
    {
        var target = new MemoryTarget();
        await using var volume = await BackedUpVolume.StartAsync(target, new BackupOptions { PackBytes = 2 << 20 });
        for (var file = 0; file < 120; file++) await volume.WriteAsync($"{file}", file == 60 ? 4 << 20 : 100_000);
        var sample = new SampleBackup(target, [await volume.BackUpAsync()], volume.Files);
        target.Reads.Clear();
        Assert.That((await sample.RestoreAsync())!.Read, Has.Count.EqualTo(120));

        // The others are for the marker, the point, the catalog and the journal.
        Assert.That(target.Reads, Has.Count.EqualTo(sample.Points[0].Packs.Count + 4));
    }

    [Test]
    public async Task A_damaged_frame_costs_one_file_and_names_its_pack()
    {
        var sample = await CopyAsync();
        var place = await sample.FindAsync("holiday-4-1");
        sample.Damage(place);
        var restored = (await sample.RestoreAsync())!;
        Assert.That((restored.Lost.Single(), restored.Problem), Is.EqualTo(("holiday-4-1", sample.Backup.NameOfPack(place.Pack))));
    }

    [Test]
    public async Task A_damaged_part_of_the_catalog_costs_its_files_and_is_counted()
    {
        var sample = await CopyAsync();
        var place = sample.Points[4].Catalog.Single();
        sample.Damage(place);
        var restored = (await sample.RestoreAsync())!;
        Assert.That(restored.Lost, Has.Count.EqualTo(3).And.All.StartsWith("holiday-4-"));
        Assert.That((restored.Problem, restored.UnlistedBytes), Is.EqualTo((sample.Backup.NameOfPack(place.Pack), 4500L)));
    }

    [Test]
    public async Task The_newest_catalog_stands_in_for_a_damaged_one()
    {
        var sample = await CopyAsync();
        sample.Damage(sample.Points[1].Catalog.Single());
        Assert.That((await sample.RestoreAsync(sample.Points[2].Time))!.Read, Has.Count.EqualTo(9));
    }

    [Test]
    public async Task An_old_point_gets_a_slice_from_the_pack_that_has_repaired_it()
    {
        var target = new MemoryTarget();
        await using var volume = await BackedUpVolume.StartAsync(target);
        await volume.WriteAsync("a", 1000);
        var sample = new SampleBackup(target, [await volume.BackUpAsync()], volume.Files);
        var place = await sample.FindAsync("a");
        sample.Damage(place);
        volume.Writer.NoteDamage([place.Pack]);
        await volume.BackUpAsync();
        var restored = (await sample.RestoreAsync(sample.Points[0].Time))!;
        Assert.That((restored.Point, restored.Read.Count), Is.EqualTo((sample.Points[0].Id, 1)));
    }

    [Test]
    public async Task A_later_point_that_cannot_be_understood_does_not_stop_an_earlier_one()
    {
        var sample = await CopyAsync();
        sample.Damage(await sample.FindAsync("holiday-4-1"));
        for (var point = 0; point < 6; point++) sample.Target.StoredAt[sample.NameOf(point)] = sample.Points[point].WrittenAt;
        sample.Forge(sample.Points[5] with { Format = 2 });
        Assert.That((await sample.RestoreAsync(sample.Points[4].Time))!.Lost.Single(), Is.EqualTo("holiday-4-1"));
    }

    [Test]
    public async Task A_catalog_that_points_to_another_frame_gives_no_wrong_content()
    {
        var sample = await CopyAsync();
        var batch = new RowBatchWriter();
        batch.Put(new PlacedSlice(sample.Files["holiday-0-0"].Slice, await sample.FindAsync("holiday-0-1")));
        sample.Forge(sample.Points[5] with { Catalog = [.. sample.Points[5].Catalog, sample.ForgeFrame(batch.Written.ToArray())] });
        Assert.That((await sample.RestoreAsync())!.Lost.Single(), Is.EqualTo("holiday-0-0"));
    }

    [Test]
    public async Task A_request_that_fails_is_never_taken_for_damage([Values(2, 4, 5)] int point)
    {
        // The damage makes the first case read the newest catalog too.
        var original = await CopyAsync();
        original.Damage(original.Points[1].Catalog.Single());
        await original.RestoreAsync(original.Points[point].Time);
        for (var failing = 1; failing <= original.Target.Requests; failing++)
        {
            var sample = original.Copy();
            sample.Target.IsAway = request => request == failing;
            try
            {
                // The request may have been one ahead, whose answer was not needed.
                var restored = (await sample.RestoreAsync(sample.Points[point].Time))!;
                Assert.That((restored.Point, restored.Lost.Count, restored.Warnings.Count), Is.EqualTo((sample.Points[point].Id, 0, 0)));
            }
            catch (BackupException error)
            {
                Assert.That(error.Fault, Is.EqualTo(BackupFault.Unreachable), error.Message);
            }
        }
    }

    [Test]
    public async Task Reading_goes_on_when_the_target_is_back()
    {
        var sample = await CopyAsync();
        sample.Damage(sample.Points[1].Catalog.Single());
        var found = await (await PointSearch.OpenAsync(sample.Backup, null, default))!.ReadAsync(sample.Points[2].Id, default);
        var spares = 0;
        await using var slices = await found.OpenSlicesAsync(new MemoryRowStore(), OpenSpare, default);
        foreach (var (slice, content) in new[] { sample.Files["holiday-0-0"], sample.Files["holiday-1-0"], sample.Files["holiday-1-2"] })
        {
            sample.Target.IsAway = _ => true;
            Assert.That((await FailureOf(slices.ReadAsync(slice, isBulk: false, default))).Fault, Is.EqualTo(BackupFault.Unreachable));
            sample.Target.IsAway = _ => false;
            Assert.That(await slices.ReadAsync(slice, isBulk: false, default), Is.EqualTo(content));
        }

        Assert.That(spares, Is.EqualTo(1));
        await slices.DisposeAsync();

        IRowStore OpenSpare()
        {
            spares++;
            return new MemoryRowStore();
        }
    }

    [Test]
    public async Task A_catalog_from_an_earlier_point_is_only_completed()
    {
        var (sample, catalog) = (await CopyAsync(), new MemoryRowStore());
        var search = (await PointSearch.OpenAsync(sample.Backup, null, default))!;
        foreach (var (point, reads) in new[] { (4, 2), (5, 1), (5, 0), (0, 1) })
        {
            var found = await search.ReadAsync(sample.Points[point].Id, default);
            sample.Target.Reads.Clear();
            await using var slices = await found.OpenSlicesAsync(catalog, () => new MemoryRowStore(), default);
            Assert.That((sample.Target.Reads.Count, sample.Files.Values.Count(file => slices.Has(file.Slice))), Is.EqualTo((reads, 3 * point + 3)));
        }
    }
}
