using Gateway.FileSystem.Access;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Decides whether a user may make the changes of a restore (ADR 45). The rules are the same for what comes and for what goes, so a user
/// who may run a restore may also undo it. Thread-safe.
/// </summary>
/// <param name="history">The access rules of earlier versions.</param>
internal sealed class RestoreRights(TreeServices tree, InodeAccess history, Caller caller)
{
    private const uint Everything = Permissions.Read | Permissions.Write | Permissions.Execute;

    private readonly InodeAccess _current = tree.Mutations.Volume.Access;

    /// <summary>True if the user may give a name its earlier inode. The directory of the name has passed this check before.</summary>
    /// <param name="present">The inode that has the name now.</param>
    public bool AllowsEntry(RestoreScope scope, RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        var stays = past.Inode.IsDirectory && present is { IsDirectory: true };
        if (place.IsTop && !stays && !Allows(place.Directory.Number, Permissions.Write | Permissions.Execute)) return false;
        if (past.Inode.IsDirectory) return AllowsDirectory(scope, source, past, present);

        return (AllowsFile(scope, source, past) && (present is null || AllowsRemoval(place, present)))
            || (present?.Number == source && past.HasAttributesOf(present.Version) && scope.HasContentOf(present, source, past));
    }

    /// <summary>True if the user may remove a name, and could bring its inode back.</summary>
    public bool AllowsRemoval(RestorePlace place, PresentInode present)
    {
        using var rows = tree.Store.OpenSnapshot();
        return InodeRows.TryGet(rows, place.Directory.Number, out var above) && InodeRows.TryGet(rows, present.Number, out var inode)
            && _current.AllowsRemoval(rows, place.Directory.Number, above, present.Number, inode, caller)
            && IsWritable(rows, present.Number, inode)
            && (inode.Uid == caller.Uid || _current.Allows(rows, present.Number, inode, caller, Permissions.Read));
    }

    private bool AllowsFile(RestoreScope scope, ulong source, InodeVersion past)
    {
        if (!history.Allows(scope.Historical, source, past.Inode, caller, Permissions.Read)) return false;
        if (!IsWritable(scope.Historical, source, past.Inode)) return false;

        // A file with other names may be kept, and would get its earlier permissions there too.
        return scope.Find(source) is not { Links: > 1 } linked || MayRevert(scope, source, past, linked.Version);
    }

    private bool AllowsDirectory(RestoreScope scope, ulong source, InodeVersion past, PresentInode? present)
    {
        if (!history.Allows(scope.Historical, source, past.Inode, caller, Permissions.Read)
            || !history.Allows(scope.Historical, source, past.Inode, caller, Permissions.Execute)
            || !IsWritable(scope.Historical, source, past.Inode))
        {
            return false;
        }

        // Earlier permissions of a directory also open the history of everything below it.
        if (scope.FindLatest(source) is { } latest && !MayRevert(scope, source, past, latest)) return false;
        return present is not { IsDirectory: true }
            || (Allows(present.Number, Everything) && MayRevert(scope, present.Number, past, present.Version));
    }

    private bool MayRevert(RestoreScope scope, ulong number, InodeVersion past, InodeVersion latest)
    {
        if (caller.IsRoot || past.HasPermissionsOf(latest)) return true;
        if (past.Inode.Uid != caller.Uid || latest.Inode.Uid != caller.Uid) return false;

        // Such a directory is closed to all but its owner for a while. The checks below it must still pass then.
        if (past.Inode.IsDirectory && ((past.Inode.Mode >> 6) & Everything) != Everything) return false;

        // An entry for OWNER RIGHTS can take this right from the owner.
        using var rows = tree.Store.OpenSnapshot();
        var descriptor = _current.DescriptorOf(new LatestRows(rows, scope.Historical as IHistoryView), number, latest.Inode);
        return (AccessCheck.Granted(descriptor, new SecurityToken(caller, _current.Sids)) & AccessMask.WriteDacl) != 0;
    }

    /// <summary>An owner may always replace a file. A program that runs as somebody else must not come back through another user.</summary>
    private bool IsWritable(IRowReader rows, ulong number, in Inode inode) => inode.IsDirectory
        ? _current.Allows(rows, number, inode, caller, Everything)
        : InodeAccess.IsOwner(inode, caller)
            || (Permissions.WithoutPrivileges(inode.Mode) == inode.Mode && _current.Allows(rows, number, inode, caller, Permissions.Write));

    private bool Allows(ulong number, uint wanted)
    {
        using var rows = tree.Store.OpenSnapshot();
        return InodeRows.TryGet(rows, number, out var inode) && _current.Allows(rows, number, inode, caller, wanted);
    }
}
