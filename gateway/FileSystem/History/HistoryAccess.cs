using Gateway.FileSystem.Access;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>
/// Checks access to an inode in history. A user must have had the access then, and must have it now on all its <see cref="Successors"/>. So
/// a user that is denied access to a file today is denied its earlier versions too (history.md).
/// </summary>
/// <param name="current">The access rules of the live tree.</param>
/// <param name="folder">Null for the tree of a point in time.</param>
internal sealed class HistoryAccess(IVolumeStore store, InodeAccess current, HistoryNames names, HistoryFolder? folder)
    : InodeAccess(current.Sids)
{
    // The limit of a share counts as it is now.
    private readonly InodeAccess _then = new(current.Sids);

    private delegate bool Check(IRowReader rows, ulong number, in Inode inode);

    public override bool Allows(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted) =>
        Allows(rows, number, inode, caller, wanted, ancestry: null);

    /// <param name="ancestry">Shared by the checks of one walk through the tree of a point in time.</param>
    public bool Allows(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted, Ancestry? ancestry)
    {
        if (!base.Allows(rows, number, inode, caller, wanted)) return false;
        var who = caller;
        return caller.BypassesChecks || AllowsNow(
            rows, number, who.Uid, Passes(who),
            (IRowReader latest, ulong one, in Inode present) => current.Allows(latest, one, present, who, wanted), ancestry);
    }

    public override bool AllowsData(
        IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted, DataAccess access)
    {
        if (!_then.AllowsData(rows, number, inode, caller, wanted, access)) return false;
        var who = caller;
        return access == DataAccess.CheckedAtOpen || caller.BypassesChecks || AllowsNow(
            rows, number, who.Uid, Passes(who),
            (IRowReader latest, ulong one, in Inode present) => current.AllowsData(latest, one, present, who, wanted, access));
    }

    public override bool AllowsReading(IRowReader rows, ulong number, in Inode inode, SecurityToken token) =>
        _then.AllowsReading(rows, number, inode, token)
        && AllowsNow(
            rows, number, token, (IRowReader latest, ulong one, in Inode now) => current.AllowsReading(latest, one, now, token));

    public override bool AllowsTraversal(IRowReader rows, ulong number, in Inode inode, SecurityToken token) =>
        _then.AllowsTraversal(rows, number, inode, token) && AllowsNow(rows, number, token, Passes(token));

    // The right to delete is left as it is: it may come from the directory at that time, and has no effect in history.
    public override AccessMask Limit(IRowReader rows, ulong number, ulong directory, SecurityToken token, AccessMask rights)
    {
        var isReached = AllowsNow(rows, number, token, (IRowReader latest, ulong one, in Inode inode) =>
        {
            var granted = AccessCheck.Granted(current.DescriptorOf(latest, one, inode), null, token);
            rights &= current.Limit(latest, one, 0, token, granted) | AccessMask.Delete;
            return true;
        });
        return isReached ? rights : AccessMask.None;
    }

    public override void NoteName(IRowReader rows, ulong directory, ReadOnlySpan<byte> name, ulong number)
    {
        if (folder is null) names.Note(rows, directory, name, number);
    }

    private Check Passes(Caller caller) =>
        (IRowReader rows, ulong number, in Inode inode) => current.Allows(rows, number, inode, caller, Permissions.Execute);

    private Check Passes(SecurityToken token) =>
        (IRowReader rows, ulong number, in Inode inode) => current.AllowsTraversal(rows, number, inode, token);

    private bool AllowsNow(IRowReader rows, ulong number, SecurityToken token, Check allows) =>
        token.IsAdministrator || AllowsNow(rows, number, token.Caller.Uid, Passes(token), allows);

    private bool AllowsNow(IRowReader rows, ulong number, uint uid, Check passes, Check allows, Ancestry? ancestry = null)
    {
        if (folder is null) return AllowsSuccessors(rows, number, uid, passes, allows, ancestry ?? new Ancestry());
        if (folder.SourceOf(number) is not var (time, source)) return true;

        using var then = HistoricalRows.Open(store, time, out _);
        return AllowsSuccessors(then, source, uid, passes, allows, new Ancestry());
    }

    private bool AllowsSuccessors(IRowReader then, ulong number, uint uid, Check passes, Check allows, Ancestry ancestry)
    {
        if (!InodeRows.TryGet(then, number, out var inode)) return false;
        if (inode.IsStream) return AllowsSuccessors(then, inode.StreamOf, uid, passes, allows, ancestry);

        using var present = store.OpenSnapshot();
        var latest = new LatestRows(present, then as IHistoryView);
        var found = new Successors(then, latest, names, ancestry, number, inode);
        return found.AreReached(uid, directory => InodeRows.TryGet(latest, directory, out var one) && passes(latest, directory, one))
            && found.Inodes.TrueForAll(one => allows(latest, one.Number, one.Inode));
    }
}
