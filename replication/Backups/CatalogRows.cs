using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>
/// The rows of a <see cref="Catalog"/>. A backup has only the first two kinds:
/// <code>
/// 'o' object (28)   size (4)                                          a pack or point of the chain
/// 's' slice (16)    length (4) | CRC-32C (4) | pack (28) | offset (4) | length of the frame (4)
/// 't'               point (28)                                        the first two kinds are those of this point
/// 'u'               point (28)                                        the same, but for new slices in later packs
/// 'w' slice (16)    length (4) | CRC-32C (4) | death (4) | state (1)  a slice that is to be sent
/// </code>
/// </summary>
internal static class CatalogRows
{
    public const byte ObjectKind = (byte)'o';
    public const byte PlacedKind = (byte)'s';
    public const byte WantedKind = (byte)'w';
    public const int SliceKeyBytes = 1 + SliceId.Bytes;
    public const int ObjectKeyBytes = 1 + ObjectId.Bytes;

    private const int PlacedBytes = 8 + ObjectId.Bytes + 8;
    private const int WantedBytes = 13;

    public static ReadOnlySpan<byte> PointKey => "t"u8;

    public static ReadOnlySpan<byte> ExtendedPointKey => "u"u8;

    public static Span<byte> KeyOf(byte kind, SliceId slice, Span<byte> key)
    {
        key[0] = kind;
        SystemRows.WriteSliceId(slice, key[1..]);
        return key;
    }

    public static Span<byte> KeyOf(ObjectId id, Span<byte> key)
    {
        key[0] = ObjectKind;
        id.Write(key[1..]);
        return key;
    }

    public static void Put(this RowBatchWriter batch, ObjectSize stored)
    {
        Span<byte> value = stackalloc byte[4];
        BinaryPrimitives.WriteInt32LittleEndian(value, stored.Bytes);
        batch.Put(KeyOf(stored.Id, stackalloc byte[ObjectKeyBytes]), value);
    }

    public static void Put(this RowBatchWriter batch, PlacedSlice placed)
    {
        Span<byte> value = stackalloc byte[PlacedBytes];
        SystemRows.WriteLiveSliceValue(placed.Slice, value);
        placed.Place.Pack.Write(value[8..]);
        BinaryPrimitives.WriteInt32LittleEndian(value[^8..], placed.Place.Offset);
        BinaryPrimitives.WriteInt32LittleEndian(value[^4..], placed.Place.Length);
        batch.Put(KeyOf(PlacedKind, placed.Slice.Id, stackalloc byte[SliceKeyBytes]), value);
    }

    public static void Put(this RowBatchWriter batch, WantedSlice wanted)
    {
        Span<byte> value = stackalloc byte[WantedBytes];
        SystemRows.WriteDeadSliceValue(wanted.Slice, wanted.Death, value);
        value[^1] = (byte)wanted.State;
        batch.Put(KeyOf(WantedKind, wanted.Slice.Id, stackalloc byte[SliceKeyBytes]), value);
    }

    public static void Delete(this RowBatchWriter batch, byte kind, SliceId slice) =>
        batch.Delete(KeyOf(kind, slice, stackalloc byte[SliceKeyBytes]));

    public static ObjectSize ReadObject(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        new(ObjectId.Read(key[1..]), BinaryPrimitives.ReadInt32LittleEndian(value));

    public static PlacedSlice ReadPlaced(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => new(
        ReadSlice(key, value),
        new FramePlace(
            ObjectId.Read(value[8..]), BinaryPrimitives.ReadInt32LittleEndian(value[^8..]),
            BinaryPrimitives.ReadInt32LittleEndian(value[^4..])));

    public static WantedSlice ReadWanted(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        new(ReadSlice(key, value), BinaryPrimitives.ReadUInt32LittleEndian(value[8..]), (WantedState)value[^1]);

    /// <summary>True for a row batch that a backup may have.</summary>
    public static bool AreValid(ReadOnlySpan<byte> batch)
    {
        try
        {
            for (var rows = new RowBatchReader(batch); rows.MoveNext();)
            {
                if (rows.Change != RowChange.Put || !IsValid(rows.Key, rows.Value)) return false;
            }

            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static bool IsValid(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => (key[0], key.Length, value.Length) switch
    {
        (ObjectKind, ObjectKeyBytes, 4) => ReadObject(key, value).Bytes > 0,
        (PlacedKind, SliceKeyBytes, PlacedBytes) => ReadPlaced(key, value).Place is { IsPossible: true } or { IsNowhere: true },
        _ => false,
    };

    private static SliceRef ReadSlice(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => new(
        SystemRows.ReadSliceId(key[1..]), BinaryPrimitives.ReadInt32LittleEndian(value),
        BinaryPrimitives.ReadUInt32LittleEndian(value[4..]));
}

internal readonly record struct PlacedSlice(SliceRef Slice, FramePlace Place);

/// <param name="Death">The moment in which its last reference went; 0 if the present refers to it.</param>
internal readonly record struct WantedSlice(SliceRef Slice, uint Death, WantedState State = WantedState.Missing)
{
    /// <summary>From the row of a live slice.</summary>
    public static WantedSlice? Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        SystemRows.TryReadLiveSlice(key, value, out var slice)
            ? new WantedSlice(slice, SystemRows.TryReadDeath(value, out var death) ? death : 0)
            : null;
}

internal enum WantedState : byte
{
    Missing,

    /// <summary>The backup has it, in a pack that is to go.</summary>
    Packed,

    /// <summary>The volume has no intact copy.</summary>
    Lost,
}
