using Gateway.Replication.Disks;

namespace Gateway.Replication.Nodes;

/// <summary>The options of a <see cref="BackendNode"/>.</summary>
public sealed record BackendNodeOptions
{
    /// <summary>The node's name, as the gateways know it. The directory always belongs to this name.</summary>
    public required string Node { get; init; }

    /// <summary>The directory of all the node's data; created if it is missing.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>The cluster that the data belongs to. A directory of another cluster is refused.</summary>
    public required Guid Cluster { get; init; }

    /// <summary>The size of a journal segment in bytes; 0 to choose it by the size of the file system.</summary>
    public long JournalSegmentBytes { get; init; }

    /// <summary>The size of a slice segment in bytes; 0 to choose it by the size of the file system.</summary>
    public long SliceSegmentBytes { get; init; }

    /// <inheritdoc cref="Quorum.NodeOptions.OwnersEnded"/>
    public bool OwnersEnded { get; init; }

    /// <summary>The mounted file systems, as <see cref="MountTable"/> reads them.</summary>
    public Func<string> ReadMounts { get; init; } = MountTable.Read;

    /// <summary>Called at the start, and every few seconds. It may wait for the disk.</summary>
    public Func<DiskKind> FindDiskKind { get; init; } = () => DiskKind.Unknown;

    /// <summary>Returns the volumes of the node that had an owner. Called from any thread.</summary>
    public Func<Guid[]> HeldVolumes { get; init; } = () => [];

    /// <summary>
    /// Called once, from one of the node's threads, when the copy has left the volume. It no longer accepts requests, and its directory may
    /// be deleted once the node is closed.
    /// </summary>
    public Action Retired { get; init; } = () => { };

    /// <summary>
    /// Called once, from one of the node's threads, when its disk has failed or an invariant is broken. Nothing more is acknowledged, and
    /// the process must end and start again (quorum-protocol.md §9.4).
    /// </summary>
    public required Action<Exception> Failed { get; init; }
}
