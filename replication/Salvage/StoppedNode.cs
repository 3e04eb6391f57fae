using Gateway.Replication.Disks;
using Gateway.Replication.Nodes;
using Gateway.Replication.Offline;

namespace Gateway.Replication.Salvage;

/// <summary>The directory of a node on this machine. No node can start in it until this is disposed.</summary>
public sealed class StoppedNode : IDisposable
{
    private readonly OfflineNode _locks;
    private readonly List<(string Directory, Superblock Superblock)> _copies = [];

    private StoppedNode(OfflineNode locks, string directory)
    {
        _locks = locks;
        Name = Path.GetFileName(directory);
        var volumes = Path.Join(directory, NodeVolumes.VolumesDirectory);
        foreach (var copy in Directory.EnumerateDirectories(volumes).Order(StringComparer.Ordinal))
        {
            if (Superblock.Read(copy) is { } superblock) _copies.Add((copy, superblock));
        }
    }

    /// <summary>The name of the directory.</summary>
    public string Name { get; }

    /// <summary>The clusters that its copies belong to.</summary>
    public IEnumerable<Guid> Clusters => _copies.Select(copy => copy.Superblock.Identity.Cluster).Distinct();

    /// <summary>Null if a running node holds the directory.</summary>
    /// <param name="directory">Contains <c>volumes</c>.</param>
    /// <exception cref="DiskException">A file cannot be read.</exception>
    public static StoppedNode? TryOpen(string directory)
    {
        if (OfflineNode.TryOpen(directory) is not { } locks) return null;
        try
        {
            return new StoppedNode(locks, directory);
        }
        catch
        {
            locks.Dispose();
            throw;
        }
    }

    /// <summary>Opens the copies that an owner has used, and that were not retired. The caller disposes them.</summary>
    /// <exception cref="DiskException">A journal cannot be read.</exception>
    public IEnumerable<ISurveyedCopy> OpenCopies() => _copies
        .Where(copy => copy.Superblock.State is { PromisedEpoch: > 0, Retired: false })
        .Select(copy => new StoppedCopy(Name, copy.Directory, copy.Superblock));

    /// <summary>Assigns all copies to a cluster, and to a node of the directory's name if asked. Changes nothing else.</summary>
    /// <exception cref="DiskException">The disk failed. The call can be repeated.</exception>
    public void Assign(Guid cluster, bool renames)
    {
        foreach (var (directory, (_, identity, _)) in _copies)
        {
            var assigned = identity with { Cluster = cluster, NameHash = renames ? NodeDirectory.HashOf(Name) : identity.NameHash };
            Superblock.Change(directory, found => found with { Identity = assigned });
        }
    }

    /// <inheritdoc cref="LastFlush.Keep"/>
    public void KeepLastFlush(Guid volume)
    {
        foreach (var (directory, _) in _copies.Where(copy => copy.Superblock.State?.VolumeId == volume)) LastFlush.Keep(directory);
    }

    public void Dispose() => _locks.Dispose();
}
