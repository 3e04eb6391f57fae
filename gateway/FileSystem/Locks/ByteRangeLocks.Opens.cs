namespace Gateway.FileSystem.Locks;

public sealed partial class ByteRangeLocks
{
    /// <summary>The owner that other protocols see for a lock of an open, whose real holder they cannot represent.</summary>
    private static readonly LockOwner OpenOwner = new("open"u8, []);

    internal LockedInodes Inodes { get; }

    /// <summary>An open released a lock, or was closed: waiting requests try again.</summary>
    internal void Wake(ulong inode)
    {
        if (_waiters.Count != 0) _ = WakeAsync(inode);
        else _opens.Leased.NoteRelease(inode);
    }

    /// <summary>A lock of an open that conflicts with the request, expressed as a lock row.</summary>
    internal LockRequest? ConflictWithOpens(LockRequest request) =>
        _opens.FindConflict(request.Inode, request.Range, request.Exclusive) is { } held
            ? new LockRequest(request.Inode, OpenOwner, held.Range, held.Exclusive)
            : null;

    /// <summary>True if an open conflicts with a share reservation.</summary>
    internal bool IsDeniedByOpens(InodeId inode, ShareAccess access, ShareAccess deny) =>
        _opens.DeniesReservation(inode, access, deny);
}
