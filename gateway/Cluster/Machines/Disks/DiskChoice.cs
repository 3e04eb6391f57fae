using Gateway.Replication.Disks;

namespace Gateway.Cluster.Machines.Disks;

/// <summary>Checks a directory that is to become a disk of this machine, and chooses the slot of its node.</summary>
internal sealed class DiskChoice(string data)
{
    /// <summary>With less, a node has no space beside its journal and its reserve.</summary>
    private const long FreeBytesMin = 128 << 20;

    private readonly DiskLinks _links = new(data);

    /// <summary>Null if the directory is missing or cannot be read.</summary>
    public static (Guid Id, DiskSpace Space)? Inspect(string directory)
    {
        try
        {
            if (!Directory.Exists(directory)) return null;

            using var disk = new LinuxDisk(directory);
            return (disk.FindFileSystem(), disk.Space);
        }
        catch (Exception error) when (error is DiskException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Null if that is unknown.</summary>
    public static bool? IsMountPoint(string directory) =>
        Inspect(directory)?.Id is { } id && id != Guid.Empty && Path.GetDirectoryName(directory) is { } parent
            ? Inspect(parent)?.Id != id
            : null;

    /// <param name="nodes">Those that the machine has.</param>
    /// <exception cref="OperationException">The directory cannot be used.</exception>
    public MachineNode Choose(string path, IReadOnlyList<MachineNode> nodes)
    {
        if (!Path.IsPathRooted(path) || path.Any(char.IsControl)) throw OperationException.Invalid("the path of a disk begins with /");

        var disk = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (nodes.FirstOrDefault(node => node.Disk == disk) is { } known)
        {
            var advice = Directory.Exists(DiskLinks.TargetOf(known)) ? null
                : $"mount it. If it has failed, add another at a new mount point, and run nasgate disk remove {ShellWord.Quote(disk)}";
            throw new OperationException(ErrorCode.AlreadyExists, $"{disk} has been added already, as {known.Name}", advice);
        }

        RequireOwnFileSystem(disk, nodes);

        // An attempt that was interrupted has left its link.
        if (_links.List().FirstOrDefault(node => node.Disk == disk) is { } begun) return begun;
        if (DiskLinks.FindOn(disk) is [var old, ..])
        {
            throw OperationException.Conflict(
                $"{DiskLinks.TargetOf(old)} is the directory of an earlier node",
                "to use its data, see nasgate recover --disk; otherwise delete it");
        }

        return (_links.FindFree(nodes) ?? throw OperationException.LimitExceeded(MachineNode.SlotsMax, "nodes")) with { Disk = disk };
    }

    private void RequireOwnFileSystem(string disk, IReadOnlyList<MachineNode> nodes)
    {
        RequireDirectory(disk);
        var (id, space) = Inspect(disk) ?? throw Unwritable(disk);
        var others = nodes.Select(node => node.Disk ?? Path.Combine(data, MachineNode.NameOf(node.Slot))).Prepend(data);
        if (id != Guid.Empty && others.FirstOrDefault(other => Inspect(other)?.Id == id) is { } same)
            throw OperationException.Conflict($"{disk} is on the same file system as {same}", "mount the new disk there first");

        // A forgotten mount would put the content on the disk below, where the later mount hides it.
        if (IsMountPoint(disk) == false)
            throw OperationException.Conflict($"no disk is mounted at {disk}", "mount it first, and name its mount point");
        if (space.AvailableBytes < FreeBytesMin) throw OperationException.Conflict($"{disk} has less than {FreeBytesMin >> 20} MiB free");

        try
        {
            using var probe = File.Create(Path.Combine(disk, $".nasgate-{Path.GetRandomFileName()}"), 1, FileOptions.DeleteOnClose);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(disk);
        }
    }

    private static void RequireDirectory(string disk)
    {
        try
        {
            if (File.GetAttributes(disk).HasFlag(FileAttributes.Directory)) return;
        }
        catch (UnauthorizedAccessException)
        {
            throw OperationException.Conflict(
                $"the gateway, which runs as {Environment.UserName}, may not enter a directory above {disk}",
                "mount the disk below /mnt or /srv; the service of the package cannot see /home");
        }
        catch (IOException)
        {
            // It is missing.
        }

        throw OperationException.Invalid($"{disk} is not a directory on this machine: mount the disk first");
    }

    private static OperationException Unwritable(string disk) => OperationException.Conflict(
        $"the gateway cannot write to {disk}", $"mount it for writing, and run chown {Environment.UserName} {ShellWord.Quote(disk)}");
}
