using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// What a clone has still to copy. It is a row between two mutations of the clone, so that the next owner can finish it (ADR 68).
/// <code>
/// 'f' | target BE    0x01 | its generation (4) | source (8) | its generation (4) | offset (8) | offset in the target (8) | length (8)
///                    | kept times (1) | clears privileges (1), all LE
/// </code>
/// </summary>
/// <param name="ClearsPrivileges">As with a write, set-user-id and set-group-id do not survive.</param>
internal sealed record CloneRange(
    InodeId Source, long Offset, InodeId Target, long TargetOffset, long Length, KeptTimes Kept, bool ClearsPrivileges)
{
    private const byte Version = 1;
    private const int Bytes = 43;

    public long End => Offset + Length;

    private byte[] Key => RowKeys.One(RowKeys.ClonePrefix, Target.Number);

    public static CloneRange? Find(IRowReader rows, ulong target) =>
        rows.TryGet(RowKeys.One(RowKeys.ClonePrefix, target), out var row) ? Read(target, row) : null;

    public static List<CloneRange> List(IRowReader rows)
    {
        var found = new List<CloneRange>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.ClonePrefix]); more && cursor.Key[0] == RowKeys.ClonePrefix; more = cursor.MoveNext())
            found.Add(Read(RowKeys.FirstNumber(cursor.Key), cursor.Value));
        return found;
    }

    public CloneRange Skip(long bytes) =>
        this with { Offset = Offset + bytes, TargetOffset = TargetOffset + bytes, Length = Length - bytes };

    public void Put(MutationContext rows)
    {
        Span<byte> row = stackalloc byte[Bytes];
        (row[0], row[41], row[42]) = (Version, (byte)Kept, ClearsPrivileges ? (byte)1 : (byte)0);
        BinaryPrimitives.WriteUInt32LittleEndian(row[1..], Target.Generation);
        BinaryPrimitives.WriteUInt64LittleEndian(row[5..], Source.Number);
        BinaryPrimitives.WriteUInt32LittleEndian(row[13..], Source.Generation);
        BinaryPrimitives.WriteInt64LittleEndian(row[17..], Offset);
        BinaryPrimitives.WriteInt64LittleEndian(row[25..], TargetOffset);
        BinaryPrimitives.WriteInt64LittleEndian(row[33..], Length);
        rows.Put(Key, row);
    }

    public void Delete(MutationContext rows) => rows.Delete(Key);

    private static CloneRange Read(ulong target, ReadOnlySpan<byte> row) => row.Length != Bytes || row[0] != Version
        ? throw new InvalidDataException("The row of an unfinished clone is malformed.")
        : new CloneRange(
            new InodeId(BinaryPrimitives.ReadUInt64LittleEndian(row[5..]), BinaryPrimitives.ReadUInt32LittleEndian(row[13..])),
            BinaryPrimitives.ReadInt64LittleEndian(row[17..]),
            new InodeId(target, BinaryPrimitives.ReadUInt32LittleEndian(row[1..])),
            BinaryPrimitives.ReadInt64LittleEndian(row[25..]),
            BinaryPrimitives.ReadInt64LittleEndian(row[33..]),
            (KeptTimes)row[41],
            row[42] != 0);
}
