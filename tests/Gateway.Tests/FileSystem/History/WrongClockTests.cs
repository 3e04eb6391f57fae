using System.Buffers;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store.History;

namespace Gateway.Tests.FileSystem.History;

/// <summary>A clock that was wrong for a while, and is right again.</summary>
public sealed class WrongClockTests : HistoryFixture
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private Timestamp Stamp => new(Timestamp.NanosecondsNow(Time));

    [TearDown]
    public void SetRight() => Time.IsAhead = TimeSpan.Zero;

    [Test]
    public async Task Later_changes_get_the_right_time([Values(1, -1)] int days)
    {
        Time.IsAhead = days * Day;
        var old = await CreateAsync(Tree.Root, "old");
        SetRight();

        var made = await CreateAsync(Tree.Root, "new");
        await OkAsync(Tree.Attributes.SetAsync(old, Mode(0x180), null, Root));
        Assert.That((await AttributesAsync(made)).ModifyTime, Is.EqualTo(Stamp));
        Assert.That((await AttributesAsync(Tree.Root)).ModifyTime, Is.EqualTo(Stamp));
        Assert.That((await AttributesAsync(old)).ChangeTime, Is.EqualTo(Stamp));
    }

    [Test]
    public async Task Each_write_to_a_file_from_the_future_gets_another_right_time([Values] WriteStability stability)
    {
        Time.IsAhead = Day;
        var file = await CreateAsync(Tree.Root, "f");
        SetRight();

        var times = new List<Timestamp>();
        for (var write = 0; write < 3; write++)
        {
            await WriteAsync(file, write, [1], stability);
            var shown = await AttributesAsync(file);
            Assert.That(shown.ModifyTime.Seconds, Is.EqualTo(Now));
            times.Add(shown.ChangeTime);
        }

        Assert.That(times, Is.Unique.And.Ordered);
        Assert.That(times[0], Is.EqualTo(Stamp));
        await Tree.FlushAsync();
        await ReopenAsync();
        Assert.That((await AttributesAsync(file)).ChangeTime, Is.EqualTo(times[^1]));
    }

    [Test]
    public async Task A_clock_that_was_never_set_is_not_followed()
    {
        await CreateAsync(Tree.Root, "before");
        var before = Stamp;
        Time.IsAhead = -Day * 365 * 50;
        Assert.That((await AttributesAsync(await CreateAsync(Tree.Root, "f"))).ModifyTime, Is.EqualTo(before));
    }

    [Test]
    public async Task The_schedule_goes_on_and_takes_one_snapshot_for_each_jump([Values(1, -1, -365 * 50)] int days)
    {
        var snapshots = Tree.History!.Snapshots;
        await snapshots.SetScheduleAsync(new SnapshotSchedule(Hourly: 10, Daily: 0, Weekly: 0, Monthly: 0));
        await RunScheduleAsync(minutes: 3);
        Time.IsAhead = days * Day;
        await RunScheduleAsync(minutes: 3);
        Assert.That(snapshots.List(), Has.Count.AtMost(2));

        SetRight();
        await RunScheduleAsync(minutes: 30);
        Assert.That(snapshots.List()[^1].Second, Is.EqualTo(Now / 3600 * 3600).Within(60));
        Assert.That(snapshots.List(), Has.Count.AtMost(4));
    }

    [Test]
    public async Task A_jump_expires_one_scheduled_snapshot_however_far_it_goes([Values(400, -400)] int days)
    {
        var snapshots = Tree.History!.Snapshots;
        await snapshots.SetScheduleAsync(new SnapshotSchedule(Hourly: 3, Daily: 0, Weekly: 0, Monthly: 0));
        await RunScheduleAsync(minutes: 125);
        var before = snapshots.List();
        Assert.That(before, Has.Count.EqualTo(3));

        Time.IsAhead = days * Day;
        await RunScheduleAsync(minutes: 3);
        Assert.That(snapshots.List(), Is.SupersetOf(before[1..]));
    }

    [Test]
    public async Task A_snapshot_keeps_small_writes_from_the_future_when_they_move_into_a_slice()
    {
        Time.IsAhead = Day;
        var file = await CreateAsync(Tree.Root, "f");
        await WriteAsync(file, 0, Pattern(1, 3000));
        SetRight();
        await Tree.History!.Snapshots.TakeAsync("kept", SnapshotKind.Manual);
        Advance(10);
        await Tree.RunBackgroundRoundAsync();
        var slice = Store.Slices.Stored.Single();

        // The slice is newer than the snapshot, so the snapshot does not hold it.
        Store.Slices.Discard([slice]);
        Assert.That(await ReadAsync(Tree.History.Find(Bytes("kept"))!, file), Is.EqualTo(Pattern(1, 3000)));
    }

    [Test]
    public async Task A_recorded_reply_from_the_future_lasts_its_usual_time()
    {
        Time.IsAhead = Day;
        await OkAsync(Tree.Inodes.MakeDirectoryAsync(Tree.Root, "d"u8, default, Root, new Reply()));
        SetRight();
        await OkAsync(Tree.Inodes.MakeDirectoryAsync(Tree.Root, "d"u8, default, Root, new Reply()));

        Time.Advance(RecordedReply.TimeToLive + TimeSpan.FromSeconds(1));
        var late = await Tree.Inodes.MakeDirectoryAsync(Tree.Root, "d"u8, default, Root, new Reply());
        Assert.That(late.Status, Is.EqualTo(FileStatus.Exists));
    }

    [Test]
    public void A_grace_that_began_in_the_future_begins_now()
    {
        var now = Timestamp.NanosecondsNow(Time);
        var over = new Allowance(0, Soft: 1, Hard: 0, 0).Add(2, now + (long)Day.TotalNanoseconds);
        Assert.That(over.Add(1, now).GraceEnds, Is.EqualTo(Time.GetUtcNow() + Allowance.Grace));
    }

    private async Task RunScheduleAsync(int minutes)
    {
        for (; minutes > 0; minutes--)
        {
            Advance(60);
            await Tree.RunBackgroundRoundAsync();
        }
    }

    private sealed class Reply : RecordedReply
    {
        public override ReadOnlySpan<byte> Client => "client"u8;

        public override ReadOnlySpan<byte> Request => "request"u8;

        protected internal override void Encode(ChangeResult result, IBufferWriter<byte> destination) => destination.Write("done"u8);
    }
}
