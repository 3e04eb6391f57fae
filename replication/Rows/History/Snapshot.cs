using System.Buffers.Binary;
using System.Text;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// A moment that has a name. It can be read as long as the name exists, also when the window has passed it:
/// <code>
/// 00 'n' name   number (4) | run (4) | clock (8) | kind (1) | mark: slice (16)
/// </code>
/// </summary>
/// <param name="Name">Up to <see cref="NameBytesMax"/> bytes of UTF-8.</param>
/// <param name="Number">Of the moment.</param>
/// <param name="Run">The run with its old values.</param>
/// <param name="Clock">The record clock when the name was given.</param>
/// <param name="Kind">The kind of its creator: 0 is a user. What other numbers mean is up to the caller.</param>
/// <param name="Mark">
/// The snapshot needs no slice with this id or a higher one. Earlier versions wrote <see cref="Open"/> until they knew it.
/// </param>
public sealed record Snapshot(string Name, uint Number, uint Run, long Clock, byte Kind, SliceId Mark)
{
    public const int NameBytesMax = 200;
    public const int CountMax = 1000;

    private const int ValueBytes = 4 + 4 + 8 + 1 + SliceId.Bytes;

    public static SliceId Open { get; } = new(ulong.MaxValue, ulong.MaxValue);

    /// <summary>Since 1970.</summary>
    public long Second => Clock / 1_000_000_000;

    private static ReadOnlySpan<byte> KeyPrefix => StoreKeys.Snapshot;

    public static byte[] KeyOf(string name) => [.. KeyPrefix, .. Encoding.UTF8.GetBytes(name)];

    /// <summary>Null if there is no moment of the name.</summary>
    public static Snapshot? Find(IRowReader rows, string name)
    {
        var key = KeyOf(name);
        return rows.TryGet(key, out var value) ? Read(key, value) : null;
    }

    /// <summary>All of them, the oldest first.</summary>
    public static List<Snapshot> ReadAll(IRowReader rows)
    {
        var found = new List<Snapshot>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(KeyPrefix); more && IsKey(cursor.Key); more = cursor.MoveNext())
            found.Add(Read(cursor.Key, cursor.Value));
        found.Sort((left, right) => left.Number.CompareTo(right.Number));
        return found;
    }

    public static bool IsKey(ReadOnlySpan<byte> key) => key.StartsWith(KeyPrefix);

    /// <exception cref="InvalidDataException">The value has an unknown format.</exception>
    public static Snapshot Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => value.Length == ValueBytes
        ? new Snapshot(
            Encoding.UTF8.GetString(key[KeyPrefix.Length..]),
            BinaryPrimitives.ReadUInt32LittleEndian(value),
            BinaryPrimitives.ReadUInt32LittleEndian(value[4..]),
            BinaryPrimitives.ReadInt64LittleEndian(value[8..]),
            value[16],
            new SliceId(BinaryPrimitives.ReadUInt64LittleEndian(value[17..]), BinaryPrimitives.ReadUInt64LittleEndian(value[25..])))
        : throw new InvalidDataException("The row of a snapshot has an invalid length.");

    public byte[] ToValue()
    {
        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(value, Number);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(4), Run);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(8), Clock);
        value[16] = Kind;
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(17), Mark.Epoch);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(25), Mark.Sequence);
        return value;
    }
}
