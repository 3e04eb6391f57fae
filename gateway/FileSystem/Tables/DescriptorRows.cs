using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// Security descriptors that mode and owner cannot express. The same row may hold POSIX ACLs instead (<see cref="PosixAclRows"/>).
/// </summary>
/// <remarks>
/// <code>
/// 'Z' | inode BE     0x01 | self-relative descriptor, MS-DTYP 2.4.6
/// </code>
/// </remarks>
internal static class DescriptorRows
{
    private const byte Version = 1;

    public static byte[] Get(IRowReader rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.TryGet(RowKeys.One(key, RowKeys.DescriptorPrefix, number), out var row);
        return Read(row).ToArray();
    }

    public static ReadOnlySpan<byte> Read(ReadOnlySpan<byte> row) =>
        row is [Version, .. var descriptor] ? descriptor : throw new InvalidDataException("A descriptor row is missing or malformed.");

    public static byte[] ToRow(ReadOnlySpan<byte> descriptor) => [Version, .. descriptor];

    /// <summary>The caller writes the inode.</summary>
    public static void Put(MutationContext rows, ulong number, ref Inode inode, ReadOnlySpan<byte> descriptor)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.Put(RowKeys.One(key, RowKeys.DescriptorPrefix, number), ToRow(descriptor));
        inode.Flags = (inode.Flags & ~InodeFlags.HasPosixAcls) | InodeFlags.HasDescriptor;
    }

    /// <summary>Deletes the descriptor or the POSIX ACLs, if any. The caller writes the inode.</summary>
    public static void Delete(MutationContext rows, ulong number, ref Inode inode)
    {
        const InodeFlags Either = InodeFlags.HasDescriptor | InodeFlags.HasPosixAcls;
        if ((inode.Flags & Either) == 0) return;

        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.Delete(RowKeys.One(key, RowKeys.DescriptorPrefix, number));
        inode.Flags &= ~Either;
    }
}
