using Gateway.Replication.Journal;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Journal;

/// <summary>A start reads the last segment, whose first group says what was before it.</summary>
public sealed class JournalStartTest
{
    private const int SegmentBytes = 32 << 10;

    private SimulatedDisk _disk = null!;
    private LogScript _script = null!;

    [SetUp]
    public void Start()
    {
        _disk = new SimulatedDisk(3);
        _script = new LogScript(LogScript.Open(_disk));
    }

    [Test]
    public void A_start_reads_one_segment_however_long_the_journal_is()
    {
        Fill(files: 5);
        var few = BytesReadByStart(_disk);
        Fill(files: 60);
        Assert.That(BytesReadByStart(_disk), Is.LessThan(few + SegmentBytes).And.LessThan(2 * SegmentBytes));
    }

    [Test]
    public void The_prepared_segment_is_read_behind_the_start_and_what_a_crash_left_in_it_is_overwritten()
    {
        Fill(files: 3);
        _script.Log.PrepareSpare();
        var name = _disk.List()[^1];
        using (var file = _disk.Open(name))
        {
            // Written ahead of a first group that was lost.
            file.Write(SegmentBytes - 4096, new byte[] { 1, 2, 3 });
            file.Sync();
        }

        Assert.That(BytesReadByStart(_disk), Is.LessThan(2 * SegmentBytes));
        _script.Log = LogScript.Open(_disk);
        Assert.That(_script.Log.PrepareSpare(), Is.True);
        Assert.That(_disk.List()[^1], Is.EqualTo(name));
        Fill(files: _disk.List().Count + 2);
        AssertWhole(LogScript.Open(_disk));
    }

    [Test]
    public void A_log_without_summaries_is_read_whole_once()
    {
        Fill(files: 12);
        foreach (var name in _disk.List()) RemoveSummary(_disk, name);

        Assert.That(BytesReadByStart(_disk), Is.GreaterThan(12 * SegmentBytes));
        AssertWhole(LogScript.Open(_disk));
        Assert.That(BytesReadByStart(_disk), Is.LessThan(2 * SegmentBytes));
        AssertWhole(LogScript.Open(_disk));
    }

    [Test]
    public void Rot_in_a_segment_that_was_not_read_is_found_repaired_and_history_after_the_next_start()
    {
        Fill(files: 6);
        var offset = JournalFormat.DataOffset(SegmentBytes) + JournalFormat.BlockBytes + GroupHeader.Bytes + 700;
        _disk.Rot(_disk.List()[1], offset);
        _disk.Crash();

        var log = LogScript.Open(_disk);
        Assert.That((log.RecoveredWithDamage, log.Damaged.Count), Is.EqualTo((false, 0)));
        Assert.That(log.Scrub(0, long.MaxValue, out _), Is.Zero);
        Assert.That(log.Damaged, Has.Count.EqualTo(1));
        var lost = log.Damaged[0];

        // A node that knows of damage reads everything.
        _disk.Crash();
        log = JournalLog.Open(_disk, LogScript.Options with { ReadsAll = true });
        Assert.That((log.RecoveredWithDamage, log.Damaged[0]), Is.EqualTo((true, lost)));
        log.Append([_script.Entries[(int)lost.Index - 1]]);
        log.Flush();
        _disk.Crash();
        AssertWhole(LogScript.Open(_disk));

        // In the summary of a later segment too.
        _disk.Crash();
        _script.Log = LogScript.Open(_disk);
        Fill(files: _disk.List().Count + 2);
        _disk.Crash();
        AssertWhole(LogScript.Open(_disk));
    }

    [Test]
    public void The_repair_of_any_entry_before_the_last_segment_lasts_through_a_start()
    {
        Fill(files: 3);
        var repaired = new HashSet<ulong>();
        foreach (var name in _disk.List().SkipLast(1))
        {
            for (var offset = JournalFormat.DataOffset(SegmentBytes); offset < SegmentBytes; offset += 1000)
            {
                var disk = _disk.Copy();
                var log = LogScript.Open(disk);
                disk.Rot(name, offset);
                log.Scrub(0, long.MaxValue, out _);
                var lost = log.Damaged.Select(id => _script.Entries[(int)id.Index - 1]).ToArray();
                repaired.UnionWith(lost.Select(entry => entry.Index));
                log.Append(lost);
                log.Flush();
                disk.Crash();
                AssertWhole(LogScript.Open(disk));
            }
        }

        Assert.That(repaired, Has.Count.GreaterThanOrEqualTo(_script.Entries.Count - 2), "The last segment has at most two entries.");
    }

    [Test]
    public void Trimmed_cut_and_rewritten_entries_are_as_they_were()
    {
        for (ulong round = 1; round < 40; round++)
        {
            _script.Append(round, 3000, 4);
            _script.Flush();
            _script.TruncateFrom(_script.Log.LastIndex - round % 3);
            _script.Append(round + 1, 2000, 2);
            _script.Flush();
            if (round % 7 == 0) _script.Log.Trim(_script.Log.LastIndex - 9);
            _script.Flush();
            _script.Log.PrepareSpare();
            AssertWhole(LogScript.Open(_disk.Copy()));
        }
    }

    private void Fill(int files)
    {
        while (_disk.List().Count < files)
        {
            _script.Append(1, 3000, 2);
            _script.Flush();
        }
    }

    private static long BytesReadByStart(SimulatedDisk disk)
    {
        var copy = disk.Copy();
        using var log = LogScript.Open(copy);
        return copy.BytesRead;
    }

    private void AssertWhole(JournalLog log)
    {
        Assert.That(log.RecoveredWithDamage, Is.False);
        Assert.That(log.Base, Is.EqualTo(_script.Log.Base).Or.EqualTo(default(LogBase)));
        Assert.That(LogScript.Same(LogScript.Content(log), _script.Entries.Skip((int)log.Base.Index).ToList()), Is.True);
        Assert.That(log.Damaged, Is.Empty);
    }

    /// <summary>As earlier versions wrote it: the first group has a header and nothing behind it.</summary>
    private static void RemoveSummary(SimulatedDisk disk, string name)
    {
        using var file = disk.Open(name);
        var block = new byte[JournalFormat.BlockBytes];
        var offset = JournalFormat.DataOffset(SegmentBytes);
        file.Read(offset, block);
        Assert.That(JournalFormat.TryParseName("journal", name, out var sequence), Is.True);
        if (!GroupHeader.TryRead(block, sequence, SegmentBytes, out var header)) return;

        block.AsSpan().Clear();
        header = header with { GroupBytes = GroupHeader.Bytes, ZeroSectors = 7 };
        header.Write(block);
        file.Write(offset, block);
        file.Write(JournalFormat.BlockBytes, block.AsSpan(0, GroupHeader.Bytes));
        file.Sync();
    }
}
