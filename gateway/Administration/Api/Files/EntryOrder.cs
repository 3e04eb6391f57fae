using System.Buffers.Binary;
using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// The order of a sorted listing: directories first, then by size or time if wanted, then by name. Each entry has a key of bytes, which is
/// also the cursor of the page after it.
/// </summary>
/// <remarks>
/// <code>
/// 0 for a directory, else 1 | size or time BE | name for comparing | 0 | name | 0 | inode of its directory BE
/// </code>
/// </remarks>
internal sealed class EntryOrder(SortBy sort, bool isDescending) : IComparer<byte[]>
{
    /// <summary>A single digit becomes three bytes, and is followed by at least one that is not a digit.</summary>
    public const int KeyBytesMax = 1 + 8 + (2 * CaseFolding.FoldedBytesMax) + 2 + FileSystemLimits.NameBytesMax + 1 + 8;

    private const byte Latin1Lead = 0xC3;
    private const byte FirstLatin1Small = 0xA0;

    public bool NeedsAttributes => sort != SortBy.Name;

    /// <summary>The letters from à to ÿ without their accents. The runtime has no collation in invariant mode.</summary>
    private static ReadOnlySpan<byte> Latin1Bases => "aaaaaaaceeeeiiiidnooooo~ouuuuyty"u8;

    /// <summary>Writes the key of an entry into the buffer of <see cref="KeyBytesMax"/> bytes.</summary>
    public ReadOnlySpan<byte> KeyOf(Span<byte> key, ReadOnlySpan<byte> name, InodeType type, long bytes, long seconds, ulong directory)
    {
        key[0] = type == InodeType.Directory ? (byte)0 : (byte)1;
        var value = sort == SortBy.Time ? seconds : sort == SortBy.Size && type == InodeType.File ? bytes : 0;
        BinaryPrimitives.WriteInt64BigEndian(key[1..], value ^ long.MinValue);
        Span<byte> folded = stackalloc byte[CaseFolding.FoldedBytesMax];
        var length = 9 + WriteComparable(CaseFolding.Fold(name, folded), key[9..]);
        key[length++] = 0;
        name.CopyTo(key[length..]);
        length += name.Length;
        key[length++] = 0;
        BinaryPrimitives.WriteUInt64BigEndian(key[length..], directory);
        return key[..(length + 8)];
    }

    public int Compare(byte[]? x, byte[]? y) => Compare(x.AsSpan(), y.AsSpan());

    /// <summary>Neither key may be empty.</summary>
    public int Compare(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        isDescending && one[0] == other[0] ? other.SequenceCompareTo(one) : one.SequenceCompareTo(other);

    // A number gets its length in front, so that 9 comes before 10.
    private static int WriteComparable(ReadOnlySpan<byte> name, Span<byte> key)
    {
        var length = 0;
        while (!name.IsEmpty)
        {
            if (char.IsAsciiDigit((char)name[0]))
            {
                var end = name.IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and var at ? at : name.Length;
                var digits = name[..end].TrimStart((byte)'0');
                (key[length], key[length + 1]) = ((byte)'0', (byte)digits.Length);
                digits.CopyTo(key[(length + 2)..]);
                length += 2 + digits.Length;
                name = name[end..];
                continue;
            }

            var isAccented = name is [Latin1Lead, >= FirstLatin1Small and <= 0xBF, ..];
            key[length++] = isAccented ? Latin1Bases[name[1] - FirstLatin1Small] : name[0];
            name = name[(isAccented ? 2 : 1)..];
        }

        return length;
    }
}

internal enum SortBy
{
    Name,
    Size,
    Time,
}
