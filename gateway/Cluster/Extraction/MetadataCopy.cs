using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>Sets the owner, mode and times of a finished copy, and counts the metadata that it does not get.</summary>
internal sealed class MetadataCopy(IRowReader rows, Omissions omitted)
{
    private const uint GroupAndOthers = 0x3F;

    /// <summary>The most permissions that group and others can have without the ACL, so that no user gains a right.</summary>
    /// <remarks>Without its entry, a named user falls under the group or others, and a member of a named group under others.</remarks>
    public static uint ModeWithout(PosixAcl acl)
    {
        var (mask, others) = ((acl.Mode >> 3) & 7, acl.Mode & 7);
        var group = mask;
        foreach (var entry in acl.Entries)
        {
            if (entry.Tag is PosixTag.OwningGroup or PosixTag.User) group &= entry.Permissions;
            if (entry.IsNamed) others &= entry.Permissions & mask;
        }

        return (acl.Mode & ~GroupAndOthers) | (group << 3) | others;
    }

    /// <param name="file">The open file or directory; null for a symbolic link, which has no mode.</param>
    public void Apply(ulong number, in Inode inode, SafeFileHandle parent, ReadOnlySpan<byte> name, SafeFileHandle? file)
    {
        if ((inode.Flags & (InodeFlags.HasDescriptor | InodeFlags.HasPosixAcls)) != 0) omitted.Acls++;
        if ((inode.Flags & InodeFlags.HasStreams) != 0) omitted.Streams += StreamRows.List(rows, number).Count;
        if (inode.ExtendedAttributeBytes != 0) omitted.ExtendedAttributes++;

        // The owner comes first, because chown clears the set-id bits.
        var mode = ModeOf(number, inode);
        if (!LocalFiles.TrySetOwner(parent, name, inode.Uid, inode.Gid))
        {
            omitted.Owners++;
            mode &= ~(uint)(Permissions.SetUid | Permissions.SetGid);
        }

        if (file is not null) LocalFiles.SetMode(file, mode);
        LocalFiles.SetTimes(parent, name, new Timestamp(inode.AccessTime), new Timestamp(inode.ModifyTime));
    }

    private uint ModeOf(ulong number, in Inode inode)
    {
        // The users and groups that a Windows ACL names are in the control plane, so it cannot be evaluated here.
        if ((inode.Flags & InodeFlags.HasDescriptor) != 0) return inode.Mode & ~GroupAndOthers;

        return (inode.Flags & InodeFlags.HasPosixAcls) == 0
            ? inode.Mode
            : inode.Mode & (ModeWithout(PosixAclRows.Get(rows, number).Access) | ~PosixAcl.ModeBits);
    }
}
