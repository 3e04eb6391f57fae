using Gateway.Replication.Journal;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Journal;

/// <summary>Identifiers reach their table late. Until then, damage is recognized without them.</summary>
public sealed class IdentifierTest
{
    private static readonly JournalLogOptions Options = new() { SegmentBytes = 1 << 20 };
    private static readonly int DataOffset = JournalFormat.DataOffset(Options.SegmentBytes);

    /// <summary>The group after the one that opens the segment.</summary>
    private static readonly int SecondGroup = DataOffset + JournalFormat.BlockBytes;

    private SimulatedDisk _disk = null!;
    private LogScript _script = null!;

    private string FirstFile => _disk.List()[0];

    [SetUp]
    public void Start()
    {
        _disk = new SimulatedDisk(1);
        _script = new LogScript(JournalLog.Open(_disk, Options));
    }

    [Test]
    public void Most_flushes_write_one_place()
    {
        var withTable = 0;
        _disk.BeforeChange = disk =>
            withTable += disk.DirtySectors().Any(dirty => dirty.Sector * JournalFormat.SectorBytes < DataOffset) ? 1 : 0;

        Commit(200);

        Assert.That(withTable, Is.EqualTo(3));
        Assert.That(CountIdentifiers(), Is.EqualTo(1 + 3 * 64));
    }

    [Test]
    public void A_segment_that_is_left_has_all_identifiers()
    {
        Commit(300);

        Assert.That(CountIdentifiers(), Is.EqualTo((Options.SegmentBytes - DataOffset) / JournalFormat.BlockBytes));
    }

    [Test]
    public void Recovery_writes_the_missing_identifiers([Values] bool isSuspect)
    {
        Commit(5);
        _disk.Crash();

        using var log = JournalLog.Open(_disk, Options with { Suspect = isSuspect });

        Assert.That(CountIdentifiers(), Is.EqualTo(6));
        Assert.That(_disk.List(), Has.Count.EqualTo(isSuspect ? 2 : 1));
    }

    [Test]
    public void A_damaged_header_costs_nothing_whether_its_group_has_room_for_a_trailer_or_not([Values(1, 2)] int blocks)
    {
        var full = (int)SealedSectors.DataOffsetOf(blocks * JournalFormat.BlockBytes) - GroupHeader.Bytes - EntryHeader.Bytes;
        for (var payloadBytes = full - GroupHeader.Bytes - 2; payloadBytes <= full + 2; payloadBytes++)
        {
            Start();
            _script.Append(1, payloadBytes);
            _script.Flush();
            _disk.Rot(FirstFile, SecondGroup + 20);
            _disk.Crash();

            using var log = JournalLog.Open(_disk, Options);

            Assert.That(log.RecoveredWithDamage, Is.False, $"{payloadBytes} bytes");
            Assert.That(LogScript.Same(LogScript.Content(log), _script.Entries), Is.True, $"{payloadBytes} bytes");
        }
    }

    [TestCase(100, 0)]
    [TestCase(6000, 0)]
    [TestCase(6000, 1)]
    public void Garbage_over_a_block_of_the_last_group_is_damage(int payloadBytes, int block)
    {
        _script.Append(1, payloadBytes);
        _script.Flush();
        for (var at = 0; at < JournalFormat.BlockBytes; at++)
            _disk.Rot(FirstFile, SecondGroup + block * JournalFormat.BlockBytes + at, 0xFF);
        _disk.Crash();

        using var log = JournalLog.Open(_disk, Options);

        Assert.That(log.RecoveredWithDamage, Is.True);
    }

    private void Commit(int times)
    {
        for (var i = 0; i < times; i++)
        {
            _script.Append(1, 100);
            _script.Flush();
        }
    }

    private int CountIdentifiers()
    {
        var table = new byte[JournalFormat.TableBytes(Options.SegmentBytes)];
        using var file = _disk.Open(FirstFile);
        file.ReadMedium(JournalFormat.BlockBytes, table);
        return table.Chunk(GroupHeader.Bytes).Count(slot => GroupHeader.TryRead(slot, 1, Options.SegmentBytes, out _));
    }
}
