using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>The opens of a volume, as reads and mutations need them. Thread-safe.</summary>
internal interface IOpenFiles
{
    /// <summary>The number of opens. While it is 0, there is nothing to yield.</summary>
    int Count { get; }

    /// <summary>A mutation adds an inode here before it calls <see cref="IsOpen"/> to decide whether to remove it.</summary>
    PendingRemovals Removals { get; }

    /// <summary>True while a file or one of its streams is open: it then outlives its last name.</summary>
    bool IsOpen(InodeId file);

    /// <summary>The write time to report while a newer one is held back. Null to report the file's own.</summary>
    Timestamp? HeldWriteTime(InodeId file);

    /// <summary>Stops holding back the write time of a file.</summary>
    void ShowWriteTime(InodeId file);

    /// <summary>
    /// Call before an operation without an open. Before a read, clients write back what they have cached. Before a change, they also
    /// drop the caches that it invalidates.
    /// </summary>
    ValueTask YieldAsync(InodeId inode, CachingUse use, CancellationToken cancellation);

    /// <summary>The same before an operation without an open removes or replaces a name.</summary>
    ValueTask YieldNameAsync(InodeId directory, byte[] name, CancellationToken cancellation);

    /// <summary>Call after a file has lost a name: takes all caching of it, without waiting for acknowledgements.</summary>
    ValueTask BreakFileAsync(InodeId file);

    /// <summary>Breaks the leases on a directory whose entries an operation without an open changes.</summary>
    void BreakDirectory(InodeId directory);

    /// <summary>Call after an operation without an open has changed an inode: breaks the leases on the directory that lists it.</summary>
    void BreakParent(InodeId inode);

    /// <summary>Call in the mutation that renames an inode: the rows of its persistent opens change in the same journal entry.</summary>
    void RecordMove(MutationContext rows, InodeId inode, (InodeId Directory, byte[] Name) from, (InodeId Directory, byte[] Name) to);

    /// <summary>The same for the name of a stream.</summary>
    void RecordStreamMove(MutationContext rows, InodeId file, ulong stream, byte[] toName);
}
