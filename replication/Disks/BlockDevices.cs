namespace Gateway.Replication.Disks;

/// <summary>Examines the block devices below a directory. It reads only sysfs, because a service may have no /dev.</summary>
internal static class BlockDevices
{
    /// <summary>Runs a check with the mounts, the real path, and the root of sysfs. Null if they cannot be read.</summary>
    public static bool? Examine(string directory, Func<string, string, string, bool?> check)
    {
        try
        {
            return check(MountTable.Read(), LinuxDisk.RealPathOf(directory), "/sys");
        }
        catch (Exception error) when (error is DiskException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The devices of a file system, as directories of sysfs. None if it names no block device, like ZFS.</summary>
    /// <param name="path">Absolute, without symbolic links.</param>
    public static string[] Of(string mounts, string path, string sysfs)
    {
        if (MountTable.Find(mounts, path) is not { } mount) return [];
        var own = $"{sysfs}/dev/block/{mount.Device}";
        if (mount.Type != "btrfs") return Directory.Exists(own) ? [Resolve(own)] : [];

        // Btrfs has a number of its own, and the mount names only one of its devices.
        var source = Path.GetFileName(mount.Source);
        return List($"{sysfs}/fs/btrfs").Select(system => List($"{system}/devices")).FirstOrDefault(
            devices => devices.Any(device => Path.GetFileName(device) == source || Read($"{device}/dm/name") == source), []);
    }

    /// <summary>The disk of a partition, or the parts of a RAID or a mapped device.</summary>
    public static string[] Below(string device) =>
        File.Exists($"{device}/partition") ? [Path.GetDirectoryName(device)!] : List($"{device}/slaves");

    /// <summary>False if one device lacks the property. Otherwise null if one is unknown, or there is none.</summary>
    public static bool? AreAll(string[] devices, Func<string, bool?> has) =>
        devices.Length == 0 ? null : devices.Select(has).Aggregate((all, one) => all & one);

    public static bool IsLoop(string device) => Directory.Exists($"{device}/loop");

    public static string Read(string file) => File.Exists(file) ? File.ReadAllText(file).Trim() : "";

    // The links of sysfs are relative, so each is resolved before the next is appended.
    private static string[] List(string directory) => Directory.Exists(directory)
        ? [.. Directory.GetDirectories($"{Resolve(Path.GetDirectoryName(directory)!)}/{Path.GetFileName(directory)}").Select(Resolve)]
        : [];

    private static string Resolve(string directory) => Directory.ResolveLinkTarget(directory, true)?.FullName ?? directory;
}
