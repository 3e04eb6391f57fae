using Gateway.Replication.Rows;

namespace Gateway.Cluster.Backups;

/// <summary>Rows that a backup needs for a while, each in a directory below one. All of them can be loaded again from the target.</summary>
internal sealed class CatalogFiles(string directory) : IDisposable
{
    private static readonly LmdbOptions Small = new() { BufferBytes = 16 << 20, BufferRows = 16 << 10, ReplayedBytes = 16 << 20 };

    private readonly List<LmdbRowStore> _opened = [];

    /// <summary>The directory of all of them in a data directory.</summary>
    public static string RootIn(string data) => Path.Join(data, "gateway", "backups");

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
