using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Opens;

/// <summary>Checks an open again, for a user whose groups may differ from those that it was opened with (ADR 57).</summary>
internal static class OpenReview
{
    /// <summary>An open can have these although no list grants them.</summary>
    private const AccessMask Unlisted = AccessMask.DeleteChild | AccessMask.Synchronize | AccessMask.AccessSystemSecurity;

    /// <summary>Ok if the token would get the same open now. Unavailable if that is unknown.</summary>
    public static async ValueTask<FileStatus> CheckAsync(Open open, SecurityToken token)
    {
        // The path of an earlier version leads through several trees. Nothing is lost if such an open is closed.
        if (open.Tree.IsHistorical) return FileStatus.AccessDenied;

        var (directory, name) = open.OpenedName.Place;
        if (name.Length > 0 && !Reaches(open, directory, token)) return FileStatus.AccessDenied;

        var (status, rights) = await OpenRights.GrantedAsync(open.Tree, open.File, name.Length > 0 ? directory : null, token, default);
        if (status != FileStatus.Ok) return status;

        // An owner gets the rights that it asks for at creation, whatever the mode, and could give them to itself at any time.
        var isOwn = (rights & AccessMask.WriteDacl) != 0 && IsOwner(open, token);
        return isOwn || (open.Access & ~Unlisted & ~rights) == 0 ? FileStatus.Ok : FileStatus.AccessDenied;
    }

    /// <summary>The token may pass the directories above the name that was opened. False if that name is gone.</summary>
    public static bool IsReachable(Open open, SecurityToken token) =>
        open.OpenedName.Place is (var directory, { Length: > 0 }) && Reaches(open, directory, token);

    private static bool IsOwner(Open open, SecurityToken token)
    {
        using var rows = open.Tree.Paths.Store.OpenSnapshot();
        return InodeRows.TryGet(rows, open.File, out var inode) && inode.Uid == token.Caller.Uid;
    }

    private static bool Reaches(Open open, InodeId directory, SecurityToken token)
    {
        var paths = open.Tree.Paths;
        using var rows = paths.Store.OpenSnapshot();
        foreach (var (number, inode) in Ancestors.Of(rows, directory.Number))
        {
            if (paths.Enter(rows, number, inode, token) != FileStatus.Ok) return false;
            if (number == open.Root.Number) break;
        }

        return true;
    }
}
