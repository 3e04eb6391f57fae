using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Keeps an inode that follows its parent in line with it, and notes when it stops following (ADR 56).</summary>
internal static class Following
{
    private const uint Usual = Permissions.OfOwner & ~Permissions.AnyExecute;

    /// <summary>The permissions that an existing inode gets from a directory. Entries that were added from Windows stay.</summary>
    /// <returns>Null if the directory passes no list on, or the list would be too long.</returns>
    public static InodePermissions? Inherit(InodePermissions own, InodePermissions parent, SidMap sids, bool isDirectory)
    {
        List<AccessControlEntry> added = [.. own.Descriptor?.Dacl?.Entries.ToArray().Where(entry => !entry.IsInherited) ?? []];
        var origin = own.Origin == ListOrigin.ParentReadOnly ? own.Origin : ListOrigin.Parent;
        if (added.Count > 0 || (parent.Descriptor is not null && origin == ListOrigin.Parent))
            return InheritEntries(own, parent, added, sids, isDirectory);

        if (parent.ToAcls(sids).Default is not { } passedOn || PosixInheritance.ForGroup(passedOn, parent.Gid, own.Gid) is not { } list)
            return null;

        // The bits of a descriptor say nothing about its owner, or whether it is a program.
        var mode = own.Descriptor is null ? own.Mode : isDirectory ? Permissions.OfOwner : Usual;
        return own.With(PosixInheritance.Inherit(list, mode, origin, isDirectory));
    }

    /// <summary>What the inode would have if it were created in the directory now, whatever it has.</summary>
    public static InodePermissions Reset(InodePermissions own, InodePermissions parent, SidMap sids, bool isDirectory)
    {
        var isExecutable = isDirectory || (own.Descriptor is null && (own.Mode & (Permissions.Execute << 6)) != 0);
        var mode = isExecutable ? Permissions.OfOwner : Usual;
        var bare = own.With(new PosixAcls(PosixAcl.OfMode(mode), null)) with { Limit = ShareLimit.None };
        return Inherit(bare, parent, sids, isDirectory)
            ?? bare.With(new PosixAcls(PosixAcl.OfMode(ModeMapping.Inherited(parent.Mode, isExecutable)), null));
    }

    /// <summary>
    /// Gives an inode that has moved the list of its new directory, if it follows. The content of a directory is left to the background
    /// work. The caller writes the inode.
    /// </summary>
    /// <returns>True if its permissions have changed.</returns>
    public static bool AfterMove(MutationContext rows, VolumeContext volume, ulong number, ref Inode inode, ulong directory, Caller mover)
    {
        if (FindFollowing(rows, number, inode) is not { } before) return false;
        if (EndIfUnreadable(rows, volume, number, ref inode, mover, before)) return true;

        // The other names of a file may be in places that give less.
        if ((!inode.IsDirectory && inode.Links > 1) || InodePermissions.Find(rows, directory) is not { } parent) return false;

        var after = Inherit(before, parent, volume.Access.Sids, inode.IsDirectory) ?? before;
        if (after != before) after.Write(rows, volume, number, ref inode);

        // A directory that has the right list may come from one whose content is still being changed.
        if (inode.IsDirectory && inode.Entries > 0 && (after != before || MovedRows.FindNext(rows, 0) is not null))
            MovedRows.Put(rows, number);
        return after != before;
    }

    /// <summary>A file keeps its list when it gets another name. The caller writes the inode.</summary>
    /// <returns>True if it has stopped following.</returns>
    public static bool AfterLink(MutationContext rows, VolumeContext volume, ulong number, ref Inode inode, Caller linker) =>
        FindFollowing(rows, number, inode) is { } own && EndIfUnreadable(rows, volume, number, ref inode, linker, own);

    /// <summary>The ACLs that a client has set, with their origin.</summary>
    public static PosixAcls AfterChange(
        IRowReader rows, VolumeContext volume, ulong number, in Inode inode, PosixAcls before, PosixAcls after)
    {
        if (!PosixInheritance.MayChangeOrigin(before, after, inode.IsDirectory)) return after with { Origin = before.Origin };

        var passedOn = NameRows.TryGetPlace(rows, number, out var directory, out _) && InodeRows.TryGet(rows, directory, out var parent)
            ? volume.Access.AclsOf(rows, directory, parent).Default
            : null;
        return after with { Origin = PosixInheritance.Classify(after, passedOn, inode.IsDirectory) };
    }

    private static InodePermissions? FindFollowing(IRowReader rows, ulong number, in Inode inode) =>
        inode.HasAcl && InodePermissions.Read(rows, number, inode) is { Origin.Follows: true } own ? own : null;

    // Makes the list of an inode its own when a user who cannot read it moves or links it. Otherwise a user who may only drop files in a
    // folder could read them by moving them out, alone or later with their new directory.
    private static bool EndIfUnreadable(
        MutationContext rows, VolumeContext volume, ulong number, ref Inode inode, Caller mover, InodePermissions own)
    {
        if (mover.IsRoot || (own.ToCheck(volume.Access.Sids, inode.IsDirectory)(mover) & Permissions.Read) != 0) return false;

        own.With(ListOrigin.Client).Write(rows, volume, number, ref inode);
        return true;
    }

    private static InodePermissions? InheritEntries(
        InodePermissions own, InodePermissions parent, List<AccessControlEntry> added, SidMap sids, bool isDirectory)
    {
        var above = parent.ToDescriptor(sids, isDirectory: true);
        above = above with { IsFromMode = false, Control = above.Control | SecurityControl.DaclAutoInherited };
        var creator = new SecurityToken(new Caller(own.Uid, own.Gid), sids);
        if (Inheritance.ForChild(above, null, creator, isDirectory) is not { } fresh) return null;

        var list = new AccessControlList([.. added, .. fresh.Dacl!.Entries]);
        return list.IsTooLong ? null : own.With((own.Descriptor ?? fresh) with { Dacl = list }, sids, isDirectory);
    }
}
