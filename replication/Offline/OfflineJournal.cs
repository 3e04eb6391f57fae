using Gateway.Replication.Disks;
using Gateway.Replication.Journal;

namespace Gateway.Replication.Offline;

/// <summary>The entries that a starting node would find in its log. Unlike <see cref="JournalLog"/>, it writes nothing.</summary>
internal sealed class OfflineJournal(IDisk disk, JournalLogOptions options)
{
    private readonly LogRecovery _log = LogRecovery.Run(disk, options);

    public ulong BaseIndex => _log.Index.Base.Index;

    public ulong LastIndex => _log.Index.LastIndex;

    public ulong LastEpoch => _log.Index.LastEpoch;

    /// <inheritdoc cref="IJournalLog.RecoveredWithDamage"/>
    public bool IsDamaged => _log.IsDamaged;

    /// <summary>Null if the entry is trimmed, absent or damaged.</summary>
    public JournalEntry? Read(ulong index)
    {
        if (index <= BaseIndex || index > LastIndex) return null;

        try
        {
            var slot = _log.Index[index];
            if (slot.IsDamaged || _log.Segments.Find(one => one.Sequence == slot.Segment) is not { } segment) return null;

            var bytes = new byte[EntryHeader.Bytes + slot.PayloadBytes];
            var isIntact = segment.Read(slot.Offset, bytes, fromMedium: false) == bytes.Length && JournalLog.IsIntact(index, slot, bytes);
            return isIntact ? JournalLog.ToEntry(bytes) : null;
        }
        catch (DiskException)
        {
            // A sector that cannot be read is a damaged entry.
            return null;
        }
    }
}
