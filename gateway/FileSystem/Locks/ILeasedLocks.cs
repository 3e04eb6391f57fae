namespace Gateway.FileSystem.Locks;

/// <summary>The locks and opens of NFSv4 clients, which a silent client loses when somebody needs them. Thread-safe.</summary>
internal interface ILeasedLocks
{
    /// <summary>Completes when no silent client has a lock in the way.</summary>
    ValueTask YieldAsync(LockRequest request);

    /// <summary>Completes when no silent client has an open in the way.</summary>
    ValueTask YieldAsync(InodeId file, ShareAccess access, ShareAccess deny);

    /// <summary>A lock of the file was released: clients that wait for one are told.</summary>
    void NoteRelease(ulong file);
}
