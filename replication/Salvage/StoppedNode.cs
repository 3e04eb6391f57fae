using Gateway.Replication.Disks;
using Gateway.Replication.Nodes;
using Gateway.Replication.Offline;

namespace Gateway.Replication.Salvage;

/// <summary>The directory of a node on this machine. No node can start in it until this is disposed.</summary>
public sealed class StoppedNode : IDisposable
{
    private readonly OfflineNode _locks;
    private readonly List<(string Directory, Superblock Superblock)> _copies = [];
    private readonly List<StoppedCopy> _opened = [];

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

    /// <summary>The name of the directory, until <see cref="TakeWrittenName"/> finds another.</summary>
    public string Name { get; private set; }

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
    public IEnumerable<ISurveyedCopy> OpenCopies()
    {
        foreach (var (directory, superblock) in _copies.Where(copy => copy.Superblock.State is { PromisedEpoch: > 0, Retired: false }))
        {
            _opened.Add(new StoppedCopy(Name, directory, superblock));
            yield return _opened[^1];
        }
    }

    /// <summary>Takes the name under which all copies were written, also for those that are open. Writes nothing.</summary>
    /// <param name="names">The candidates: a superblock has only the hash of the name.</param>
    /// <returns>False if it is none of them.</returns>
    public bool TakeWrittenName(IEnumerable<string> names)
    {
        var hashes = _copies.Select(copy => copy.Superblock.Identity.NameHash).Distinct().ToList();
        if (hashes is not [var hash] || names.FirstOrDefault(name => NodeDirectory.HashOf(name) == hash) is not { } written) return false;

        Name = written;
        _opened.ForEach(copy => copy.Rename(written));
        return true;
    }

    /// <summary>Assigns all copies to a cluster, and to the node <see cref="Name"/> if asked. Changes nothing else.</summary>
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
