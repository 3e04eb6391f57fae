using System.Buffers.Binary;
using System.Text;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Authors;

/// <summary>
/// The names of the authors. They are never deleted, because a snapshot or a backup may refer to any of them.
/// <code>
/// 'b' | id BE        0x01 | uid LE (4) | protocol | 0 | computer | 0 | account
/// '#authors'         0x01 | their number LE (4)
/// </code>
/// </summary>
internal static class AuthorRows
{
    /// <summary>Further authors are told apart as before, but have no name.</summary>
    public const int CountMax = 1_000_000;

    /// <summary>Enough for any row, because a longer account is cut.</summary>
    public const int BytesMax = 1024;

    private const int AccountCharactersMax = 256;
    private const byte Version = 1;

    /// <summary>Writes the value of the row, which is also what the id is a hash of. Returns its length.</summary>
    public static int Write(in Author author, Span<byte> row)
    {
        row[0] = Version;
        BinaryPrimitives.WriteUInt32LittleEndian(row[1..], author.Uid);
        var account = author.Account.AsSpan(0, Math.Min(author.Account?.Length ?? 0, AccountCharactersMax));
        var length = 5 + Encoding.UTF8.GetBytes(author.Protocol, row[5..]);
        row[length++] = 0;
        length += Encoding.UTF8.GetBytes(author.Computer, row[length..]);
        row[length++] = 0;
        return length + Encoding.UTF8.GetBytes(account, row[length..]);
    }

    public static Author? Find(IRowReader rows, ulong id)
    {
        if (!rows.TryGet(RowKeys.One(RowKeys.AuthorPrefix, id), out var row)) return null;
        return row.Length > 5 && row[0] == Version && Encoding.UTF8.GetString(row[5..]).Split('\0', 3) is [var protocol, var at, var name]
            ? new Author(id, protocol, name.Length == 0 ? null : name, BinaryPrimitives.ReadUInt32LittleEndian(row[1..]), at)
            : throw new InvalidDataException("The row of an author is malformed.");
    }

    public static void Add(MutationContext rows, in Author author)
    {
        var key = RowKeys.One(stackalloc byte[RowKeys.OneNumberBytes], RowKeys.AuthorPrefix, author.Id);
        if (rows.TryGet(key, out _)) return;

        var count = rows.TryGet(RowKeys.Authors, out var counted) ? BinaryPrimitives.ReadInt32LittleEndian(counted[1..]) : 0;
        if (count == CountMax) return;

        Span<byte> row = stackalloc byte[BytesMax];
        rows.Put(key, row[..Write(author, row)]);
        BinaryPrimitives.WriteInt32LittleEndian(row[1..], count + 1);
        rows.Put(RowKeys.Authors, row[..5]);
    }
}
