using Gateway.Replication.Backups;
using Gateway.Replication.Rows;

namespace Gateway.Cluster.Backups;

/// <summary>Rows that a backup needs for a while, each in a directory below one. All of them can be loaded again from the target.</summary>
internal sealed class CatalogFiles(string directory) : IDisposable
{
    /// <summary>Rows and catalog of a point, with a margin.</summary>
    private const int BytesPerRow = 512;

    private static readonly LmdbOptions Small = new() { BufferBytes = 16 << 20, BufferRows = 16 << 10, ReplayedBytes = 16 << 20 };

    private readonly List<LmdbRowStore> _opened = [];

    /// <summary>The directory of all of them in a data directory.</summary>
    public static string RootIn(string data) => Path.Join(data, "gateway", "backups");

    /// <summary>True if the point can be rebuilt on the disk of a directory, and leaves space for the volumes there.</summary>
    public static bool HasRoomFor(BackupPoint point, string directory) => new DriveInfo(directory) is var disk
        && disk.AvailableFreeSpace - point.Rows.Count * BytesPerRow > Math.Min(disk.TotalSize / 10, 1L << 30);

    public static void Delete(string directory)
    {
        if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
    }

    public LmdbRowStore Open(string name)
    {
        var path = Path.Join(directory, name);

        // Damaged rows were set aside for a rebuild from the nodes, which a cache does not get.
        if (Directory.Exists(Path.Join(path, "former"))) Delete(path);
        var rows = LmdbRowStore.Open(path, Small);
        lock (_opened) _opened.Add(rows);
        return rows;
    }

    public void Dispose()
    {
        lock (_opened) _opened.ForEach(rows => rows.Dispose());
    }
}
