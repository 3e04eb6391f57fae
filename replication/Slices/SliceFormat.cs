using System.Buffers.Binary;
using System.Globalization;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Slices;

/// <summary>
/// Layout of a slice segment: records from offset 0, a footer that lists them when
/// the segment is sealed, and in the last 4 KiB a trailer that finds the footer. All numbers are little-endian.
/// </summary>
internal static class SliceFormat
{
    public const byte Version = 1;
    public const int BlockBytes = 4096;
    public const int FooterEntryBytes = 32;
    public const int TrailerBytes = 64;

    /// <summary>
    /// Named as discarded by the record before the footer, which does not list that one; no slice has this id. The record was
    /// written when all before it were durable, and proves that to a start that cannot read the footer.
    /// </summary>
    public static readonly SliceId EndMark = new(0, ulong.MaxValue);

    private const uint TrailerMagic = 0x31_54_53_4E; // "NST1"

    public static long AlignUp(long bytes) => (bytes + BlockBytes - 1) & -BlockBytes;

    public static string SegmentName(uint sequence) =>
        string.Create(CultureInfo.InvariantCulture, $"slices-{sequence:x8}.segment");

    /// <summary>An empty file. Versions before 0.8 fail to read it, before they would cut off packed records as torn writes.</summary>
    public const string GuardName = "slices-00000000.segment";

    public const string PartialName = "slices-new.partial";

    public const string PartialIndexName = "slices-index.partial";

    public static string IndexName(uint number) => string.Create(CultureInfo.InvariantCulture, $"slices-{number:x8}.index");

    public static bool TryParseName(string name, out uint sequence) => TryParse(name, ".segment", out sequence) && sequence > 0;

    public static bool TryParseIndexName(string name, out uint number) => TryParse(name, ".index", out number);

    private static bool TryParse(string name, string extension, out uint number)
    {
        number = 0;
        return name.Length == 15 + extension.Length && name.StartsWith("slices-", StringComparison.Ordinal)
            && name.EndsWith(extension, StringComparison.Ordinal)
            && uint.TryParse(name.AsSpan(7, 8), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out number);
    }

    public static void WriteTrailer(Span<byte> to, uint sequence, long footerOffset, int entries, uint footerCrc)
    {
        to[..TrailerBytes].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(to, TrailerMagic);
        BinaryPrimitives.WriteUInt32LittleEndian(to[4..], sequence);
        BinaryPrimitives.WriteInt64LittleEndian(to[8..], footerOffset);
        BinaryPrimitives.WriteInt32LittleEndian(to[16..], entries);
        BinaryPrimitives.WriteUInt32LittleEndian(to[20..], footerCrc);
        BinaryPrimitives.WriteUInt32LittleEndian(to[60..], Crc32C.Compute(to[..60]));
    }

    public static bool TryReadTrailer(
        ReadOnlySpan<byte> from, uint sequence, out long footerOffset, out int entries, out uint footerCrc)
    {
        footerOffset = BinaryPrimitives.ReadInt64LittleEndian(from[8..]);
        entries = BinaryPrimitives.ReadInt32LittleEndian(from[16..]);
        footerCrc = BinaryPrimitives.ReadUInt32LittleEndian(from[20..]);
        return BinaryPrimitives.ReadUInt32LittleEndian(from) == TrailerMagic
            && BinaryPrimitives.ReadUInt32LittleEndian(from[4..]) == sequence
            && BinaryPrimitives.ReadUInt32LittleEndian(from[60..]) == Crc32C.Compute(from[..60]);
    }
}
