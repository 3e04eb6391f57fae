using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Restores;

/// <summary>Chooses the permissions in a restore that must not bring back earlier ones (ADR 45).</summary>
internal sealed class PresentPermissions(RestoreScope scope, SidMap sids)
{
    private const uint SetId = Permissions.SetUid | Permissions.SetGid;

    /// <summary>For deleted directories: whether they, or a deleted one above them, had their own list.</summary>
    private readonly Dictionary<ulong, bool> _werePrivate = [];

    /// <summary>An operator restores without the right to read, and could have put a name or a directory of their own in the way.</summary>
    private bool MayRead => scope.Job.Rights is not null;

    /// <summary>The earlier version with the permissions that its name has now, or that the inode had last.</summary>
    /// <param name="present">The inode that has the name now.</param>
    public InodeVersion Apply(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        var last = (scope.FindLatest(source) ?? past).Permissions;
        if (last.Origin.Follows && HasLostItsFolder(place, source)) last = last.With(ListOrigin.Own);
        var isDirectory = past.Inode.IsDirectory;
        var follows = last.Origin.Follows && (MayRead || scope.FindLastDirectory(source) == place.Directory.Number);
        var chosen = present is not null && TakesOver(present, source, past, last, follows) ? present.Version.Permissions
            : follows && FindParent(place) is { } parent ? Following.Inherit(last, parent, sids, isDirectory) ?? last
            : last;
        return past.With(isDirectory || (chosen.Mode & SetId) == 0 ? chosen : LimitPrivileges(chosen, source, past, present));
    }

    // A private folder was deleted, and one of the same name that follows its parent has taken its place.
    private bool HasLostItsFolder(RestorePlace place, ulong source)
    {
        var directory = scope.FindLastDirectory(source);
        if (directory == place.Directory.Number || FindParent(place) is { Origin.IsOwn: true }) return false;

        List<ulong> way = [];
        bool wasPrivate;
        while (!_werePrivate.TryGetValue(directory, out wasPrivate) && scope.Find(directory) is not { Links: > 0 }
            && scope.FindLatest(directory) is { } deleted)
        {
            // The last places of deleted directories may form a cycle, which ends at this entry.
            _werePrivate[directory] = deleted.Permissions.Origin.IsOwn;
            way.Add(directory);
            if (!_werePrivate[directory]) directory = scope.FindLastDirectory(directory);
        }

        foreach (var one in way) _werePrivate[one] = wasPrivate;
        return wasPrivate;
    }

    // A program that saves by renaming makes a new file, which users take for the same.
    private bool TakesOver(PresentInode present, ulong source, InodeVersion past, InodePermissions last, bool follows) =>
        present.Number == source
        || (!present.IsDirectory && present.Version.Inode.Type == past.Inode.Type
            && (MayRead || follows || present.Version.Inode.Uid == last.Uid));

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
