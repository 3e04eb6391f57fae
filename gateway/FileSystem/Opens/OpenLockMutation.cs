using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// Takes locks for an open, all or none. It runs in the sequencer like the locks of the other protocols, so conflicting locks cannot be
/// granted concurrently. For an open with rows it also writes the rows of the locks and the number of the request.
/// </summary>
internal sealed class OpenLockMutation(Open owner, IReadOnlyList<OpenLock> wanted, LockNumber number) : Mutation
{
    public override bool FreesSpace => true;

    public FileStatus Status { get; private set; } = FileStatus.Unavailable;

    private int LocksMax => owner.IsPersistent ? OpenRows.LocksPerOpenMax : owner.Table.Options.LocksPerOpenMax;

    private OpenedContent Content => owner.Content;

    public override void Execute(MutationContext context)
    {
        if (!InodeRows.TryGet(context, Content.Inode, out var inode))
        {
            Status = FileStatus.Stale;
            return;
        }

        if ((inode.Flags & InodeFlags.WasLocked) != 0 && ConflictsWithRows(context))
        {
            Status = FileStatus.LockConflict;
            return;
        }

        lock (Content.Sync)
        {
            Status = GrantAll();
            if (Status != FileStatus.Ok || owner.Persistence is not { } persistence) return;

            // The client of a saved open must not meet the lower limit, nor pay a commit for each lock when no failover would keep it.
            if (owner.IsPersistent || (owner.Caching.CachesHandle && Content.Locks.CountOf(owner) <= OpenRows.LocksPerOpenMax))
                Record(context, persistence.Grant.Id);
            else
                persistence.Withdraw(context);
        }
    }

    /// <summary>Grants the locks without the sequencer. Only opens lock files in history.</summary>
    public FileStatus GrantInHistory()
    {
        lock (Content.Sync) return GrantAll();
    }

    private bool ConflictsWithRows(MutationContext context)
    {
        foreach (var stored in LockRows.ReadLocks(context, Content.Inode))
        {
            foreach (var one in wanted)
            {
                if ((one.Exclusive || stored.Lock.Exclusive) && one.Overlaps(stored.Lock.Range)) return true;
            }
        }

        return false;
    }

    private FileStatus GrantAll()
    {
        for (var index = 0; index < wanted.Count; index++)
        {
            var status = Grant(wanted[index]);
            if (status == FileStatus.Ok) continue;

            for (var taken = index - 1; taken >= 0; taken--) Content.Locks.Remove(wanted[taken]);
            return status;
        }

        return FileStatus.Ok;
    }

    private FileStatus Grant(in OpenLock one)
    {
        if (owner.IsClosed) return FileStatus.RangeNotLocked;
        if (Content.Locks.Conflict(one) is not null) return FileStatus.LockConflict;
        if (Content.Locks.Count >= Content.Table.Options.LocksPerFileMax || Content.Locks.CountOf(owner) >= LocksMax)
            return FileStatus.LockLimit;

        Content.Locks.Add(one);
        return FileStatus.Ok;
    }

    private void Record(MutationContext context, ulong open)
    {
        foreach (var one in wanted) OpenRows.PutLock(context, open, one.Id, one.Offset, one.Length, one.Exclusive);
        if (owner.Locks.Sequences.After(number) is { } sequences) OpenRows.PutSequences(context, open, sequences);
    }
}
