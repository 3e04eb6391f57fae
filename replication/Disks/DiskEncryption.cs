namespace Gateway.Replication.Disks;

/// <summary>Finds out whether dm-crypt is below a directory.</summary>
public static class DiskEncryption
{
    /// <summary>Null if that cannot be seen: the directory is missing, or its file system names no block device, like ZFS.</summary>
    public static bool? Covers(string directory) => BlockDevices.Examine(directory, Covers);

    internal static bool? Covers(string mounts, string path, string sysfs) =>
        BlockDevices.AreAll(BlockDevices.Of(mounts, path, sysfs), IsEncrypted);

    private static bool? IsEncrypted(string device)
    {
        if (BlockDevices.IsLoop(device)) return null;

        // cryptsetup also begins the ids of dm-verity and dm-integrity with CRYPT.
        if (BlockDevices.Read($"{device}/dm/uuid").Split('-') is ["CRYPT", "LUKS1" or "LUKS2" or "PLAIN", ..]) return true;
        return BlockDevices.Below(device) is [_, ..] lower ? BlockDevices.AreAll(lower, IsEncrypted) : false;
    }
}
