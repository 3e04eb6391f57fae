namespace Gateway.FileSystem.Locks;

/// <summary>The locks and share modes that opens hold in memory, which those in rows are checked against. Thread-safe.</summary>
internal interface IOpenLocks
{
    ILeasedLocks Leased { get; }

    /// <summary>Completes when clients have given up the caching that conflicts with the use, and have sent their cached locks.</summary>
    ValueTask YieldAsync(InodeId inode, CachingUse use, CancellationToken cancellation);

    /// <summary>A lock of an open that conflicts with a lock of the range. Null if there is none.</summary>
    (LockRange Range, bool Exclusive)? FindConflict(InodeId inode, LockRange range, bool exclusive);

    /// <summary>True if the access or share mode of an open conflicts with a share reservation.</summary>
    bool DeniesReservation(InodeId inode, ShareAccess access, ShareAccess deny);

    /// <summary>A lock of the file was released: opens that wait for one try again.</summary>
    void WakeLocks(ulong inode);
}
