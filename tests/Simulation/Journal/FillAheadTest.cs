using Gateway.Replication.Journal;
using Gateway.Replication.Nodes;
using Gateway.Simulation.Disks;
using Gateway.Simulation.History;

namespace Gateway.Simulation.Journal;

public sealed class FillAheadTest
{
    private const int Parts = 4;
    private const int SegmentBytes = Parts * SegmentFill.PartBytes;

    private static readonly JournalLogOptions Options = new() { SegmentBytes = SegmentBytes };
    private static readonly string Partial = JournalFormat.SpareName(Options.Name);

    private SimulatedDisk _disk = null!;
    private LogScript _script = null!;

    private JournalLog Log => _script.Log;

    [SetUp]
    public void Start()
    {
        _disk = new SimulatedDisk(1);
        _script = new LogScript(JournalLog.Open(_disk, Options));
        Log.PrepareSpare();
    }

    [Test]
    public void A_journal_in_its_first_segment_takes_no_more_room()
    {
        var used = _disk.UsedBytes;

        Assert.That(Log.IsAheadDue, Is.False);
        Assert.That(Log.FillAhead(), Is.True);
        Assert.That(_disk.UsedBytes, Is.EqualTo(used));
    }

    [Test]
    public void Parts_that_were_filled_ahead_are_not_written_again([Range(0, Parts)] int parts)
    {
        GoToNextSegment();
        for (var part = 0; part < parts; part++) Assert.That(Log.IsAheadDue && Log.FillAhead(), Is.True);
        Assert.That(Log.IsAheadDue, Is.EqualTo(parts < Parts));
        TakeSpare();

        var rest = 0;
        Log.PrepareSpare(_ => ++rest < 0);

        Assert.That(rest, Is.EqualTo(Parts - parts));
        GoToNextSegment();
        AssertACrashLosesNothing();
    }

    [Test]
    public void A_start_deletes_the_file()
    {
        FillOnePart();

        AssertACrashLosesNothing();
        Assert.That(_disk.List(), Does.Not.Contain(Partial));
    }

    [Test]
    public void The_file_gives_way_when_the_disk_fills()
    {
        FillOnePart();
        _disk.Options = _disk.Options with { CapacityBytes = _disk.UsedBytes };

        Assert.That(Log.PrepareSpare(), Is.True);

        Assert.That((_disk.Space.AvailableBytes, Log.IsAheadDue), Is.EqualTo(((long)SegmentBytes, false)));
        GoToNextSegment();
        AssertACrashLosesNothing();
    }

    [Test]
    public void A_disk_that_is_suddenly_full_ends_the_filling_and_not_the_journal()
    {
        GoToNextSegment();
        var ample = _disk.Options;
        _disk.BeforeChange = disk => disk.Options = ample with { CapacityBytes = disk.UsedBytes };

        Assert.That(Log.FillAhead(), Is.False);

        Assert.That(_disk.List(), Does.Not.Contain(Partial));
        (_disk.BeforeChange, _disk.Options) = (null, ample);
        GoToNextSegment();
        AssertACrashLosesNothing();
    }

    [Test]
    public void No_new_file_is_made_while_a_trimmed_one_waits()
    {
        GoToNextSegment();
        Assert.That(Log.IsAheadDue, Is.True);

        Log.Trim(Log.LastIndex);
        _script.Flush();

        Assert.That(Log.IsAheadDue, Is.False);
    }

    [Test]
    public void A_trimmed_file_is_used_again_without_being_filled()
    {
        GoToNextSegment();
        Log.Trim(Log.LastIndex);
        _script.Flush();
        TakeSpare();
        var written = _disk.BytesWritten;

        Assert.That(Log.PrepareSpare(), Is.True);

        Assert.That(_disk.BytesWritten - written, Is.InRange(1, SegmentBytes / 5), "its header, identifiers and unused end");
        GoToNextSegment();
        AssertACrashLosesNothing(trimmedEntries: (int)Log.Base.Index);
    }

    [Test]
    public void A_node_fills_ahead_only_in_a_pause()
    {
        using var stopping = new ManualResetEvent(false);
        var clock = new JumpingClock();
        var pace = new FillPace(stopping, clock);
        GoToNextSegment();
        pace.NoteFlush(Log);

        Assert.That(pace.FillAhead(Log), Is.True, "the rest waits");
        Assert.That(_disk.List(), Does.Not.Contain(Partial));

        clock.Advance(FillPace.IdleAfter);
        Assert.That((pace.FillAhead(Log), Log.IsAheadDue), Is.EqualTo((false, false)));
    }

    [Test]
    public void A_long_pause_leaves_one_trimmed_file_for_reuse([Values] bool isOneFilledAhead)
    {
        using var stopping = new ManualResetEvent(false);
        var clock = new JumpingClock();
        var pace = new FillPace(stopping, clock);
        for (var segment = 0; segment < 5; segment++) GoToNextSegment();
        if (isOneFilledAhead) Log.FillAhead();
        Log.Trim(Log.LastIndex);
        _script.Flush();
        pace.NoteFlush(Log);
        var files = _disk.List().Count;

        clock.Advance(FillPace.SurplusAfter - TimeSpan.FromSeconds(1));
        pace.DropSurplus(Log);
        Assert.That(_disk.List().Count, Is.EqualTo(files).And.GreaterThan(6));

        clock.Advance(TimeSpan.FromSeconds(1));
        pace.DropSurplus(Log);
        Assert.That(_disk.List().Count, Is.EqualTo(3), "the one in use and the next two");
        GoToNextSegment();
        AssertACrashLosesNothing(trimmedEntries: (int)Log.Base.Index);
    }

    private void FillOnePart()
    {
        GoToNextSegment();
        Log.FillAhead();
        Assert.That(_disk.List(), Does.Contain(Partial));
    }

    private void TakeSpare()
    {
        while (!Log.IsSpareDue)
        {
            _script.Append(1, SegmentBytes / 10);
            _script.Flush();
        }
    }

    private void GoToNextSegment()
    {
        TakeSpare();
        Assert.That(Log.PrepareSpare(), Is.True);
    }

    private void AssertACrashLosesNothing(int trimmedEntries = 0)
    {
        _disk.Crash();
        using var again = JournalLog.Open(_disk, Options);
        Assert.That(again.RecoveredWithDamage, Is.False);
        Assert.That(LogScript.Same(LogScript.Content(again), [.. _script.Entries.Skip(trimmedEntries)]), Is.True);
    }
}
