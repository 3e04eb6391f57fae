using System.Globalization;
using System.Text.Json;
using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The content of <see cref="MachineDirectory.EtcdDirectory"/>.</summary>
internal sealed class EtcdFiles(MachineDirectory directory)
{
    private const string AsidePrefix = "replaced-";
    private const int AsideMax = 3;

    /// <summary>The data directory of the member. etcd creates it.</summary>
    public string Data { get; } = Path.Combine(directory.EtcdDirectory, "data");

    /// <summary>etcd's own test of whether it has been a member.</summary>
    public bool HasData => Directory.Exists(Log) && Directory.EnumerateFiles(Log, "*.wal").Any();

    private string Log => Path.Combine(Data, "member", "wal");

    private string MemoryFile => Path.Combine(directory.EtcdDirectory, "members.json");

    /// <summary>Earlier data directories, the newest first.</summary>
    public IReadOnlyList<string> ListAside() => Directory.Exists(directory.EtcdDirectory)
        ? [.. Directory.EnumerateDirectories(directory.EtcdDirectory, AsidePrefix + "*").OrderByDescending(NumberOf)]
        : [];

    /// <exception cref="StartException">The file is damaged or cannot be read.</exception>
    public EtcdMemory? ReadMemory()
    {
        try
        {
            return File.Exists(MemoryFile)
                ? JsonSerializer.Deserialize(MachineDirectory.ReadJson(MemoryFile), EtcdJson.Default.EtcdMemory)
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new StartException($"{MemoryFile} cannot be read: {error.Message}", error);
        }
    }

    /// <exception cref="IOException">The disk is full or broken.</exception>
    public void Save(EtcdMemory memory) => directory.WriteJson(MemoryFile, memory, EtcdJson.Default.EtcdMemory);

    /// <summary>Null if the member's database has none or cannot be read. etcd must not run.</summary>
    public Version? ReadClusterVersion()
    {
        try
        {
            return EtcdFile.ReadClusterVersion(DatabaseIn(Data));
        }
        catch (ControlPlaneException)
        {
            // etcd reports the damage when it starts.
            return null;
        }
    }

    /// <summary>Leaves no data directory, in one durable step. One that was in use is kept under another name. etcd must not run.</summary>
    /// <exception cref="IOException">The disk is broken.</exception>
    public void SetAside()
    {
        if (!Directory.Exists(Data)) return;

        // A member that failed to join leaves an empty database. A few of those must not displace the data of one that has worked.
        if (!HasData && IsDatabaseUnused())
        {
            Directory.Delete(Data, recursive: true);
            return;
        }

        var earlier = ListAside();
        var number = earlier.Select(NumberOf).FirstOrDefault() + 1;
        Directory.Move(Data, Path.Combine(directory.EtcdDirectory, AsidePrefix + number.ToString(CultureInfo.InvariantCulture)));
        MachineDirectory.Sync(directory.EtcdDirectory);

        foreach (var old in earlier.Skip(AsideMax - 1)) Directory.Delete(old, recursive: true);
    }

    public static string DatabaseIn(string data) => Path.Combine(data, "member", "snap", "db");

    private bool IsDatabaseUnused()
    {
        var database = new FileInfo(DatabaseIn(Data));
        try
        {
            return !database.Exists || database.Length == 0 || EtcdFile.ReadClusterVersion(database.FullName) is null;
        }
        catch (ControlPlaneException)
        {
            // A damaged one may be all that is left of the control records.
            return false;
        }
    }

    private static long NumberOf(string aside) =>
        long.TryParse(Path.GetFileName(aside).AsSpan(AsidePrefix.Length), CultureInfo.InvariantCulture, out var number) ? number : 0;
}
