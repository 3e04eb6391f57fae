using System.Runtime.InteropServices;
using Gateway.Cli.Printing;
using Gateway.Cluster.Machines;
using Gateway.Replication.Disks;
using Gateway.Settings;

namespace Gateway.Cli.Checks;

/// <summary>Checks the library, the memory, the clock and the disk. Changes nothing.</summary>
internal static partial class MachineChecks
{
    private const long FreeSpaceMin = 256L << 20;
    private const int ClockNotSynchronised = 5; // TIME_ERROR
    private const int MayWriteAndEnter = 3; // W_OK | X_OK

    public static IEnumerable<Finding> Run(GatewayOptions options)
    {
        yield return NativeLibrary.TryLoad("liblmdb.so.0", typeof(MachineChecks).Assembly, null, out _)
            ? new(Verdict.Ok, "library", "LMDB is installed")
            : new(Verdict.Problem, "library", "LMDB is missing", "sudo apt-get install liblmdb0");

        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var planned = $"the gateway uses up to {StatusTables.Size(options.Memory.Bytes)} of {StatusTables.Size(memory)}";
        yield return memory >= options.Memory.Bytes
            ? new(Verdict.Ok, "memory", planned)
            : new(Verdict.Problem, "memory", planned, "lower --memory, or add memory");

        // A zeroed struct timex only reads the state.
        yield return AdjTimeX(new byte[256]) is >= 0 and < ClockNotSynchronised
            ? new(Verdict.Ok, "clock", "synchronised")
            : new(Verdict.Warning, "clock", "not synchronised, so file times may be wrong", "sudo timedatectl set-ntp true");
        var data = options.Process.DataDirectory;
        var existing = data;
        while (!Path.Exists(existing)) existing = Path.GetDirectoryName(existing)!;
        yield return CheckDisk(data, existing);
        foreach (var (path, kind) in FindKinds(data, existing).Distinct())
            yield return new(Verdict.Ok, "kind", $"{path} is {DiskKindText.Describe(DiskKinds.NameOf(kind))}");
    }

    private static IEnumerable<(string Path, DiskKind Kind)> FindKinds(string data, string existing) => MachineNode.Slots
        .Select(node => new DirectoryInfo(Path.Combine(data, node.Name))).Where(directory => directory.Exists)
        .Select(directory => (Path.GetDirectoryName(directory.LinkTarget) ?? data, DiskKinds.Find(directory.FullName)))
        .DefaultIfEmpty((data, DiskKinds.Find(existing)));

    private static Finding CheckDisk(string data, string existing)
    {
        if (!Directory.Exists(existing) || Access(existing, MayWriteAndEnter) != 0)
        {
            return new(
                Verdict.Problem, "disk", $"cannot create files in {existing}", "run this as the gateway's user, or use another --data");
        }

        var drive = new DriveInfo(existing);
        var space = $"{data} has {StatusTables.Size(drive.AvailableFreeSpace)} free";
        if (drive.DriveFormat is "tmpfs" or "ramfs" or "udev" || drive.DriveType == DriveType.Network)
            return new(Verdict.Problem, "disk", $"{data} is in memory or on the network", "set --data to a directory on a local disk");

        return drive.AvailableFreeSpace >= Math.Max(FreeSpaceMin, drive.TotalSize / 10)
            ? new(Verdict.Ok, "disk", space)
            : new(
                drive.AvailableFreeSpace < FreeSpaceMin ? Verdict.Problem : Verdict.Warning,
                "disk", space, "free some space, or use another --data");
    }

    [LibraryImport("libc", EntryPoint = "adjtimex")]
    private static partial int AdjTimeX(Span<byte> timex);

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
