using System.Globalization;
using System.Text;
using Gateway.Replication.Backups;
using static Gateway.Replication.Tests.Backups.SampleBackup;

namespace Gateway.Replication.Tests.Backups;

public sealed class PointSearchTests
{
    [Test]
    public async Task The_latest_point_has_all_files_and_reading_changes_nothing()
    {
        var sample = await CopyAsync();
        var objects = sample.Target.Objects.Keys.ToList();
        var restored = (await sample.RestoreAsync())!;
        Assert.That((restored.Point, restored.Read.Count, restored.Warnings.Count, restored.Problem, restored.UnlistedBytes), Is.EqualTo((sample.Points[5].Id, 18, 0, (string?)null, 0L)));
        Assert.That(sample.Target.Objects.Keys, Is.EquivalentTo(objects));
        var search = (await PointSearch.OpenAsync(sample.Backup, null, default))!;
        Assert.That(search.Chains.Select(chain => (chain.First, chain.Last)), Is.EqualTo(new[] { (sample.Points[0].Id, sample.Points[2].Id), (sample.Points[3].Id, sample.Points[5].Id) }));
        Assert.That((await search.ReadAsync(sample.Points[1].Id, default)).Point.Secret, Is.EqualTo(BackedUpVolume.Secret));
    }

    [Test]
    public async Task A_time_gives_the_last_point_up_to_it([Range(0, 5)] int point)
    {
        var sample = await CopyAsync();
        var restored = (await sample.RestoreAsync(sample.Points[point].Time))!;
        Assert.That((restored.Point, restored.Read.Count, restored.Warnings.Count), Is.EqualTo((sample.Points[point].Id, 3 * point + 3, 0)));
        Assert.That((await sample.RestoreAsync(sample.Points[point].Time.AddTicks(-1)))?.Point, Is.EqualTo(sample.Points.ElementAtOrDefault(point - 1)?.Id));
    }

    [Test]
    public async Task A_volume_with_only_a_claim_has_no_point()
    {
        await using var volume = await BackedUpVolume.StartAsync(new MemoryTarget());
        Assert.That(await PointSearch.OpenAsync(volume.Backup, null, default), Is.Null);
    }

    [Test]
    public async Task A_partial_point_is_used_only_on_request([Values] bool hasWholeOne)
    {
        var target = new MemoryTarget();
        await using var volume = await BackedUpVolume.StartAsync(target);
        await volume.WriteAsync("a", 100);
        var whole = hasWholeOne ? await volume.BackUpAsync() : null;
        volume.Volume.Slices.Away = (await volume.WriteAsync("b", 200)).Id;
        await volume.WriteAsync("c", 300);
        var partial = await volume.BackUpAsync();
        var sample = new SampleBackup(target, [], volume.Files);
        Assert.That(partial.Content.MissingBytes, Is.EqualTo(200));
        Assert.That((await sample.RestoreAsync())?.Point, Is.EqualTo(whole?.Id));
        var restored = (await sample.RestoreAsync(mayBePartial: true))!;
        Assert.That((restored.Point, string.Concat(restored.Read), string.Concat(restored.Lost), restored.UnlistedBytes), Is.EqualTo((partial.Id, "ac", "b", 0L)));
    }

    [Test]
    public async Task A_point_without_its_checkpoint_is_not_even_partial()
    {
        var sample = await CopyAsync();
        sample.Forge(sample.Points[5] with { Content = new PointContent { MissingBaseBytes = 1 } });
        Assert.That((await sample.RestoreAsync(mayBePartial: true))!.Point, Is.EqualTo(sample.Points[4].Id));
    }

    [Test]
    public async Task Damaged_last_points_give_the_one_before_and_a_warning([Values(1, 3)] int damaged, [Values] bool isCut)
    {
        var sample = await CopyAsync();
        for (var point = 6 - damaged; point < 6; point++)
        {
            if (isCut) sample.Target.Objects[sample.NameOf(point)] = [];
            else sample.Target.Flip(sample.NameOf(point), 40);
        }

        var restored = (await sample.RestoreAsync())!;
        Assert.That((restored.Point, restored.Lost.Count), Is.EqualTo((sample.Points[5 - damaged].Id, 0)));
        Assert.That(restored.Warnings.Single(), Does.StartWith(sample.NameOf(5)));
    }

    [Test]
    public async Task A_missing_point_that_a_time_asks_for_gives_a_warning([Values(1, 2, 4)] int point)
    {
        var sample = await CopyAsync();
        sample.Target.Remove(sample.NameOf(point));
        var restored = (await sample.RestoreAsync(sample.Points[point].Time))!;
        Assert.That(restored.Point, Is.EqualTo(sample.Points[point - 1].Id));
        Assert.That(restored.Warnings.Single(), Does.StartWith(sample.NameOf(point)));
    }

    [Test]
    public async Task Only_damaged_points_are_not_an_empty_backup()
    {
        var sample = await CopyAsync();
        for (var point = 0; point < 6; point++) sample.Target.Flip(sample.NameOf(point), 0);
        Assert.That((await FailureOf(sample.RestoreAsync())).Message, Is.EqualTo($"{sample.NameOf(5)} in the backup is damaged, like all before it"));
    }

    [Test]
    public async Task A_broken_chain_names_the_object_and_a_time_that_works([Values(3, 4)] int point, [Values("missing point", "altered point", "journal")] string damage)
    {
        var sample = await CopyAsync();
        var journal = sample.Points[point].Journal[0];
        if (damage == "missing point") sample.Target.Remove(sample.NameOf(point));
        else if (damage == "altered point") sample.Target.Flip(sample.NameOf(point), 40);
        else sample.Damage(journal);
        var error = await FailureOf(sample.RestoreAsync());
        Assert.That(error.Fault, Is.EqualTo(BackupFault.Damaged));
        Assert.That(error.Message, Does.StartWith(damage == "journal" ? sample.Backup.NameOfPack(journal.Pack) : sample.NameOf(point)));
        Assert.That((await sample.RestoreAsync(AdviceOf(error)))!.Point, Is.EqualTo(sample.Points[point - 1].Id));
    }

    [Test]
    public async Task A_damaged_checkpoint_points_to_the_chain_before()
    {
        var sample = await CopyAsync();
        var slice = Gateway.Replication.Store.Checkpoint.Read(sample.Points[3].Base)!.AllSlices.First();
        var place = await (sample with { Files = new Dictionary<string, (Replication.Slices.SliceRef, byte[])> { ["base"] = (slice, []) } }).FindAsync("base");
        sample.Damage(place);
        var error = await FailureOf(sample.RestoreAsync());
        Assert.That(error.Message, Does.StartWith(sample.Backup.NameOfPack(place.Pack)));
        Assert.That((await sample.RestoreAsync(AdviceOf(error)))!.Point, Is.EqualTo(sample.Points[2].Id));
    }

    [Test]
    public async Task No_time_could_avoid_damage_between_two_points_of_the_same_state()
    {
        var target = new MemoryTarget();
        await using var volume = await BackedUpVolume.StartAsync(target);
        await volume.WriteAsync("a", 100);
        BackupPoint[] points = [await volume.BackUpAsync(), (await volume.Writer.TakeInventoryAsync(default))!.Point, (await volume.Writer.TakeInventoryAsync(default))!.Point];
        var sample = new SampleBackup(target, points, volume.Files);
        target.Flip(sample.NameOf(1), 40);
        var restored = (await sample.RestoreAsync())!;
        Assert.That((restored.Point, restored.Read.Count), Is.EqualTo((points[0].Id, 1)));
        Assert.That(restored.Warnings.Single(), Does.StartWith(sample.NameOf(1)));
    }

    [Test]
    public async Task A_point_that_arrived_after_the_next_writer_had_begun_is_passed_over()
    {
        var sample = await CopyAsync();
        var (late, id) = (sample.Points[5], new ObjectId(new WriterId(1, 2, 1, 0), 1));
        sample.Forge(sample.Points[4] with
        {
            Previous = sample.Points[4].Id,
            Time = late.Time.AddMinutes(1),
            WrittenAt = late.Time.AddMinutes(1),
            Journal = [],
            Catalog = [],
            Packs = [],
            Chain = late.Chain with { Last = id },
        });
        foreach (var pack in late.Packs) sample.Target.Remove(sample.Backup.NameOfPack(pack.Id));
        Assert.That((await sample.RestoreAsync())!.Point, Is.EqualTo(id));
        Assert.That((await sample.RestoreAsync(late.Time))!.Point, Is.EqualTo(sample.Points[4].Id));
    }

    [Test]
    public async Task A_newer_point_is_not_passed_over_like_a_damaged_one()
    {
        var sample = await CopyAsync();
        sample.Forge(sample.Points[5].Id, Encoding.UTF8.GetBytes("""{"format":3,"all":"different"}"""));
        Assert.That((await FailureOf(sample.RestoreAsync())).Fault, Is.EqualTo(BackupFault.TooNew));
    }

    [Test]
    public async Task The_times_of_a_target_with_versions_expose_a_backdated_point()
    {
        var sample = await CopyAsync();
        for (var point = 0; point < 6; point++) sample.Target.StoredAt[sample.NameOf(point)] = sample.Points[point].WrittenAt;
        sample.Forge(sample.Points[5] with { Time = sample.Points[0].Time });
        Assert.That((await sample.RestoreAsync(sample.Points[4].WrittenAt))!.Point, Is.EqualTo(sample.Points[4].Id));
    }

    [Test]
    public async Task A_bucket_that_was_filled_later_still_has_the_earlier_times()
    {
        var sample = await CopyAsync();
        for (var point = 0; point < 6; point++) sample.Target.StoredAt[sample.NameOf(point)] = sample.Points[5].Time.AddDays(1);
        Assert.That((await sample.RestoreAsync(sample.Points[1].Time))!.Point, Is.EqualTo(sample.Points[1].Id));
    }

    [Test]
    public async Task A_range_ends_at_a_time_that_finds_its_last_point()
    {
        var sample = await CopyAsync();
        for (var point = 0; point < 6; point++) sample.Target.StoredAt[sample.NameOf(point)] = sample.Points[point].Time.AddSeconds(20);
        var ranges = await (await PointSearch.OpenAsync(sample.Backup, null, default))!.ListRangesAsync(sample.Now, default);
        foreach (var (time, point) in ranges.SelectMany(range => (DateTimeOffset[])[range.From, range.To]).Zip([0, 2, 3, 5]))
            Assert.That((await sample.RestoreAsync(time))!.Point, Is.EqualTo(sample.Points[point].Id));
    }

    [Test]
    public async Task A_list_has_each_point_between_two_times()
    {
        var sample = await CopyAsync();
        var search = (await PointSearch.OpenAsync(sample.Backup, new PointRequest(sample.Points[4].Time, sample.Now), default))!;
        var points = await search.ListAsync(sample.Points[1].Time, sample.Now, default);
        Assert.That(points.Select(point => (point.Id, point.Time, point.SentBytes > 4500)), Is.EqualTo(sample.Points.Take(1..5).Select(point => (point.Id, point.Time, true))));
    }

    [Test]
    public async Task An_id_gives_its_point_whatever_later_ones_say([Range(0, 4)] int point)
    {
        var sample = await CopyAsync();
        sample.Forge(sample.Points[5].Id, Encoding.UTF8.GetBytes("""{"format":2}"""));
        var request = new PointRequest(DateTimeOffset.UnixEpoch, sample.Now) { Id = await sample.Backup.FindPointAsync(sample.Points[point].Id.ToShortString(), default) };
        var search = (await PointSearch.OpenAsync(sample.Backup, request, default))!;
        Assert.That((await search.FindAsync(mayBePartial: false, default))!.Id, Is.EqualTo(sample.Points[point].Id));

        sample.Target.Flip(sample.NameOf(point), 40);
        Assert.That((await FailureOf(PointSearch.OpenAsync(sample.Backup, request, default))).Message, Does.StartWith(sample.NameOf(point)));
    }

    private static DateTimeOffset AdviceOf(BackupException error) => DateTimeOffset.Parse(error.Message.Split("; try --at ")[1], CultureInfo.InvariantCulture);
}
