using System.Buffers.Binary;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens.Leased;

/// <summary>The rows of <see cref="LeasedState"/>. Numbers in values are little-endian.</summary>
/// <remarks>
/// <code>
/// '4' | 'l', 'o' or 'w' | number BE     0x01 | access (1) | deny (1) | has locks (1) | version (4) | client (8) | inode (8) |
///                                       generation (4) | open (8) | handle bytes (1) | key bytes (1) | handle | client key | owner
/// </code>
/// </remarks>
internal static class LeasedRows
{
    private const byte Version = 1;
    private const int HeadBytes = 38;

    public static void Put(MutationContext rows, LeasedState state)
    {
        Span<byte> head = [Version, (byte)state.Access, (byte)state.Deny, state.HasLocks ? (byte)1 : (byte)0, .. new byte[HeadBytes - 4]];
        BinaryPrimitives.WriteUInt32LittleEndian(head[4..], state.Version);
        BinaryPrimitives.WriteUInt64LittleEndian(head[8..], state.Client);
        BinaryPrimitives.WriteUInt64LittleEndian(head[16..], state.File.Number);
        BinaryPrimitives.WriteUInt32LittleEndian(head[24..], state.File.Generation);
        BinaryPrimitives.WriteUInt64LittleEndian(head[28..], state.Open);
        (head[36], head[37]) = ((byte)state.Handle.Length, (byte)state.Owner.Client.Length);
        rows.Put(KeyOf(state), [.. head, .. state.Handle, .. state.Owner.Client, .. state.Owner.Owner]);
        state.MayHaveRow = true;
    }

    public static void Delete(MutationContext rows, LeasedState state)
    {
        if (state.MayHaveRow && KeyOf(state) is var key && rows.TryGet(key, out _)) rows.Delete(key);
    }

    public static IEnumerable<LeasedState> ReadAll(IRowReader rows)
    {
        using var cursor = rows.OpenCursor();
        foreach (var kind in Enum.GetValues<StateKind>())
        {
            byte[] prefix = [RowKeys.Nfs4Prefix, (byte)kind];
            for (var more = cursor.Seek(prefix); more && cursor.Key.StartsWith(prefix); more = cursor.MoveNext())
                yield return Read(kind, RowKeys.FirstNumber(cursor.Key[1..]), cursor.Value);
        }
    }

    private static byte[] KeyOf(LeasedState state) => [RowKeys.Nfs4Prefix, .. RowKeys.One((byte)state.Kind, state.Number)];

    private static LeasedState Read(StateKind kind, ulong number, ReadOnlySpan<byte> row)
    {
        if (row.Length < HeadBytes || row[0] != Version || row.Length < HeadBytes + row[36] + row[37])
            throw new InvalidDataException("A row of an NFSv4 open or lock is malformed.");
        var file = new InodeId(BinaryPrimitives.ReadUInt64LittleEndian(row[16..]), BinaryPrimitives.ReadUInt32LittleEndian(row[24..]));
        var names = row[(HeadBytes + row[36])..];
        var owner = new LockOwner(names[..row[37]], names[row[37]..]);
        return new LeasedState(kind, number, BinaryPrimitives.ReadUInt64LittleEndian(row[8..]), file, owner)
        {
            Access = (ShareAccess)row[1],
            Deny = (ShareAccess)row[2],
            Refused = (ShareAccess)row[2],
            HasLocks = row[3] != 0,
            Version = BinaryPrimitives.ReadUInt32LittleEndian(row[4..]),
            Open = BinaryPrimitives.ReadUInt64LittleEndian(row[28..]),
            Handle = row.Slice(HeadBytes, row[36]).ToArray(),
            IsRestored = true,
            MayHaveRow = true,
        };
    }
}
