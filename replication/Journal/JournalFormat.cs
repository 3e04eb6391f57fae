using System.Globalization;

namespace Gateway.Replication.Journal;

/// <summary>
/// Layout of a segment file (journal-format.md): a header block, the identifier table, and groups on 4 KiB boundaries. All numbers
/// are little-endian.
/// </summary>
internal static class JournalFormat
{
    public const int BlockBytes = 4096;
    public const int SectorBytes = 512;

    /// <summary>Every group takes at least one block, so one identifier per block is enough.</summary>
    public static int TableBytes(long segmentBytes) =>
        (int)AlignUp(segmentBytes / BlockBytes * GroupHeader.Bytes);

    public static int DataOffset(long segmentBytes) => BlockBytes + TableBytes(segmentBytes);

    /// <summary>Bytes of a segment's first group with the summary in it; a longer summary is left out.</summary>
    public static long OpeningBytesMax(long segmentBytes) => Math.Max(BlockBytes, segmentBytes / 256);

    public static long AlignUp(long bytes) => (bytes + BlockBytes - 1) & -BlockBytes;

    public static string SegmentName(string log, ulong sequence) =>
        string.Create(CultureInfo.InvariantCulture, $"{log}-{sequence:x16}.segment");

    public static string SpareName(string log) => $"{log}-spare.new";

    public static bool TryParseName(string log, string name, out ulong sequence)
    {
        sequence = 0;
        return name.Length == log.Length + 1 + 16 + 8
            && name.StartsWith(log, StringComparison.Ordinal) && name[log.Length] == '-'
            && name.EndsWith(".segment", StringComparison.Ordinal)
            && ulong.TryParse(
                name.AsSpan(log.Length + 1, 16), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out sequence);
    }

    public static bool IsZero(ReadOnlySpan<byte> bytes) => bytes.IndexOfAnyExcept((byte)0) < 0;

    /// <summary>Sectors that hold nothing but zeros. Lost writes add to them; rot does not.</summary>
    public static int CountZeroSectors(ReadOnlySpan<byte> bytes)
    {
        var count = 0;
        for (; !bytes.IsEmpty; bytes = bytes[Math.Min(SectorBytes, bytes.Length)..])
        {
            if (IsZero(bytes[..Math.Min(SectorBytes, bytes.Length)])) count++;
        }

        return count;
    }
}
