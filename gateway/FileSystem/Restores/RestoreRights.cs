using Gateway.FileSystem.Access;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Decides whether a user may make the changes of a restore (ADR 45). The rules are the same for what comes and for what goes, so a user
/// who may run a restore may also undo it. Thread-safe.
/// </summary>
/// <param name="history">The access rules of earlier versions.</param>
internal sealed class RestoreRights(TreeServices tree, HistoryAccess history, Caller caller)
{
    private const uint Everything = Permissions.Read | Permissions.Write | Permissions.Execute;

    private readonly InodeAccess _current = tree.Mutations.Volume.Access;

    /// <summary>True if the user may give a name its earlier inode. The directory of the name has passed this check before.</summary>
    /// <param name="past">With the permissions that it is to get.</param>
    /// <param name="present">The inode that has the name now.</param>
    public bool AllowsEntry(RestoreScope scope, RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        var stays = past.Inode.IsDirectory && present is { IsDirectory: true };
        if (place.IsTop && !stays && !Allows(place.Directory.Number, Permissions.Write | Permissions.Execute)) return false;
        if (past.Inode.IsDirectory) return AllowsDirectory(scope, source, past) && (!stays || Allows(present!.Number, Everything));

        return (MayRead(scope, source, Permissions.Read) && IsWritable(past) && (present is null || AllowsRemoval(place, present)))
            || (present?.Number == source && past.HasAttributesOf(present.Version) && scope.HasContentOf(present, source, past));
    }

    /// <summary>True if the user may remove a name, and could bring its inode back.</summary>
    public bool AllowsRemoval(RestorePlace place, PresentInode present)
    {
        using var rows = tree.Store.OpenSnapshot();
        return InodeRows.TryGet(rows, place.Directory.Number, out var above) && InodeRows.TryGet(rows, present.Number, out var inode)
            && _current.AllowsRemoval(rows, place.Directory.Number, above, present.Number, inode, caller)
            && IsWritable(present.Version)
            && (inode.Uid == caller.Uid || _current.Allows(rows, present.Number, inode, caller, Permissions.Read));
    }

    private bool AllowsDirectory(RestoreScope scope, ulong source, InodeVersion past) =>
        MayRead(scope, source, Permissions.Read) && MayRead(scope, source, Permissions.Execute) && IsWritable(past);

    private bool MayRead(RestoreScope scope, ulong source, uint wanted) =>
        InodeRows.TryGet(scope.Historical, source, out var then)
        && history.Allows(scope.Historical, source, then, caller, wanted, scope.UseAncestry());

    /// <summary>An owner may always replace a file. A program that runs as somebody else must not come back through another user.</summary>
    private bool IsWritable(InodeVersion version)
    {
        var inode = version.Inode;
        if (caller.BypassesChecks || (!inode.IsDirectory && caller.Uid == inode.Uid)) return true;

        var bits = version.Permissions.ToCheck(_current.Sids, inode.IsDirectory)(caller);
        return inode.IsDirectory
            ? bits == Everything
            : (bits & Permissions.Write) != 0 && Permissions.WithoutPrivileges(inode.Mode) == inode.Mode;
    }

    private bool Allows(ulong number, uint wanted)
    {
        using var rows = tree.Store.OpenSnapshot();
        return InodeRows.TryGet(rows, number, out var inode) && _current.Allows(rows, number, inode, caller, wanted);
    }
}
