using Gateway.Replication.Disks;
using Gateway.Replication.Nodes;

namespace Gateway.Replication.Offline;

/// <summary>The directory of a stopped node. No node can start in it until this is disposed. Nothing in it is changed.</summary>
public sealed class OfflineNode : IDisposable
{
    private readonly List<DirectoryLock> _locks = [];

    private OfflineNode(IReadOnlyList<string> copies) => Copies = copies;

    /// <summary>The directories of its volumes, each named by the volume's id.</summary>
    public IReadOnlyList<string> Copies { get; }

    /// <summary>The directories with a journal below <c>volumes</c>, or the directory itself if it is that of one volume.</summary>
    public static IReadOnlyList<string> FindCopies(string directory)
    {
        var volumes = Path.Join(directory, NodeVolumes.VolumesDirectory);
        var candidates = Directory.Exists(volumes) ? Directory.GetDirectories(volumes) : [];
        return [.. candidates.Append(directory).Where(HasJournal).Order(StringComparer.Ordinal)];
    }

    /// <summary>Null if a running node holds the directory.</summary>
    /// <exception cref="DiskException">A lock file cannot be opened.</exception>
    public static OfflineNode? TryOpen(string directory)
    {
        var node = new OfflineNode(FindCopies(directory));
        var isLocked = false;
        try
        {
            // A running node has created its lock files, so one that is missing is not held.
            isLocked = node.Copies.Prepend(directory).Select(held => Path.Join(held, DirectoryLock.FileName)).Where(File.Exists)
                .All(node.TryLock);
            return isLocked ? node : null;
        }
        finally
        {
            if (!isLocked) node.Dispose();
        }
    }

    public void Dispose()
    {
        foreach (var held in _locks) held.Dispose();
    }

    private static bool HasJournal(string directory) => Directory.EnumerateFiles(directory, "journal-*.segment").Any();

    private bool TryLock(string file)
    {
        if (DirectoryLock.TryShare(file) is not { } taken) return false;

        _locks.Add(taken);
        return true;
    }
}
