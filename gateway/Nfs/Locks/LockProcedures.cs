using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;

namespace Gateway.Nfs.Locks;

/// <summary>What the procedures of NLM do, whether called synchronously or by message, monitored or not.</summary>
/// <remarks>
/// There is no grace period: locks are rows and survive a restart of the server, so a reclaim is a lock like any other. Every operation
/// may be repeated, because clients send again after a lost connection. Late copies do not get here: see <see cref="LockAnswers"/>.
/// A copy of a volume grants shared locks without storing them, because it refuses all that they would exclude. Threading: any.
/// </remarks>
internal sealed class LockProcedures(ExportTable exports, LockVolumes volumes, GrantCallbacks callbacks)
{
    /// <summary>Checks whether the lock would be granted. If not, returns the lock that conflicts with it.</summary>
    public async ValueTask<(Nlm4Status Status, LockRequest? Conflict)> TestAsync(RpcContext call, LockCall wanted)
    {
        var (status, admission, inode) = Enter(call, wanted.Handle);
        if (status == Nlm4Status.Granted && !wanted.IsInRange) status = Nlm4Status.FileTooBig;
        if (status != Nlm4Status.Granted) return (status, null);

        status = await CheckAccessAsync(admission, inode);
        if (status != Nlm4Status.Granted || admission.Tree.IsCopy) return (status, null);

        var result = await admission.Tree.Locks.TestAsync(wanted.Request(inode));
        return result.Status == FileStatus.LockConflict && result.Conflict is null
            ? (Nlm4Status.Failed, null)
            : (result.Status.ToNlm4(), result.Conflict);
    }

    /// <summary>Takes the lock, or waits for it if the client has asked for that.</summary>
    /// <param name="monitored">True to free the lock when the client restarts; false for NM_LOCK, whose clients send FREE_ALL.</param>
    /// <param name="byMessage">True when the client uses messages, so that the callback must be a message too.</param>
    public async ValueTask<Nlm4Status> LockAsync(RpcContext call, LockCall wanted, bool monitored, bool byMessage)
    {
        var (status, admission, inode) = Enter(call, wanted.Handle);
        if (status == Nlm4Status.Granted && !wanted.IsInRange) status = Nlm4Status.FileTooBig;
        if (status == Nlm4Status.Granted && wanted.Exclusive && admission.IsReadOnly) status = Nlm4Status.ReadOnlyFileSystem;
        if (status == Nlm4Status.Granted) status = await CheckAccessAsync(admission, inode);
        return status != Nlm4Status.Granted || admission.Tree.IsCopy
            ? status
            : await TakeAsync(call, wanted, admission, inode, monitored, byMessage);
    }

    /// <summary>Ends the wait for a lock. If the lock was granted and the client does not know it yet, the lock is released.</summary>
    public async ValueTask<Nlm4Status> CancelAsync(RpcContext call, LockCall wanted)
    {
        var (status, admission, inode) = Enter(call, wanted.Handle);
        if (status != Nlm4Status.Granted) return status;

        var request = wanted.Request(inode);
        if (admission.Tree.Locks.Cancel(request) == FileStatus.Ok)
        {
            await admission.Tree.Locks.Saved.DeleteEndedAsync();
            return Nlm4Status.Granted;
        }

        if (!callbacks.Pending.Forget(request)) return Nlm4Status.Denied;

        var unlocked = await admission.Tree.Locks.UnlockAsync(inode, request.Owner, request.Range);
        return unlocked.ToNlm4();
    }

    /// <summary>
    /// Unlocks a range, and ends a wait for it too, because the client may have lost the answer that it has the lock.
    /// </summary>
    public async ValueTask<Nlm4Status> UnlockAsync(RpcContext call, LockCall wanted)
    {
        var (status, admission, inode) = Enter(call, wanted.Handle);
        if (status != Nlm4Status.Granted || admission.Tree.IsCopy) return status;

        foreach (var exclusive in new[] { true, false })
        {
            var request = wanted.Request(inode) with { Exclusive = exclusive };
            admission.Tree.Locks.Cancel(request);
            callbacks.Pending.Forget(request);
        }

        var unlocked = await admission.Tree.Locks.UnlockAsync(inode, wanted.Owner, wanted.Range);

        // A file that is gone is not locked.
        return unlocked == FileStatus.Stale ? Nlm4Status.Granted : unlocked.ToNlm4();
    }

    /// <summary>SHARE and UNSHARE: a DOS client reserves a whole file.</summary>
    public async ValueTask<Nlm4Status> ShareAsync(RpcContext call, ShareCall wanted, bool ends)
    {
        var (status, admission, inode) = Enter(call, wanted.Handle);
        if (status != Nlm4Status.Granted || admission.Tree.IsCopy) return status;

        var locks = admission.Tree.Locks;
        if (ends)
        {
            var ended = await locks.UnshareAsync(inode, wanted.Owner);
            return ended == FileStatus.Stale ? Nlm4Status.Granted : ended.ToNlm4();
        }

        status = await CheckAccessAsync(admission, inode);
        if (status != Nlm4Status.Granted) return status;

        // SHARE does not contain the client's state number, so the number of its locks is used.
        var (watched, state) = await WatchAsync(call, admission, wanted.Client, state: 0);
        if (watched != FileStatus.Ok) return watched.ToNlm4();

        var shared = await locks.ShareAsync(inode, wanted.Owner.In(state), wanted.Access, wanted.Deny);
        if (shared == FileStatus.Ok) (shared, _) = await WatchAsync(call, admission, wanted.Client, state);
        return shared.ToNlm4();
    }

    private async ValueTask<Nlm4Status> TakeAsync(
        RpcContext call, LockCall wanted, Admission admission, InodeId inode, bool monitored, bool byMessage)
    {
        var state = wanted.State;
        if (monitored)
        {
            (var watched, state) = await WatchAsync(call, admission, wanted.Client, state);
            if (watched != FileStatus.Ok) return watched.ToNlm4();
        }

        var request = wanted.Request(inode, state);
        var locks = admission.Tree.Locks;

        // A callback that fails while this request runs must not release the lock that the reply confirms.
        callbacks.Pending.Forget(request);
        var result = wanted.Block
            ? await locks.LockOrWaitAsync(
                request, callbacks.For(wanted, locks, byMessage), () => SavedWaits.Describe(wanted, request, byMessage))
            : await locks.LockAsync(request);

        // This reply tells the client that it has the lock. A callback in flight is therefore redundant, and the client's reply to it must
        // be ignored.
        if (result.Status == FileStatus.Ok) callbacks.Pending.Confirm(request, locks);
        if (!monitored || result.Status is not (FileStatus.Ok or FileStatus.LockWaiting)) return result.Status.ToNlm4();

        // Meanwhile a notification may have freed the client's other locks, so that the client was forgotten.
        var (known, _) = await WatchAsync(call, admission, wanted.Client, state);
        return (known == FileStatus.Ok ? result.Status : known).ToNlm4();
    }

    private async ValueTask<(FileStatus Status, int State)> WatchAsync(
        RpcContext call, Admission admission, LockClient client, int state)
    {
        if (volumes.Of(admission.Tree.Monitors) is { } monitors) return await monitors.WatchAsync(client, state);

        // The volume has just moved to another gateway, where the client will ask again.
        call.Disconnect();
        return (FileStatus.Unavailable, state);
    }

    private (Nlm4Status Status, Admission Admission, InodeId Inode) Enter(RpcContext call, byte[] handle)
    {
        var admission = exports.Enter(call, handle, out var inode);
        var status = admission.Outcome switch
        {
            AdmissionOutcome.Ok => Nlm4Status.Granted,
            AdmissionOutcome.Refused => Nlm4Status.Failed,
            _ => Nlm4Status.StaleHandle,
        };
        return (status, admission, inode);
    }

    private static async ValueTask<Nlm4Status> CheckAccessAsync(Admission admission, InodeId inode) =>
        (await admission.CheckLockingAsync(inode, CancellationToken.None)).Status.ToNlm4();
}
