using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

// Persistent and saved opens: their rows, and how the next epoch restores them.
public sealed partial class OpenTable
{
    private readonly PersistentIds _persistentIds;
    private readonly PersistentCounts _persistentCounts;

    /// <summary>The number of persistent opens, including those that wait for their clients.</summary>
    public int PersistentCount => _persistentCounts.Total;

    internal OpenSaver Saver { get; }

    /// <summary>Restored opens that no protocol has taken over yet; see <see cref="Open.Holder"/>.</summary>
    public IReadOnlyList<Open> Absent => [.. All().Where(open => open.Holder is AbsentHolder)];

    /// <summary>A new id for a <see cref="PersistentGrant"/>. Null when the volume is not available.</summary>
    public ValueTask<ulong?> TakePersistentIdAsync() => _persistentIds.TakeAsync();

    /// <summary>
    /// Changes the opens of a file and writes their rows, in the sequencer and under the lock of the file. When the outcome is not Ok, the
    /// change may or may not have been made.
    /// </summary>
    internal ValueTask<StoreOutcome> RecordAsync(OpenedFile file, Action<MutationContext>? change = null) =>
        Store.ExecuteAsync(new RecordMutation(file, change));

    /// <summary>Counts a new persistent open. False when there are too many, in total or of the user.</summary>
    internal bool TryCountPersistent(Open open) => _persistentCounts.TryAdd(open.Token.Caller.Uid);

    /// <summary>
    /// Restores the persistent opens of earlier epochs. Call before any other operation: the opens affect all clients from then on. Their
    /// clients have the timeout of the grant to reconnect.
    /// </summary>
    internal async ValueTask RestoreAsync()
    {
        var lost = new List<OpenRecord>();
        bool isRecovered;
        using (var rows = Store.OpenSnapshot())
        {
            // A client that reconnects would go on as if all its acknowledged writes were there.
            isRecovered = OpenRows.AreOfEarlierEra(rows, Store.Epoch);
            foreach (var record in OpenRows.List(rows))
            {
                if (isRecovered || !TryRestore(rows, record)) lost.Add(record);
            }
        }

        // Clients may see the new epochs of their leases only when those are durable.
        await Task.WhenAll(_files.Values.Where(file => file.IsChanged).Select(file => RecordAsync(file).AsTask()));

        // These are durable opens that no client can reconnect, or belong to files that no longer exist in a damaged volume.
        var outcomes = await Task.WhenAll(lost.Select(record => Store.ExecuteAsync(new ForgetMutation(this, record)).AsTask()));

        // If a step fails, the next owner restores no open either.
        if (isRecovered && outcomes.All(outcome => outcome == StoreOutcome.Ok)) await Store.ExecuteAsync(new EraMutation());
    }

    /// <summary>Stops waiting for disconnected clients, because the volume is being closed.</summary>
    internal void StopWaiting()
    {
        Saver.Stop();
        foreach (var open in All())
        {
            lock (open.Content.Sync) open.Persistence?.StopWaiting();
        }
    }

    internal ITimer StartTimer(TimeSpan after, Action expired) =>
        _clock.CreateTimer(_ => expired(), null, after + TimerSlack, Timeout.InfiniteTimeSpan);

    // MS-SMB2 3.3.7.1. Without handle caching, no break could close the open, and its share mode and locks would block others.
    private static bool CachesHandle(IRowReader rows, OpenRecord record) => record.Oplock == OplockLevel.Lease
        ? OpenRows.GetLease(rows, record.Client, record.LeaseKey) is { } lease && (lease.State & LeaseState.Handle) != 0
        : record.Oplock == OplockLevel.Batch;

    private PersistentCounts CountsOf(PersistentGrant grant) => grant.IsSaved ? Saver.Counts : _persistentCounts;

    private bool TryRestore(IRowReader rows, OpenRecord record)
    {
        if (record.Grant.IsSaved && !CachesHandle(rows, record)) return false;
        if (!InodeRows.TryGet(rows, record.File, out _) || !InodeRows.TryGet(rows, record.Content, out _)) return false;

        var entry = Take(record.File);
        lock (entry.Sync)
        {
            var content = entry.Take(record.Content);
            var name = entry.TakeName(record.Directory, record.Name);
            var token = new SecurityToken(new Caller(record.Uid, record.Gid), Tree.Sids);
            var open = OpenPersistence.Restore(content, name, record, token);
            content.Opens.Add(open);
            name.Opens++;
            if (record.DeletePending && open.IsStream) content.DeletePending = true;
            else if (record.DeletePending) name.DeletePending = true;
            Restore(rows, open, record);
            open.Persistence!.StartWaiting();
            content.Recount();

            // There may be more than the limits allow, because an open no longer counts when the removal of its row has failed.
            CountsOf(record.Grant).Add(record.Uid);
        }

        Interlocked.Increment(ref _count);
        return true;
    }

    private void Restore(IRowReader rows, Open open, OpenRecord record)
    {
        open.Locks.Restore(OpenRows.ListLocks(rows, record.Grant.Id, out var sequences), sequences);
        if (record.Oplock != OplockLevel.Lease)
            open.Caching.Grant(record.Oplock);
        else if (FindLease(record.Client, record.LeaseKey) is { } known)
            open.Caching.Grant(known);
        else if (OpenRows.GetLease(rows, record.Client, record.LeaseKey) is { } state)
            open.Caching.Grant(Remember(new Lease(open.Content, open.OpenedName, record.Client, record.LeaseKey, state)));
    }

    private Lease Remember(Lease lease)
    {
        _leases[(lease.Client, lease.Key)] = lease;
        lease.Content.Leases.Add(lease);
        return lease;
    }

    private sealed class EraMutation : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context) => OpenRows.BeginEra(context);
    }

    /// <summary>Removes the rows of an open that cannot be restored.</summary>
    private sealed class ForgetMutation(OpenTable table, OpenRecord record) : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context)
        {
            OpenRows.Delete(context, record.Grant.Id);
            if (record.Oplock == OplockLevel.Lease && table.FindLease(record.Client, record.LeaseKey) is null)
                OpenRows.DeleteLease(context, record.Client, record.LeaseKey);
        }
    }
}
