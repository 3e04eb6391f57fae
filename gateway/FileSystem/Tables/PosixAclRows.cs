using System.Buffers.Binary;
using Gateway.FileSystem.Security;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>POSIX ACLs that permission bits cannot express. They use the row of the descriptor: an inode has one or the other.</summary>
/// <remarks>
/// <code>
/// 'Z' | inode BE     0x02 | origin | entries of the access ACL (2) | of the default ACL (2) | 0 (2) | entries:
///                    tag (1) | permissions (1) | 0 (2) | id (4)
/// </code>
/// </remarks>
internal static class PosixAclRows
{
    private const byte Version = 2;
    private const int HeaderBytes = 8;

    public static PosixAcls Get(IRowReader rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.TryGet(RowKeys.One(key, RowKeys.DescriptorPrefix, number), out var row);
        return Read(row);
    }

    public static PosixAcls Read(ReadOnlySpan<byte> row)
    {
        var access = Split(row, out var inherited);
        return new PosixAcls(Parse(access), inherited.IsEmpty ? null : Parse(inherited)) { Origin = (ListOrigin)row[1] };
    }

    /// <summary>True when the access ACL grants all the wanted rwx bits.</summary>
    public static bool Allows(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.TryGet(RowKeys.One(key, RowKeys.DescriptorPrefix, number), out var row);
        return PosixCheck.Allows(Split(row, out _), inode.Uid, inode.Gid, caller, wanted);
    }

    /// <summary>Writes the ACLs, or nothing if they are equivalent to the mode. The caller writes the inode.</summary>
    public static void Put(MutationContext rows, ulong number, ref Inode inode, PosixAcls lists)
    {
        DescriptorRows.Delete(rows, number, ref inode);
        if (lists.AreMinimal) return;

        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.Put(RowKeys.One(key, RowKeys.DescriptorPrefix, number), ToRow(lists));
        inode.Flags |= InodeFlags.HasPosixAcls;
    }

    public static byte[] ToRow(PosixAcls lists)
    {
        var access = lists.Access.Entries;
        var inherited = lists.Default is { } list ? list.Entries : default;
        var row = new byte[HeaderBytes + ((access.Length + inherited.Length) * PosixEntry.Bytes)];
        (row[0], row[1]) = (Version, (byte)lists.Origin);
        BinaryPrimitives.WriteUInt16LittleEndian(row.AsSpan(2), (ushort)access.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(row.AsSpan(4), (ushort)inherited.Length);
        var rest = Write(access, row.AsSpan(HeaderBytes));
        Write(inherited, rest);
        return row;
    }

    /// <summary>The stored entries of the access ACL, and those of the default ACL.</summary>
    private static ReadOnlySpan<byte> Split(ReadOnlySpan<byte> row, out ReadOnlySpan<byte> inherited)
    {
        if (row.Length < HeaderBytes || row[0] != Version)
            throw new InvalidDataException("An ACL row is missing or malformed.");

        var entries = row[HeaderBytes..];
        var length = BinaryPrimitives.ReadUInt16LittleEndian(row[2..]) * PosixEntry.Bytes;
        if (entries.Length != length + (BinaryPrimitives.ReadUInt16LittleEndian(row[4..]) * PosixEntry.Bytes))
            throw new InvalidDataException("An ACL row has the wrong length.");

        inherited = entries[length..];
        return entries[..length];
    }

    private static PosixAcl Parse(ReadOnlySpan<byte> row)
    {
        var entries = new PosixEntry[row.Length / PosixEntry.Bytes];
        for (var i = 0; i < entries.Length; i++) entries[i] = PosixEntry.Read(row[(i * PosixEntry.Bytes)..]);
        return PosixAcl.TryMake(entries, out var list)
            ? list
            : throw new InvalidDataException("A stored ACL is malformed.");
    }

    private static Span<byte> Write(ReadOnlySpan<PosixEntry> entries, Span<byte> target)
    {
        foreach (var entry in entries)
        {
            entry.Write(target);
            target = target[PosixEntry.Bytes..];
        }

        return target;
    }
}
