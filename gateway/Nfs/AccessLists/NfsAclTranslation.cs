using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Protocol.NfsAcl;

namespace Gateway.Nfs.AccessLists;

/// <summary>Converts ACLs to and from the form of NFS_ACL. The entry types are the POSIX tags.</summary>
/// <remarks>
/// The protocol comes from Solaris, whose ACLs always have a mask: the minimal ACL has four entries, and its mask has the rights of the
/// owning group. The entries of the owner and the owning group carry their ids.
/// </remarks>
internal static class NfsAclTranslation
{
    private const int MinimalEntries = 4;
    private const uint All = 7;

    extension(in PosixAclsResult found)
    {
        public ReadOnlyMemory<NfsAclEntry> ToAccess() => ToEntries(found.Lists?.Access, found.Attributes, 0);

        public ReadOnlyMemory<NfsAclEntry> ToDefault() =>
            ToEntries(found.Lists?.Default, found.Attributes, NfsAclProtocol.DefaultFlag);
    }

    extension(in SetAclArgs args)
    {
        /// <summary>False for invalid ACLs, and for more than <see cref="NfsAclProtocol.EntriesMax"/> entries.</summary>
        public bool TryToChanges(out PosixAclChanges changes)
        {
            changes = default;
            if ((args.Mask & ~NfsAclMask.All) != 0) return false;
            if (!TryToList(args.Access, out var access) || !TryToList(args.Default, out var inherited)) return false;

            changes = new PosixAclChanges
            {
                SetsAccess = (args.Mask & NfsAclMask.Access) != 0,
                Access = access,
                SetsDefault = (args.Mask & NfsAclMask.Default) != 0,
                Default = inherited,
            };
            return true;
        }
    }

    private static NfsAclEntry[] ToEntries(PosixAcl? list, InodeAttributes? attributes, uint flag)
    {
        if (list is null || attributes is not { } inode) return [];

        var entries = new List<NfsAclEntry>(list.Entries.Length + 1);
        foreach (var entry in list.Entries)
        {
            var id = entry.Tag switch
            {
                PosixTag.Owner => inode.Uid,
                PosixTag.OwningGroup => inode.Gid,
                _ => entry.Id,
            };
            entries.Add(new NfsAclEntry((uint)entry.Tag | flag, id, entry.Permissions));
            if (list.IsMinimal && entry.Tag == PosixTag.OwningGroup)
                entries.Add(new NfsAclEntry((uint)PosixTag.Mask | flag, 0, entry.Permissions));
        }

        return [.. entries];
    }

    /// <summary>An empty list is valid, and means no ACL.</summary>
    private static bool TryToList(NfsAclEntry[] entries, out PosixAcl? list)
    {
        list = null;
        if (entries.Length == 0) return true;

        var converted = new List<PosixEntry>(entries.Length);
        foreach (var entry in entries)
        {
            var tag = entry.Type & ~NfsAclProtocol.DefaultFlag;
            if (tag > byte.MaxValue) return false;

            // Solaris sets extra bits in the mask, and the ids of owner and group are redundant.
            var permissions = (PosixTag)tag == PosixTag.Mask ? entry.Permissions & All : entry.Permissions;
            var named = new PosixEntry((PosixTag)tag, permissions, entry.Id);
            converted.Add(named.IsNamed ? named : named with { Id = 0 });
        }

        if (converted.Count == MinimalEntries && converted.Find(entry => entry.Tag == PosixTag.OwningGroup) is { } group)
            converted.Remove(new PosixEntry(PosixTag.Mask, group.Permissions));
        var isValid = PosixAcl.TryMake(converted, out var made);
        list = made;
        return isValid;
    }
}
