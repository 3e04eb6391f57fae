using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>An upload: the file that receives it under a temporary name, and how far it has come (ADR 46).</summary>
/// <remarks>
/// <code>
/// 'u' | key BE (16)     0x01 | directory (12) | file (12) | tag | received | write time | touched     all LE
/// </code>
/// </remarks>
/// <param name="Tag">The random part of the temporary name.</param>
/// <param name="TouchedNanoseconds">The record clock when the row was last written.</param>
internal sealed record UploadRow(UInt128 Key, InodeId Directory, InodeId File, ulong Tag, long TouchedNanoseconds)
{
    private const byte Version = 1;
    private const int TagDigits = 16;
    private const int IdBytes = 8 + 4;
    private const int RowBytes = 1 + (2 * IdBytes) + (4 * 8);

    /// <summary>The durable bytes from the beginning. The file may be longer, with holes: its writes run concurrently.</summary>
    public long Received { get; init; }

    /// <summary>The write time of the file when <see cref="Received"/> was recorded.</summary>
    public long WrittenNanoseconds { get; init; }

    public byte[] Name => NameOf(Tag);

    public static byte[] NameOf(ulong tag) => Encoding.ASCII.GetBytes($".nasgate-upload-{tag:x16}");

    public static bool IsName(ReadOnlySpan<byte> name) =>
        name.Length > TagDigits
        && ulong.TryParse(name[^TagDigits..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var tag)
        && name.SequenceEqual(NameOf(tag));

    public static UploadRow? Find(IRowReader rows, UInt128 key) => rows.TryGet(KeyOf(key), out var row) ? Read(key, row) : null;

    /// <summary>The uploads from a key on, in order.</summary>
    public static List<UploadRow> List(IRowReader rows, UInt128 first, int max)
    {
        var found = new List<UploadRow>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(KeyOf(first)); more && found.Count < max; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.UploadPrefix)) break;
            found.Add(Read(BinaryPrimitives.ReadUInt128BigEndian(cursor.Key[1..]), cursor.Value));
        }

        return found;
    }

    /// <summary>True while the file has its temporary name.</summary>
    public bool TryGetPartial(IRowReader rows, out Inode file)
    {
        file = default;
        return InodeRows.TryGetLink(rows, Directory.Number, Name, out var link) && link.Inode == File.Number
            && InodeRows.TryGet(rows, File, out file);
    }

    public void Put(MutationContext rows)
    {
        Span<byte> row = stackalloc byte[RowBytes];
        row[0] = Version;
        WriteId(row[1..], Directory);
        WriteId(row[(1 + IdBytes)..], File);
        var numbers = row[(1 + (2 * IdBytes))..];
        BinaryPrimitives.WriteUInt64LittleEndian(numbers, Tag);
        BinaryPrimitives.WriteInt64LittleEndian(numbers[8..], Received);
        BinaryPrimitives.WriteInt64LittleEndian(numbers[16..], WrittenNanoseconds);
        BinaryPrimitives.WriteInt64LittleEndian(numbers[24..], TouchedNanoseconds);
        rows.Put(KeyOf(Key), row);
    }

    public void Delete(MutationContext rows) => rows.Delete(KeyOf(Key));

    private static byte[] KeyOf(UInt128 key)
    {
        var bytes = new byte[1 + 16];
        bytes[0] = RowKeys.UploadPrefix;
        BinaryPrimitives.WriteUInt128BigEndian(bytes.AsSpan(1), key);
        return bytes;
    }

    private static UploadRow Read(UInt128 key, ReadOnlySpan<byte> row)
    {
        if (row.Length != RowBytes || row[0] != Version) throw new InvalidDataException("An upload row is malformed.");

        var numbers = row[(1 + (2 * IdBytes))..];
        return new UploadRow(
            key, ReadId(row[1..]), ReadId(row[(1 + IdBytes)..]), BinaryPrimitives.ReadUInt64LittleEndian(numbers),
            BinaryPrimitives.ReadInt64LittleEndian(numbers[24..]))
        {
            Received = BinaryPrimitives.ReadInt64LittleEndian(numbers[8..]),
            WrittenNanoseconds = BinaryPrimitives.ReadInt64LittleEndian(numbers[16..]),
        };
    }

    private static InodeId ReadId(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(bytes), BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]));

    private static void WriteId(Span<byte> bytes, InodeId id)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, id.Number);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[8..], id.Generation);
    }
}
