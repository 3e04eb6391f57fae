namespace Gateway.FileSystem;

/// <summary>The protocol-neutral outcome of a file system operation. Each protocol translates it in one place.</summary>
public enum FileStatus
{
    /// <summary>Success. Every change that is reported as stable is durable on a majority.</summary>
    Ok,

    /// <summary>EPERM: only the owner or root may do this.</summary>
    NotPermitted,

    /// <summary>ENOENT.</summary>
    NoEntry,

    /// <summary>EIO: no replica has an intact copy of the data.</summary>
    InputOutput,

    /// <summary>EACCES: the permissions deny it.</summary>
    AccessDenied,

    /// <summary>EEXIST.</summary>
    Exists,

    /// <summary>ENOTDIR.</summary>
    NotDirectory,

    /// <summary>EISDIR.</summary>
    IsDirectory,

    /// <summary>EROFS: history is read-only.</summary>
    ReadOnly,

    /// <summary>EINVAL: an argument is invalid for this type of inode.</summary>
    InvalidArgument,

    /// <summary>EFBIG: beyond <see cref="FileSystemLimits.FileBytesMax"/>.</summary>
    FileTooBig,

    /// <summary>ENOSPC: only the reserve for deletes is left.</summary>
    NoSpace,

    /// <summary>EMLINK.</summary>
    TooManyLinks,

    /// <summary>ENAMETOOLONG: a name over 255 bytes, or a symbolic link's target over 4,095.</summary>
    NameTooLong,

    /// <summary>ENOTEMPTY.</summary>
    NotEmpty,

    /// <summary>ESTALE: the inode no longer exists.</summary>
    Stale,

    /// <summary>The handle was not sealed by this volume.</summary>
    BadHandle,

    /// <summary>The guard of a change did not match the inode's change time.</summary>
    GuardMismatch,

    /// <summary>The cookie was never issued for this directory.</summary>
    BadCookie,

    /// <summary>The operation does not support this type of inode, e.g. a special file of unknown type.</summary>
    BadType,

    /// <summary>
    /// No majority responds, or ownership of the volume was lost. The change may or may not have happened: the protocol must reply "try
    /// again later", never with a definite failure.
    /// </summary>
    Unavailable,

    /// <summary>Another owner holds a conflicting lock or share reservation.</summary>
    LockConflict,

    /// <summary>The lock request waits; its callback is called when it is granted.</summary>
    LockWaiting,

    /// <summary>EDEADLK: the lock request would wait for an owner that waits for the requester.</summary>
    Deadlock,

    /// <summary>The range extends beyond the largest offset.</summary>
    InvalidLockRange,

    /// <summary>The open has no lock of exactly this range.</summary>
    RangeNotLocked,

    /// <summary>An acknowledgement arrived while no break is in progress.</summary>
    NotBreaking,

    /// <summary>The acknowledgement of a break keeps more caching than the break allows.</summary>
    BreakRefused,

    /// <summary>The caller lacks the privilege to access audit entries.</summary>
    PrivilegeNotHeld,

    /// <summary>The caller may not assign this owner: it is neither the caller nor one of its groups.</summary>
    InvalidOwner,

    /// <summary>The caller cancelled the wait; nothing was changed.</summary>
    Cancelled,

    /// <summary>The open was closed while its operation waited; nothing was changed.</summary>
    Closed,

    /// <summary>A limit on locks, waiters, shares or monitored hosts is reached (ENOLCK).</summary>
    LockLimit,

    /// <summary>An intermediate directory of the path does not exist.</summary>
    PathNotFound,

    /// <summary>An intermediate component of the path is a symbolic link; the client resolves it.</summary>
    StoppedOnSymbolicLink,

    /// <summary>The inode is not a reparse point, that is, not a symbolic link.</summary>
    NotAReparsePoint,

    /// <summary>The share mode of another open denies the requested access.</summary>
    SharingViolation,

    /// <summary>The name is removed with its last open, and can no longer be opened.</summary>
    DeletePending,

    /// <summary>The read-only attribute prevents the deletion.</summary>
    CannotDelete,

    /// <summary>The limit on opens of the volume is reached.</summary>
    TooManyOpens,

    /// <summary>The limit on streams of a file is reached.</summary>
    TooManyStreams,

    /// <summary>The extended attributes of the inode would be larger than 64 KiB.</summary>
    ExtendedAttributesTooLarge,

    /// <summary>The change would exceed the quota of a user, a group or a directory.</summary>
    QuotaExceeded,

    /// <summary>The inode cannot be moved or linked into another quota directory. Clients copy it instead.</summary>
    CrossDevice,

    /// <summary>The history has given up the content of this version, because space was short.</summary>
    VersionDropped,
}
