using System.Buffers.Binary;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Quotas;

/// <summary>
/// Charges a batch of entries of marked directories to the quota of their directory. The marks are rows, so the next owner continues the
/// count.
/// </summary>
internal sealed class CountMutation : Mutation
{
    private const int EntriesMax = 200;
    private const byte Version = 1;

    private int _left;

    public static bool IsDue(IRowReader rows) => TryFindMark(rows, out _, out _);

    /// <param name="cookie">The first entry that is left to count.</param>
    public static void Mark(MutationContext rows, ulong directory, ulong cookie = 0)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        Span<byte> row = stackalloc byte[1 + 8];
        row[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(row[1..], cookie);
        rows.Put(RowKeys.One(key, RowKeys.CountPrefix, directory), row);
    }

    public override void Execute(MutationContext context)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        for (_left = EntriesMax; _left > 0 && TryFindMark(context, out var directory, out var cookie); _left--)
        {
            if (Count(context, directory, cookie) is { } next) Mark(context, directory, next);
            else context.Delete(RowKeys.One(key, RowKeys.CountPrefix, directory));
        }
    }

    private static bool TryFindMark(IRowReader rows, out ulong directory, out ulong cookie)
    {
        (directory, cookie) = (0, 0);
        using var cursor = rows.OpenCursor();
        if (!cursor.Seek([RowKeys.CountPrefix]) || cursor.Key[0] != RowKeys.CountPrefix) return false;
        if (cursor.Value is not [Version, .. { Length: 8 } rest]) throw new InvalidDataException("A count row is malformed.");

        (directory, cookie) = (RowKeys.FirstNumber(cursor.Key), BinaryPrimitives.ReadUInt64LittleEndian(rest));
        return true;
    }

    /// <summary>Returns the cookie to continue at, or null at the end of the directory.</summary>
    private ulong? Count(MutationContext context, ulong directory, ulong cookie)
    {
        if (!InodeRows.TryGet(context, directory, out var parent)) return null;

        foreach (var (_, link) in InodeRows.ListEntries(context, directory, _left + 1, cookie))
        {
            if (_left-- <= 0) return link.Cookie;
            if (!InodeRows.TryGet(context, link.Inode, out var inode))
                throw new InvalidDataException("A directory entry refers to a missing inode.");
            if (!QuotaDirectories.Adopt(context, directory, parent, link.Inode, ref inode)) continue;

            InodeRows.Put(context, link.Inode, inode);
            if ((inode.Flags & InodeFlags.HasStreams) != 0) _left -= StreamRows.List(context, link.Inode).Count;
        }

        return null;
    }
}
