using Gateway.FileSystem;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb;

/// <summary>Attributes of an inode as SMB shows them (MS-FSCC 2.4, 2.6), in CREATE, CLOSE, QUERY_INFO and listings alike.</summary>
internal static class SmbAttributes
{
    /// <summary>The cluster size: the unit in which allocation sizes and free space are reported.</summary>
    public const int ClusterBytes = 4096;

    /// <summary>The largest size that can be rounded up to whole clusters.</summary>
    public const long FileBytesMax = long.MaxValue & -ClusterBytes;

    /// <summary>IO_REPARSE_TAG_SYMLINK (MS-FSCC 2.1.2.1).</summary>
    public const uint SymbolicLinkTag = 0xA000000C;

    private const ushort FifoMode = 0x1000;
    private const ushort CharacterDeviceMode = 0x2000;
    private const ushort DirectoryMode = 0x4000;
    private const ushort BlockDeviceMode = 0x6000;
    private const ushort FileMode = 0x8000;
    private const ushort SymbolicLinkMode = 0xA000;
    private const ushort SocketMode = 0xC000;

    /// <summary>FILE_ATTRIBUTE_NORMAL means no attributes, and is never combined with another.</summary>
    public static Smb2FileAttributes ToSmb(this in InodeAttributes attributes)
    {
        // The stored bits are those of the wire.
        var shown = (Smb2FileAttributes)attributes.Dos;
        if (attributes.Type == InodeType.Directory && !attributes.IsStream) shown |= Smb2FileAttributes.Directory;
        if (attributes.Type == InodeType.SymbolicLink) shown |= Smb2FileAttributes.ReparsePoint;
        return shown == Smb2FileAttributes.None ? Smb2FileAttributes.Normal : shown;
    }

    /// <summary>
    /// The same for a listing. A followed link has the attributes of its target, and remains a reparse point for clients that understand
    /// those.
    /// </summary>
    public static Smb2FileAttributes ToSmbOfLink(this in InodeAttributes attributes, InodeAttributes? target) => target is { } shown
        ? ((shown.ToSmb() | attributes.ToSmb()) & ~Smb2FileAttributes.Normal)
        : attributes.ToSmb();

    /// <summary>The bits that a client may set. They do not change the type of the inode.</summary>
    public static DosAttributes ToDos(this Smb2FileAttributes attributes) =>
        (DosAttributes)(attributes & Smb2FileAttributes.Settable);

    /// <summary>Zero when the inode is not a reparse point.</summary>
    public static uint ReparseTag(this in InodeAttributes attributes) =>
        attributes.Type == InodeType.SymbolicLink ? SymbolicLinkTag : 0;

    /// <summary>Zero for a directory and for a link, which have no content. A stream of a directory does have content.</summary>
    public static long EndOfFile(this in InodeAttributes attributes) =>
        attributes is { Type: InodeType.Directory or InodeType.SymbolicLink, IsStream: false } ? 0 : attributes.Size;

    /// <summary>
    /// The size, or the allocation requested while the content is open, in whole clusters. Only a sparse file may have less than its size
    /// (MS-FSA 2.1.5.15.5): its holes do not count.
    /// </summary>
    public static long AllocationSize(this in InodeAttributes attributes)
    {
        if (attributes is { Type: not InodeType.File, IsStream: false }) return 0;

        var bytes = (attributes.Dos & DosAttributes.Sparse) != 0 ? attributes.Used : attributes.Size;
        return (Math.Min(Math.Max(bytes, attributes.ReservedBytes), FileBytesMax) + (ClusterBytes - 1)) & -ClusterBytes;
    }

    /// <summary>Directories report one link, whatever their POSIX link count.</summary>
    public static uint ShownLinks(this in InodeAttributes attributes) =>
        attributes.Type == InodeType.Directory ? 1 : attributes.Links;

    /// <summary>
    /// The change time that a client last set, if nothing has changed since (MS-FSCC 2.4.7, ChangeTime); otherwise the POSIX time.
    /// </summary>
    public static Timestamp ShownChangeTime(this in InodeAttributes attributes) =>
        attributes.DeclaredChangeTime ?? attributes.ChangeTime;

    /// <summary>The write time that is shown while an open file is being written (MS-FSA 2.1.4.17); otherwise the POSIX time.</summary>
    public static Timestamp ShownModifyTime(this in InodeAttributes attributes) =>
        attributes.HeldModifyTime ?? attributes.ModifyTime;

    public static long ToFileTime(this Timestamp time) => FileTime.FromUnixNanoseconds(time.Nanoseconds);

    /// <summary>A time that a client sets; not for the special values of MS-FSCC 2.4.7.</summary>
    public static Timestamp ToTimestamp(long fileTime) => new(FileTime.ToUnixNanoseconds(fileTime));

    /// <summary>st_mode: the type and the permission bits.</summary>
    public static ushort UnixMode(this in InodeAttributes attributes)
    {
        var type = attributes.Type switch
        {
            InodeType.Directory => DirectoryMode,
            InodeType.SymbolicLink => SymbolicLinkMode,
            InodeType.BlockDevice => BlockDeviceMode,
            InodeType.CharacterDevice => CharacterDeviceMode,
            InodeType.Fifo => FifoMode,
            InodeType.Socket => SocketMode,
            _ => FileMode,
        };
        return (ushort)(type | (attributes.Mode & 0xFFF));
    }
}
