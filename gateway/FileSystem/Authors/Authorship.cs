using System.Buffers.Binary;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Authors;

/// <summary>
/// Who changed an inode last, and who wrote its content (ADR 70). The row has a history, so it names the author of each version.
/// <code>
/// 'a' | inode BE     0x01 | author LE (8) | is scratch (1) | read at LE (4) | writer LE (8), unless it is the author
/// </code>
/// </summary>
/// <param name="Author">Of the last change, or of the deletion. 0 if that was before authors were recorded.</param>
/// <param name="Writer">The author of all of its content, <see cref="Unknown"/> or <see cref="Several"/>.</param>
/// <param name="ReadAt">When the writer last read it, in minutes since 1970; 0 for never.</param>
/// <param name="IsScratch">The writer has deleted it.</param>
internal readonly record struct Authorship(ulong Author, ulong Writer, uint ReadAt, bool IsScratch)
{
    /// <summary>The content is from before authors were recorded. Any author with the uid of its owner counts as its writer.</summary>
    public const ulong Unknown = 0;

    /// <summary>Several authors have written it, or other files have used its slices.</summary>
    public const ulong Several = 1;

    private const byte Version = 1;
    private const int ShortBytes = 1 + 8 + 1 + 4;

    public static Authorship Read(IRowReader rows, ulong number)
    {
        if (!rows.TryGet(KeyOf(stackalloc byte[RowKeys.OneNumberBytes], number), out var row)) return default;
        if (row.Length is not (ShortBytes or ShortBytes + 8) || row[0] != Version)
            throw new InvalidDataException("The row with the authors of an inode is malformed.");

        var author = BinaryPrimitives.ReadUInt64LittleEndian(row[1..]);
        var writer = row.Length == ShortBytes ? author : BinaryPrimitives.ReadUInt64LittleEndian(row[ShortBytes..]);
        return new Authorship(author, writer, BinaryPrimitives.ReadUInt32LittleEndian(row[10..]), row[9] != 0);
    }

    /// <summary>Deletes the row when neither the inode nor its tombstone is left.</summary>
    public static void Forget(MutationContext rows, ulong number)
    {
        var key = KeyOf(stackalloc byte[RowKeys.OneNumberBytes], number);
        if (rows.TryGet(key, out _) && !Tombstone.TryGet(rows, number, out _) && !InodeRows.TryGet(rows, number, out _)) rows.Delete(key);
    }

    public bool IsWrittenBy(in Author author, in Inode inode) => Writer == author.Id || (Writer == Unknown && inode.Uid == author.Uid);

    public void Put(MutationContext rows, ulong number)
    {
        Span<byte> row = stackalloc byte[ShortBytes + 8];
        (row[0], row[9]) = (Version, IsScratch ? (byte)1 : (byte)0);
        BinaryPrimitives.WriteUInt64LittleEndian(row[1..], Author);
        BinaryPrimitives.WriteUInt32LittleEndian(row[10..], ReadAt);
        BinaryPrimitives.WriteUInt64LittleEndian(row[ShortBytes..], Writer);
        rows.Put(KeyOf(stackalloc byte[RowKeys.OneNumberBytes], number), Writer == Author ? row[..ShortBytes] : row);
    }

    private static ReadOnlySpan<byte> KeyOf(Span<byte> buffer, ulong number) => RowKeys.One(buffer, RowKeys.AuthorshipPrefix, number);
}
