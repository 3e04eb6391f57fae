using Gateway.Replication.Disks;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Rows;

/// <summary>What a file system does with a block that a file has already, when it is written again.</summary>
internal enum Overwriting
{
    /// <summary>Writes it where it is: no space is needed.</summary>
    InPlace,

    /// <summary>In place, except for blocks that a copy of the file shares (a reflink).</summary>
    InPlaceUnlessShared,

    /// <summary>
    /// In place, except for blocks that a snapshot shares, which cannot be known in advance: not through a map, where a write
    /// cannot be refused (btrfs, for files that are marked for it).
    /// </summary>
    InPlaceOrRefused,

    /// <summary>Writes it elsewhere, which needs space each time (btrfs, ZFS, bcachefs), or is not known here.</summary>
    Elsewhere,
}

internal static class OverwritingRule
{
    // statfs(2)
    private const long Ext = 0xEF53;
    private const long Tmpfs = 0x01021994;
    private const long Xfs = 0x58465342;

    /// <summary>By the type of the file's file system.</summary>
    public static Overwriting Of(SafeFileHandle file)
    {
        if (Libc.FStatFs(file, out var status) != 0) return Overwriting.Elsewhere;
        return status.Type switch
        {
            Ext or Tmpfs => Overwriting.InPlace,
            Xfs => Overwriting.InPlaceUnlessShared,
            _ => Btrfs.IsWrittenInPlace(file) ? Overwriting.InPlaceOrRefused : Overwriting.Elsewhere,
        };
    }
}
