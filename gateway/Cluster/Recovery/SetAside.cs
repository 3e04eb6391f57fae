using System.Globalization;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Records;
using Gateway.Replication.Disks;

namespace Gateway.Cluster.Recovery;

/// <summary>The directory in which a recovery keeps what it replaces. It is created when it is first needed.</summary>
internal sealed class SetAside(string data, DateTimeOffset now)
{
    private const string Prefix = "before-recovery-";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Null while nothing is kept.</summary>
    public string? Place { get; private set; }

    /// <summary>Looks for the cluster that the machine has last left by a recovery. Null if it has left none.</summary>
    public static AbandonedEtcd? WatchAbandoned(string data, BackgroundLoops loops) =>
        Directory.Exists(data) && Directory.EnumerateDirectories(data, Prefix + "*").Order(StringComparer.Ordinal)
            .LastOrDefault(place => new MachineDirectory(place).IsMember) is { } latest
            ? AbandonedEtcd.Watch(latest, new MachineDirectory(data), loops)
            : null;

    public void Write(string name, string text)
    {
        NewFile.Write(Path.Combine(Create(), name), text, OwnerOnly);
        Sync(Place!);
    }

    /// <summary>Moves a directory, if it exists.</summary>
    public void Move(string directory)
    {
        if (!Directory.Exists(directory)) return;

        Directory.Move(directory, Path.Combine(Create(), Path.GetFileName(directory)));
        Sync(Place!);
        Sync(Path.GetDirectoryName(directory)!);
    }

    private static void Sync(string directory)
    {
        using var disk = new LinuxDisk(directory);
        disk.SyncDirectory();
    }

    private string Create()
    {
        if (Place is not null) return Place;

        var first = Path.Combine(data, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{now:yyyyMMdd-HHmmss}"));
        var place = Enumerable.Range(1, int.MaxValue - 1).Select(number => number == 1 ? first : $"{first}-{number}")
            .First(path => !Path.Exists(path));
        Directory.CreateDirectory(place, OwnerOnly | UnixFileMode.UserExecute);
        Sync(data);
        return Place = place;
    }
}
