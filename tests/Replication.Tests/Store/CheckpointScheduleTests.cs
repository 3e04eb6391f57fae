using Gateway.Replication.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Store;

public sealed class CheckpointScheduleTests
{
    private const int Early = 1000;

    [TestCase(2000, 1000, ExpectedResult = "001000")]
    [TestCase(2000, 999, ExpectedResult = "000000")]
    [TestCase(9000, 8000, ExpectedResult = "001000")]
    [TestCase(9000, 7999, ExpectedResult = "000000")]
    [TestCase(1200, 999, ExpectedResult = "000000")]
    public async Task<string> A_pause_begins_a_checkpoint_that_is_near_its_time_and_far_from_the_last(int distance, int journalBytes)
    {
        await using var volume = await Volume.StartAsync();
        await using var schedule = ScheduleOf(volume, distance);

        schedule.Advance(journalBytes, volume.Rows);

        return Ticks(schedule, 6);
    }

    [Test]
    public async Task A_change_begins_the_pause_anew()
    {
        await using var volume = await Volume.StartAsync();
        await using var schedule = ScheduleOf(volume, 2 * Early);

        for (var change = 0; change < 5; change++)
        {
            schedule.Advance(Early + change, volume.Rows);
            Assert.That(Ticks(schedule, 2), Is.EqualTo("00"));
        }

        Assert.That(schedule.Tick(), Is.True);
    }

    [Test]
    public async Task A_pause_does_not_repeat_a_checkpoint_that_has_failed()
    {
        await using var volume = await Volume.StartAsync();
        await using var schedule = ScheduleOf(volume, 2 * Early);
        await volume.Execute(context => context.Put([1], new byte[100]));
        schedule.Advance(Early, volume.Rows);
        volume.Slices.Space = new StoreSpace(1 << 30, 0, 0);

        Assert.That(await schedule.RunAsync(), Is.Null);

        Assert.That(Ticks(schedule, 6), Is.EqualTo("000000"));
    }

    [TestCase(15 << 20, ExpectedResult = -1)]
    [TestCase(16 << 20, ExpectedResult = 59)]
    public async Task<int> A_long_pause_begins_a_checkpoint_only_for_a_journal_that_is_worth_it(int journalBytes)
    {
        await using var volume = await Volume.StartAsync(slices: new MemorySlices { Space = new StoreSpace(1L << 40, 1L << 40, 1L << 40) });
        await using var schedule = ScheduleOf(volume, 256 << 20);

        schedule.Advance(journalBytes, volume.Rows);

        return Ticks(schedule, 200).LastIndexOf('1');
    }

    [Test]
    public async Task The_older_checkpoint_of_a_full_volume_makes_space([Values("", "as many rows", "damage", "doubt", "too soon")] string obstacle)
    {
        await using var volume = await Volume.StartAsync(new VolumeStoreOptions { LayeredBytesMin = 0 }, time: new ManualTime());
        await using var schedule = ScheduleOf(volume, 256 << 20);
        Checkpoint? newer = null;
        for (byte round = 0; round < 4; round++)
        {
            for (byte row = 0; row < (round == 0 ? 200 : 30); row++) await volume.Execute(context => context.Put([1, row], [round, .. new byte[100]]));
            newer = await volume.Store.WriteCheckpointAsync();
        }

        for (byte row = 0; obstacle != "as many rows" && row < 100; row++) await volume.Execute(context => context.Delete([1, row]));
        volume.Slices.Space = new StoreSpace(1 << 30, 0, 0);
        await schedule.RunAsync();
        if (obstacle == "damage") volume.Slices.Corrupt(newer!.AllSlices.First().Id);
        if (obstacle == "doubt") schedule.Doubt(newer!.BaseIndex);

        Ticks(schedule, obstacle == "too soon" ? 29 : 30);
        for (var attempt = 0; attempt < 3; attempt++) await schedule.RunAsync();

        Assert.That(volume.Slices.Stored, Is.SupersetOf(newer!.AllSlices.Select(slice => slice.Id)).And.Count.EqualTo(obstacle == "" ? 2 : 4));
    }

    private static CheckpointSchedule ScheduleOf(Volume volume, int distance) => new(
        new VolumeStoreOptions { CheckpointBytesMin = distance, CheckpointEarlyBytes = Early },
        new CheckpointWriter(volume.Store, volume.Rows, volume.Slices, volume.Journal, new()), volume.Slices, NullLogger.Instance);

    // 1 for each tick that has begun a checkpoint.
    private static string Ticks(CheckpointSchedule schedule, int count) =>
        string.Concat(Enumerable.Range(0, count).Select(_ => schedule.Tick() ? '1' : '0'));
}
