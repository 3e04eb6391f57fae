namespace Gateway.Replication.Disks;

/// <summary>Finds out whether dm-crypt is below a directory. It reads only sysfs, because a service may have no /dev.</summary>
public static class DiskEncryption
{
    /// <summary>Null if that cannot be seen: the directory is missing, or its file system names no block device, like ZFS.</summary>
    public static bool? Covers(string directory)
    {
        try
        {
            return Covers(MountTable.Read(), LinuxDisk.RealPathOf(directory), "/sys");
        }
        catch (Exception error) when (error is DiskException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <param name="path">Absolute, without symbolic links.</param>
    internal static bool? Covers(string mounts, string path, string sysfs)
    {
        if (MountTable.Find(mounts, path) is not { } mount) return null;
        if (mount.Type != "btrfs") return IsEncrypted($"{sysfs}/dev/block/{mount.Device}");

        // Btrfs has a number of its own, and the mount names only one of its devices.
        var source = Path.GetFileName(mount.Source);
        return AreEncrypted(List($"{sysfs}/fs/btrfs").Select(system => List($"{system}/devices")).FirstOrDefault(
            devices => devices.Any(device => Path.GetFileName(device) == source || Read($"{device}/dm/name") == source), []));
    }

    private static bool? IsEncrypted(string device)
    {
        if (!Directory.Exists(device) || Directory.Exists($"{device}/loop")) return null;

        // cryptsetup also begins the ids of dm-verity and dm-integrity with CRYPT.
        if (Read($"{device}/dm/uuid").Split('-') is ["CRYPT", "LUKS1" or "LUKS2" or "PLAIN", ..]) return true;
        if (File.Exists($"{device}/partition")) return IsEncrypted(Path.GetDirectoryName(Resolve(device))!);

        return List($"{device}/slaves") is [_, ..] lower ? AreEncrypted(lower) : false;
    }

    private static bool? AreEncrypted(string[] devices) =>
        devices.Length == 0 ? null : devices.Select(IsEncrypted).Aggregate((all, one) => all & one);

    // The links of sysfs are relative, so each is resolved before the next is appended.
    private static string[] List(string directory) => Directory.Exists(directory)
        ? [.. Directory.GetDirectories($"{Resolve(Path.GetDirectoryName(directory)!)}/{Path.GetFileName(directory)}").Select(Resolve)]
        : [];

    private static string Resolve(string directory) => Directory.ResolveLinkTarget(directory, true)?.FullName ?? directory;

    private static string Read(string file) => File.Exists(file) ? File.ReadAllText(file).Trim() : "";
}
