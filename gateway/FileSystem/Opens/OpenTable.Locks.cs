using Gateway.FileSystem.Locks;

namespace Gateway.FileSystem.Opens;

public sealed partial class OpenTable : IOpenLocks
{
    (LockRange Range, bool Exclusive)? IOpenLocks.FindConflict(InodeId inode, LockRange range, bool exclusive)
    {
        if (Find(inode) is not { } entry) return null;

        lock (entry.Sync) return entry.Find(inode)?.Locks.Conflict(range, exclusive) is { } held ? (held.Range, held.Exclusive) : null;
    }

    ILeasedLocks IOpenLocks.Leased => Leased;

    bool IOpenLocks.DeniesReservation(InodeId inode, ShareAccess access, ShareAccess deny) =>
        Leased.Table.Conflicts(inode, access, deny) || HasConflictingOpen(inode, access, deny);

    /// <summary>Also waits for an open that is being admitted, and that is not counted yet.</summary>
    internal bool HasConflictingOpen(InodeId inode, ShareAccess access, ShareAccess deny)
    {
        if (!_files.TryGetValue(inode.Number, out var entry)) return false;
        lock (entry.Sync)
        {
            return entry.Find(inode) is { } content && content.Opens.Exists(open =>
                (access & ~SharingRules.Shared(open.Share)) != 0 || (deny & SharingRules.Accessed(open.Access)) != 0);
        }
    }

    void IOpenLocks.WakeLocks(ulong inode)
    {
        if (Count == 0 || !_files.TryGetValue(inode, out var entry)) return;
        lock (entry.Sync)
        {
            foreach (var content in entry.Contents) content.Locks.Wake();
        }
    }
}
