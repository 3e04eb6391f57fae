using Gateway.Replication.Disks;

namespace Gateway.Replication.Journal;

/// <summary>Writes the zeros and the header that make a file an empty segment.</summary>
/// <param name="isAwaited">True while the journal waits for this very segment.</param>
/// <param name="pause">Leaves the disk to others between two parts. It gets the share that is done.</param>
/// <param name="dueShare">The share that should be done by now.</param>
internal sealed class SegmentFill(Func<bool> isAwaited, Action<double> pause, Func<double> dueShare)
{
    public const int PartBytes = 256 << 10;

    /// <summary>A spinning disk writes so many in the time of two seeks.</summary>
    private const int PartsPerFlushMax = 16;

    private static readonly byte[] Zeros = new byte[PartBytes];

    /// <summary>True when the medium holds an empty segment. What cannot be read does not count as one.</summary>
    public static bool IsPristine(JournalSegment segment)
    {
        try
        {
            return IsEmpty(segment);
        }
        catch (DiskException)
        {
            return false;
        }
    }

    /// <summary>Writes and flushes at most so many parts of zeros. Returns where they end.</summary>
    public static long ClearParts(IDiskFile file, long from, long to, int parts)
    {
        var at = from;
        for (var part = 0; part < parts && at < to; part++) at = WritePart(file, at, to);
        file.Sync();
        return at;
    }

    /// <param name="cleared">Up to here the file has zeros already, and they are flushed.</param>
    public void Fill(IDiskFile file, ulong sequence, long bytes, long cleared = 0)
    {
        file.Allocate(bytes);
        Clear(file, Math.Max(cleared, JournalFormat.BlockBytes), bytes);
        WriteHeader(file, new SegmentHeader(sequence, bytes, IsSealed: true, 0));
    }

    /// <summary>
    /// Keeps the groups of a retired segment: their seals distinguish them from new ones. Only the identifiers, and what follows the last
    /// group, become zeros.
    /// </summary>
    public void Recycle(IDiskFile file, JournalSegment old, ulong sequence)
    {
        if (!old.Header.IsSealed || old.End <= old.DataOffset)
        {
            Fill(file, sequence, old.Bytes);
            return;
        }

        Clear(file, JournalFormat.BlockBytes, old.DataOffset);
        Clear(file, old.End, old.Bytes);
        WriteHeader(file, new SegmentHeader(sequence, old.Bytes, IsSealed: true, old.Sequence));
    }

    private static bool IsEmpty(JournalSegment segment)
    {
        var bytes = new byte[(int)Math.Min(PartBytes, segment.Bytes)];
        for (long at = 0; at < segment.Bytes; at += bytes.Length)
        {
            var part = bytes.AsSpan(0, (int)Math.Min(bytes.Length, segment.Bytes - at));
            if (segment.File.ReadMedium(at, part) < part.Length) return false;
            if (at == 0 && SegmentHeader.Find(part, segment.Sequence, segment.Bytes) is not { IsSealed: true }) return false;

            var table = (int)Math.Clamp(segment.DataOffset - at, 0, part.Length);
            if (!JournalFormat.IsZero(part[(at == 0 ? JournalFormat.BlockBytes : 0)..table])) return false;
            if (!segment.Unwritten.AreAll(part[table..])) return false;
        }

        return true;
    }

    private static long WritePart(IDiskFile file, long from, long to)
    {
        var length = (int)Math.Min(PartBytes, to - from);
        file.Write(from, Zeros.AsSpan(0, length));
        return from + length;
    }

    private static void WriteHeader(IDiskFile file, SegmentHeader header)
    {
        var block = new byte[JournalFormat.BlockBytes];
        header.Write(block);
        file.Write(0, block);
        file.Sync();
    }

    /// <summary>
    /// Flushes in parts, so that the journal's own flushes do not queue behind the whole segment. Once the journal waits for this very
    /// segment, one flush is faster. All is flushed before the header may say that it is clear.
    /// </summary>
    private void Clear(IDiskFile file, long from, long to)
    {
        var at = from;
        while (at < to && !isAwaited())
        {
            // With a flush for each part, a spinning disk falls behind the journal. So each flush makes up for a quarter of the lag.
            var lateParts = (dueShare() * to - at) / PartBytes;
            at = ClearParts(file, at, to, (int)Math.Clamp(lateParts / 4, 1, PartsPerFlushMax));
            pause((double)at / to);
        }

        if (at < to) ClearParts(file, at, to, int.MaxValue);
    }
}
