using Gateway.Replication.Disks;
using Gateway.Replication.Journal;
using Gateway.Replication.Tests.Disks;

namespace Gateway.Replication.Tests.Journal;

public sealed class SegmentSupplyTests
{
    private static readonly JournalLogOptions Options = new() { SegmentBytes = 8 << 20 };

    private string _path = "";

    [SetUp]
    public void Create() => _path = Directory.CreateTempSubdirectory("nasgate-supply").FullName;

    [TearDown]
    public void Remove() => Directory.Delete(_path, recursive: true);

    [Test]
    public void A_segment_is_finished_later_whichever_opening_has_found_no_descriptor()
    {
        using var real = new LinuxDisk(_path);
        var (disk, openings) = (new CountingDisk(real), 0);
        EntryId last = default;
        using (var log = JournalLog.Open(disk, Options))
        {
            log.PrepareSpare();
            for (var count = 0; count < 80; count++)
            {
                log.TryGetPosition(log.LastIndex, out _, out var chain);
                var entry = JournalChain.Follow(log.LastIndex, chain, 1, JournalEntryType.Transaction, new byte[400_000]);
                log.Append([entry]);
                log.Flush();
                if (log.LastIndex > 2) log.Trim(log.LastIndex - 2);
                log.Flush();
                last = entry.Id;

                disk.Refuses = () => openings++ % 2 == 0;
                while (!TryPrepare(log)) Assert.That(openings, Is.LessThan(1000));
                disk.Refuses = () => false;
            }
        }

        using var again = JournalLog.Open(real, Options with { MustExist = true });
        Assert.That((again.RecoveredWithDamage, again.LastIndex, openings > 8), Is.EqualTo((false, last.Index, true)));
    }

    private static bool TryPrepare(JournalLog log)
    {
        try
        {
            return log.PrepareSpare();
        }
        catch (DiskException error) when (error.Fault == DiskFault.TooManyFiles)
        {
            return false;
        }
    }
}
