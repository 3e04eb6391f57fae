using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Access;

/// <summary>
/// Checks access to an inode: by its POSIX ACLs or its security descriptor if it has them, otherwise by its permission bits. Each of the
/// three can be converted to the others, so all clients see and set the same rights in their own form.
/// </summary>
internal class InodeAccess(SidMap sids)
{
    /// <summary>The rights that change something.</summary>
    public const AccessMask Writes = AccessMask.WriteData | AccessMask.AppendData | AccessMask.WriteExtendedAttributes
        | AccessMask.DeleteChild | AccessMask.WriteAttributes | AccessMask.Delete | AccessMask.WriteDacl | AccessMask.WriteOwner;

    /// <summary>Maps the users and groups of the volume to SIDs.</summary>
    public SidMap Sids => sids;

    /// <summary>True when all of the wanted rwx bits are granted. Root may execute a file that has at least one execute bit.</summary>
    public virtual bool Allows(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted)
    {
        if (!caller.BypassesChecks && (inode.Flags & InodeFlags.HasPosixAcls) != 0)
            return PosixAclRows.Allows(rows, number, inode, caller, wanted);

        if (caller.BypassesChecks || !HasDescriptor(inode)) return AllowsByMode(inode, caller, wanted);

        // If the permission bits allow access, so does the descriptor. That may not hold for bits from before a domain was joined.
        return (AllowsByMode(inode, caller, wanted) && !sids.IsOfJoined(caller))
            || (ModeMapping.Bits(Granted(rows, number, inode, caller)) & wanted) == wanted;
    }

    /// <summary>
    /// Access to the data of a file. A file that the caller opened before stays accessible by the rules of RFC 1813 §4.4.
    /// </summary>
    public virtual bool AllowsData(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted, DataAccess access) =>
        access switch
        {
            DataAccess.CheckedAtOpen => true,
            DataAccess.OwnerOverride when caller.Uid == inode.Uid => true,
            DataAccess.OwnerOverride when wanted == Permissions.Read =>
                Allows(rows, number, inode, caller, Permissions.Read) || Allows(rows, number, inode, caller, Permissions.Execute),
            _ => Allows(rows, number, inode, caller, wanted),
        };

    /// <summary>True when access-based enumeration shows the inode to this user.</summary>
    public virtual bool AllowsReading(IRowReader rows, ulong number, in Inode inode, SecurityToken token)
    {
        if (token.IsAdministrator) return true;
        return HasDescriptor(inode)
            ? AccessCheck.AllowsReading(DescriptorOf(rows, number, inode), token)
            : Allows(rows, number, inode, token.Caller, Permissions.Read);
    }

    /// <summary>
    /// True when the user may look up names in a directory. Permission bits and POSIX ACLs cannot be bypassed: on Unix, the permissions of
    /// a directory protect the files in it.
    /// </summary>
    public virtual bool AllowsTraversal(IRowReader rows, ulong number, in Inode inode, SecurityToken token)
    {
        if (token.PassesAll) return true;
        return HasDescriptor(inode)
            ? token.BypassesTraversal || AccessCheck.AllowsTraversal(DescriptorOf(rows, number, inode), token)
            : Allows(rows, number, inode, token.Caller, Permissions.Execute);
    }

    /// <summary>True when the caller may do what takes an owner, such as changing the permissions.</summary>
    public virtual bool ActsAsOwner(IRowReader rows, ulong number, in Inode inode, in Caller caller) => IsOwner(inode, caller);

    /// <summary>Removes the rights that are denied by something other than the inode's own descriptor.</summary>
    /// <param name="directory">Where the inode was found; 0 if that is not known.</param>
    public virtual AccessMask Limit(IRowReader rows, ulong number, ulong directory, SecurityToken token, AccessMask rights) => rights;

    /// <summary>Call when a name has been resolved to an inode. In history, access depends on names too.</summary>
    public virtual void NoteName(IRowReader rows, ulong directory, ReadOnlySpan<byte> name, ulong number)
    {
    }

    /// <summary>
    /// A caller that may write to a directory may remove or rename its entries. If the directory is sticky, or its descriptor does not
    /// grant that, the caller must own the entry or the directory, or have the right to delete the entry.
    /// </summary>
    public bool AllowsRemoval(
        IRowReader rows, ulong directory, in Inode above, ulong number, in Inode entry, in Caller caller)
    {
        if (IsOwner(entry, caller) || IsOwner(above, caller)) return true;

        var isFree = HasDescriptor(above)
            ? (Granted(rows, directory, above, caller) & AccessMask.DeleteChild) != 0
            : (above.Mode & Permissions.Sticky) == 0;
        return isFree || (HasDescriptor(entry) && (Granted(rows, number, entry, caller) & AccessMask.Delete) != 0);
    }

    public AccessRights Granted(IRowReader rows, ulong number, in Inode inode, in Caller caller, AccessRights wanted)
    {
        var granted = AccessRights.None;
        if (Allows(rows, number, inode, caller, Permissions.Read)) granted |= AccessRights.Read;
        var executes = Allows(rows, number, inode, caller, Permissions.Execute);
        if (inode.IsDirectory)
        {
            if (executes) granted |= AccessRights.Lookup;
            if (executes && Allows(rows, number, inode, caller, Permissions.Write | Permissions.Execute))
                granted |= AccessRights.Modify | AccessRights.Extend | AccessRights.Delete;
        }
        else
        {
            if (executes) granted |= AccessRights.Execute;
            if (Allows(rows, number, inode, caller, Permissions.Write)) granted |= AccessRights.Modify | AccessRights.Extend;
        }

        return granted & wanted;
    }

    /// <summary>
    /// The stored descriptor of an inode, or one derived from its POSIX ACLs or permission bits. For a stream, that of its file.
    /// </summary>
    public SecurityDescriptor DescriptorOf(IRowReader rows, ulong number, in Inode inode)
    {
        if (inode.IsStream)
        {
            return InodeRows.TryGet(rows, inode.StreamOf, out var file)
                ? DescriptorOf(rows, inode.StreamOf, file)
                : throw new InvalidDataException("A stream has no file.");
        }

        if (!HasDescriptor(inode))
        {
            var isSticky = (inode.Mode & Permissions.Sticky) != 0;
            return PosixMapping.ToDescriptor(AclsOf(rows, number, inode), inode.Uid, inode.Gid, isSticky, inode.IsDirectory, sids);
        }

        return SecurityDescriptor.TryParse(DescriptorRows.Get(rows, number), out var descriptor)
            ? descriptor
            : throw new InvalidDataException("A stored security descriptor is malformed.");
    }

    /// <summary>The stored POSIX ACLs of an inode, or ones derived from its descriptor or permission bits.</summary>
    public PosixAcls AclsOf(IRowReader rows, ulong number, in Inode inode)
    {
        if ((inode.Flags & InodeFlags.HasPosixAcls) != 0) return PosixAclRows.Get(rows, number);
        return HasDescriptor(inode)
            ? PosixMapping.ToAcls(DescriptorOf(rows, number, inode), inode.Uid, inode.Gid, inode.Mode, sids)
            : new PosixAcls(PosixAcl.OfMode(inode.Mode), null);
    }

    protected static bool IsOwner(in Inode inode, in Caller caller) => caller.BypassesChecks || caller.Uid == inode.Uid;

    /// <summary>True when all the wanted rwx bits are granted. Root needs one execute bit to execute a file.</summary>
    private static bool AllowsByMode(in Inode inode, in Caller caller, uint wanted)
    {
        if (caller.IsTrusted) return true;
        if (caller.IsRoot) return (wanted & Permissions.Execute) == 0 || inode.IsDirectory || (inode.Mode & Permissions.AnyExecute) != 0;

        var shift = caller.Uid == inode.Uid ? 6 : caller.IsMember(inode.Gid) ? 3 : 0;
        return (shift != 0 || !caller.MustBeNamed) && ((uint)(inode.Mode >> shift) & wanted) == wanted;
    }

    private static bool HasDescriptor(in Inode inode) => (inode.Flags & InodeFlags.HasDescriptor) != 0;

    private AccessMask Granted(IRowReader rows, ulong number, in Inode inode, in Caller caller) =>
        AccessCheck.Granted(DescriptorOf(rows, number, inode), SecurityToken.Of(caller, sids));
}
