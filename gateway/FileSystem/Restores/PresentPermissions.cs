using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Restores;

/// <summary>Chooses the permissions in a restore that must not bring back earlier ones (ADR 45).</summary>
internal sealed class PresentPermissions(RestoreScope scope, SidMap sids)
{
    private const uint SetId = Permissions.SetUid | Permissions.SetGid;

    /// <summary>The earlier version with the permissions that its name has now, or that the inode had last.</summary>
    /// <param name="present">The inode that has the name now.</param>
    public InodeVersion Apply(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        var last = (scope.FindLatest(source) ?? past).Permissions;
        var isDirectory = past.Inode.IsDirectory;

        // An operator restores without the right to read, and could have put a name or a directory of their own in its way.
        var mayRead = scope.Job.Rights is not null;
        var follows = last.Origin.Follows && (mayRead || scope.FindLastDirectory(source) == place.Directory.Number);
        var takesOver = present is not null && present.Version.Inode.Type == past.Inode.Type
            && (present.Number == source || (!isDirectory && (mayRead || follows || present.Version.Inode.Uid == last.Uid)));
        var chosen = takesOver ? present!.Version.Permissions
            : follows && FindParent(place) is { } parent ? Following.Inherit(last, parent, sids, isDirectory) ?? last
            : last;
        return past.With(isDirectory || (chosen.Mode & SetId) == 0 ? chosen : LimitPrivileges(chosen, source, past, present));
    }

    // Earlier content must not run with privileges that it never had.
    private InodePermissions LimitPrivileges(InodePermissions chosen, ulong source, InodeVersion past, PresentInode? present)
    {
        if (present?.Number == source && scope.HasContentOf(present, source, past)) return chosen;

        var had = (past.Inode.Uid, past.Inode.Gid) == (chosen.Uid, chosen.Gid) ? past.Inode.Mode : 0u;
        return chosen with { Mode = chosen.Mode & (had | ~SetId) };
    }

    private InodePermissions? FindParent(RestorePlace place) =>
        place.Directory.Permissions ?? scope.Find(place.Directory.Number)?.Version.Permissions;
}
