using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Restores;

/// <summary>Chooses the permissions in a restore that must not bring back earlier ones (ADR 45).</summary>
internal sealed class PresentPermissions(RestoreScope scope, SidMap sids)
{
    private const uint SetId = Permissions.SetUid | Permissions.SetGid;
    private const uint ReadAndWrite = Permissions.Read | Permissions.Write;

    /// <summary>An operator restores without the right to read, and could have put a name or a directory of their own in the way.</summary>
    private bool MayRead => scope.Job.Rights is not null;

    /// <summary>The earlier version with the permissions that its name has now, or that the inode had last.</summary>
    /// <param name="present">The inode that has the name now.</param>
    public InodeVersion Apply(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        var chosen = present?.Number == source ? present.Version.Permissions : Choose(place, source, past, present);
        return past.With(past.Inode.IsDirectory || (chosen.Mode & SetId) == 0 ? chosen : LimitPrivileges(chosen, source, past, present));
    }

    private InodePermissions Choose(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        var (last, directory) = ((scope.FindLatest(source) ?? past).Permissions, scope.FindLastDirectory(source));
        var isAtHome = directory == place.Directory.Number;
        var (hasOtherList, staysPrivate) = isAtHome ? default : CompareSources(place, source, directory);
        var follows = last.Origin.Follows && !staysPrivate && (MayRead || isAtHome);

        // Otherwise the next change from above would open it.
        var kept = hasOtherList && last.Origin.Follows ? last.With(ListOrigin.Own) : last;
        if (FindSuccessor(present, past, staysPrivate) is { } successor) return MayRead || follows ? successor : Reconcile(kept, successor);

        return follows && FindParent(place) is { } parent
            ? ChooseForFreeName(place, source, past, parent, last)
            : ChooseForFreeName(place, source, past, null, kept);
    }

    /// <param name="parent">Null unless the inode is to follow it.</param>
    private InodePermissions ChooseForFreeName(
        RestorePlace place, ulong source, InodeVersion past, InodePermissions? parent, InodePermissions last)
    {
        var own = parent is null ? last : Following.Inherit(last, parent, sids, past.Inode.IsDirectory) ?? last;
        if (FindFormerSuccessor(place, source, past) is not { } former || former == own) return own;
        if (!former.Origin.IsOwn && (former.Origin.Follows || former.Origin != own.Origin || former.Uid != own.Uid)) return own;

        // Any writer of the directory could have created the successor, so its ACL must not widen their access to the old content.
        if (parent is not null && AdmitsWritersOf(parent, own))
            return (CanWritersReplace(parent, own) ? former : ToReadOnly(own, former, past.Inode.IsDirectory)) with { Limit = own.Limit };

        return past.Inode.IsDirectory ? own : Narrow(own, WithOwnersOf(own, former), ReadAndWrite);
    }

    private InodePermissions? FindFormerSuccessor(RestorePlace place, ulong source, InodeVersion past)
    {
        if (scope.FindLaterHolder(place, source, past) is not var (holder, version)) return null;
        if (past.Inode.IsDirectory && (scope.Find(source) ?? scope.Find(place)) is not null) return null;

        var last = version.Permissions;
        return !MayRead && last.Origin.Follows && CompareSources(place, source, scope.FindLastDirectory(holder)).HasOtherList
            ? last.With(ListOrigin.Own)
            : last;
    }

    private bool AdmitsWritersOf(InodePermissions directory, InodePermissions inode) => WritersOf(directory).All(inode.ToList(sids).Admits);

    private bool CanWritersReplace(InodePermissions directory, InodePermissions inode) =>
        ((directory.Mode | inode.Mode) & Permissions.Sticky) == 0 && WritersOf(directory).All(inode.ToList(sids).Writes);

    private IEnumerable<Trustee> WritersOf(InodePermissions directory)
    {
        var list = directory.ToList(sids);
        return list.Trustees.Where(list.Writes);
    }

    // The successor chooses the readers. Root keeps a directory that it has taken, since its owner could open it again.
    private InodePermissions ToReadOnly(InodePermissions last, InodePermissions successor, bool isDirectory)
    {
        var lists = WithOwnersOf(last, successor.With(successor.ToAcls(sids))).ToAcls(sids);
        var mode = (last.Mode & Permissions.OfOwner) | (lists.Access.Mode & ~Permissions.OfOwner & ~PosixInheritance.SharedWrite);
        var chosen = last.With(lists with { Access = lists.Access.WithMode(mode), Origin = ListOrigin.Own });
        return isDirectory && successor.Uid == 0 ? chosen with { Uid = 0 } : chosen;
    }

    /// <param name="directory">Where the inode is now, or last was.</param>
    private (bool HasOtherList, bool StaysPrivate) CompareSources(RestorePlace place, ulong source, ulong directory)
    {
        var sources = scope.ListSources;
        var then = sources.FindHistorical(source);

        // A directory that the restore creates stands for the historical one.
        var here = place.Directory.IsNew ? then : sources.FindLatest(place.Directory.Number);
        if (sources.FindLatest(directory).Directory == here.Directory) return default;

        // A private folder was deleted or renamed, and another has taken its name. If that was given a list, the later decision holds.
        var isDecided = here.Directory != 0 && here.Levels <= (scope.Job.IsCopy ? 0 : then.Levels);
        return (true, then.Directory != 0 && then.Directory != here.Directory && !isDecided);
    }

    // A program that saves by renaming makes a new file, which users take for the same.
    private static InodePermissions? FindSuccessor(PresentInode? present, InodeVersion past, bool staysPrivate) =>
        present is { IsDirectory: false, Version: var version } && version.Inode.Type == past.Inode.Type
        && (!staysPrivate || version.Permissions.Origin.IsOwn)
            ? version.Permissions
            : null;

    // The earlier content must get no further readers, and the name must stay as closed as it is.
    private InodePermissions Reconcile(InodePermissions last, InodePermissions successor)
    {
        if (successor.Uid == last.Uid)
            return scope.Job.IsByRoot || successor == last ? successor : Narrow(last, successor, Permissions.Read);

        // The other owner could open the file.
        return successor.Origin.IsOwn ? Narrow(last, WithOwnersOf(last, successor), ReadAndWrite) : last;
    }

    // The group of the successor gets an entry, so the list means the same.
    private InodePermissions WithOwnersOf(InodePermissions last, InodePermissions successor)
    {
        var lists = successor.ToAcls(sids);
        return successor.Descriptor is null && PosixInheritance.ForGroup(lists.Access, successor.Gid, last.Gid) is { } access
            ? successor.With(lists with { Access = access }) with { Uid = last.Uid, Gid = last.Gid }
            : successor with { Uid = last.Uid };
    }

    /// <param name="rights">Those that nobody may gain from the successor.</param>
    private InodePermissions Narrow(InodePermissions last, InodePermissions successor, uint rights)
    {
        var chosen = IsWithin(successor, last, rights) ? successor
            : IsWithin(last, successor, ReadAndWrite) ? last
            : null;
        return chosen is null ? new InodePermissions(last.Uid, last.Gid, last.Mode & Permissions.OfOwner).With(ListOrigin.Own)
            : !chosen.Origin.IsOwn && (last.Origin.IsOwn || successor.Origin.IsOwn) ? chosen.With(ListOrigin.Own)
            : chosen;
    }

    // A Windows ACL can give more than the ACL that stands for it.
    private bool IsWithin(InodePermissions inner, InodePermissions outer, uint rights) =>
        inner.Descriptor is null && inner.ToList(sids).IsWithin(outer.ToList(sids), rights);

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
