using Gateway.FileSystem.Locks;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens.Leased;

/// <summary>The opens of NFSv4 clients. They count in the share modes of SMB and NLM, and keep a removed file. Thread-safe.</summary>
/// <remarks>An open is reserved first and confirmed later, so that a truncation between the two can fail without a trace.</remarks>
internal sealed class LeasedOpens(LeasedStates states, OpenTable others)
{
    private LeasedTable Table => states.Table;

    /// <summary>The status is Stale if the file has just been removed. A reserved open must be confirmed or cancelled.</summary>
    public async ValueTask<(FileStatus Status, LeasedState? Reserved)> ReserveAsync(
        InodeId file, OpenWish wish, CancellationToken cancellation)
    {
        var (status, reserved) = Reserve(file, wish);
        if (status == FileStatus.SharingViolation)
        {
            // An SMB client may only be caching its open.
            await states.YieldAsync(file, wish.Access, wish.Deny);
            await others.YieldAsync(file, CachingUse.Unname, cancellation);
            (status, reserved) = Reserve(file, wish);
        }

        if (reserved is null) return (status, null);

        // A removal that ran before the reservation has not kept the file.
        status = await others.Removals.WaitAsync(file);
        if (status == FileStatus.Ok && others.Names.Exists(file)) return (status, reserved);

        await CancelAsync(reserved);
        return (status == FileStatus.Ok ? FileStatus.Stale : status, null);
    }

    public bool HasRoom(ulong client)
    {
        lock (Table.Sync) return Table.HasRoom(client, 0);
    }

    /// <summary>Call in the mutation that creates the file, so that nobody opens it first.</summary>
    public StateId AddCreated(MutationContext rows, InodeId file, OpenWish wish)
    {
        lock (Table.Sync)
        {
            var open = Add(file, wish);
            open.HasWritten = true;
            return Confirm(rows, open);
        }
    }

    /// <summary>Confirms an open that needs no row yet. Null if it needs one.</summary>
    public StateId? TryConfirm(LeasedState reserved)
    {
        lock (Table.Sync)
            return NeedsRow(reserved, Table.Find(reserved.File, StateKind.Open, reserved.Owner)) ? null : Confirm(null, reserved);
    }

    /// <summary>Adds the rights to those that the owner has on the file.</summary>
    /// <param name="rows">Null only for <see cref="TryConfirm"/>.</param>
    public StateId Confirm(MutationContext? rows, LeasedState reserved)
    {
        lock (Table.Sync)
        {
            var earlier = Table.Find(reserved.File, StateKind.Open, reserved.Owner);
            var (needsRow, kept) = (NeedsRow(reserved, earlier), earlier is null ? reserved : Merge(rows, earlier, reserved));
            kept.Advance();
            if (needsRow) LeasedRows.Put(rows!, kept);
            else if (kept == reserved || kept.MayHaveRow) states.SaveLater(kept);
            return kept.Id;
        }
    }

    /// <summary>Does nothing if the open was confirmed.</summary>
    public async ValueTask CancelAsync(LeasedState reserved)
    {
        lock (Table.Sync)
        {
            if (reserved is not { Version: 0, IsEnded: false }) return;
            Table.Remove(reserved);
        }

        await others.Tree.Mutations.EndUnnamedAsync(reserved.File);
    }

    /// <summary>Leaves the open only these rights, which must be among those that it has.</summary>
    /// <param name="seen">The version that the client has, or 0. That of a restored open may be lower.</param>
    /// <param name="record">Called in the mutation, if there is one.</param>
    public async ValueTask<(FileStatus Status, StateId Id)> DowngradeAsync(
        LeasedState open, ShareAccess access, ShareAccess deny, uint seen, Action<MutationContext, StateId> record)
    {
        lock (Table.Sync)
        {
            if (open.Refused == ShareAccess.None && !open.MayHaveRow)
            {
                open.Access = access;
                return (FileStatus.Ok, open.Advance());
            }
        }

        var id = default(StateId);
        var status = await states.ChangeAsync(rows =>
        {
            if (open.IsRestored && seen != 0) open.Version = seen;
            (open.Access, open.Deny, id) = (access, deny, open.Advance());
            if (!open.IsEnded) LeasedRows.Put(rows, open);
            record(rows, id);
        });
        lock (Table.Sync)
        {
            // A retry only gets the recorded reply. So after an unknown outcome, the denial ends when the row is written again.
            if (status == FileStatus.Ok) open.NoteCommitted(id.Version);
            else states.SaveLater(open);
        }

        return (status, id);
    }

    /// <summary>Ends an open, and the locks that were taken through it. The open may be one that this owner has never known.</summary>
    /// <param name="seen">The version that the client has, or 0. GuardMismatch if it has opened the file again meanwhile.</param>
    public async ValueTask<FileStatus> CloseAsync(InodeId file, ulong client, ulong number, uint seen = 0)
    {
        List<LeasedState>? durable;
        lock (Table.Sync)
        {
            var open = Table.Find(number);
            if (seen != 0 && open is { IsRestored: false } && open.Version != seen) return FileStatus.GuardMismatch;

            // While its row is being deleted, the next OPEN of its owner must not join it.
            open?.IsEnded = true;
            durable = DropOrList(file, client, number);
        }

        if (durable is not null) return await states.EndAsync(durable);
        await others.Tree.Mutations.EndUnnamedAsync(file);
        return FileStatus.Ok;
    }

    /// <summary>True if an open of any protocol refuses a read or write that has no open of its own.</summary>
    /// <param name="spared">A client whose own opens do not count; 0 for none.</param>
    public async ValueTask<bool> IsDeniedAsync(InodeId file, ShareAccess access, ulong spared, CancellationToken cancellation)
    {
        if (!IsDenied()) return false;
        await states.YieldAsync(file, access, ShareAccess.None);
        await others.YieldAsync(file, CachingUse.Unname, cancellation);
        return IsDenied();

        bool IsDenied() =>
            Table.Conflicts(file, access, ShareAccess.None)
            && Table.List(file.Number, state => state.Client != spared && state.Conflicts(access, ShareAccess.None)).Count > 0
            || ConflictsWithOthers(file, access, ShareAccess.None);
    }

    private static bool NeedsRow(LeasedState reserved, LeasedState? earlier) =>
        reserved.Deny != ShareAccess.None || earlier is not null
        && (earlier.Refused != ShareAccess.None || earlier.MayHaveRow && IsReplaced(earlier, reserved));

    // The client may have seen a later version than the row has, and would wait for a reply with the next one.
    private static bool IsReplaced(LeasedState earlier, LeasedState reserved) => earlier.IsRestored || earlier.Client != reserved.Client;

    // Each protocol adds its open before it looks at those of the other, so of two that race, at least one is refused.
    private (FileStatus Status, LeasedState? Reserved) Reserve(InodeId file, in OpenWish wish)
    {
        LeasedState reserved;
        lock (Table.Sync)
        {
            foreach (var state in Table.Of(file.Number))
            {
                var isReclaimed = wish.IsReclaim && state.Owner.Equals(wish.Owner);
                if (state.Conflicts(wish.Access, wish.Deny) && !isReclaimed) return (FileStatus.SharingViolation, null);
            }

            if (!Table.HasRoom(wish.Client, file.Number)) return (FileStatus.TooManyOpens, null);
            reserved = Add(file, wish);
        }

        if (!ConflictsWithOthers(file, wish.Access, wish.Deny)) return (FileStatus.Ok, reserved);
        lock (Table.Sync) Table.Remove(reserved);
        return (FileStatus.SharingViolation, null);
    }

    private bool ConflictsWithOthers(InodeId file, ShareAccess access, ShareAccess deny) =>
        others.HasConflictingOpen(file, access, deny)
        || others.Tree.Locks.Inodes.DeniesOpen(file, access, (ShareAccess.Read | ShareAccess.Write) & ~deny);

    private LeasedState Add(InodeId file, in OpenWish wish) => Table.Add(
        new LeasedState(StateKind.Open, Table.NextNumber(), wish.Client, file, wish.Owner)
        {
            Access = wish.Access,
            Deny = wish.Deny,
            Refused = wish.Deny,
        });

    // Returns the one that stays. It does not take over the locks of an open that it replaces: with a new stateid, Linux forgets for a
    // moment that other processes have the file open, and may close it under their locks.
    private LeasedState Merge(MutationContext? rows, LeasedState earlier, LeasedState reserved)
    {
        var (kept, ended) = IsReplaced(earlier, reserved) ? (reserved, earlier) : (earlier, reserved);
        (kept.Access, kept.Deny, kept.Refused) = (kept.Access | ended.Access, kept.Deny | ended.Deny, kept.Refused | ended.Refused);
        if (ended.MayHaveRow) LeasedRows.Delete(rows!, ended);
        Table.Remove(ended);
        return kept;
    }

    // Returns those states of an open that must not end before their rows; null if there are none.
    private List<LeasedState>? DropOrList(InodeId file, ulong client, ulong number)
    {
        List<LeasedState>? durable = null;
        for (var at = Table.Of(file.Number).Length - 1; at >= 0; at--)
        {
            var state = Table.Of(file.Number)[at];
            if (state.Client != client || (state.Kind == StateKind.Locks ? state.Open : state.Number) != number) continue;
            if (state.Kind == StateKind.Locks ? state.HasLocks : state.MayHaveRow) (durable ??= []).Add(state);
            else Drop(state);
        }

        return durable;
    }

    private void Drop(LeasedState state)
    {
        Table.Remove(state);
        if (state.MayHaveRow) states.SaveLater(state);
    }
}

/// <param name="IsReclaim">The owner may have the file open already, under an earlier id of its client.</param>
internal readonly record struct OpenWish(ulong Client, LockOwner Owner, ShareAccess Access, ShareAccess Deny, bool IsReclaim = false);
