using Gateway.FileSystem;
using Gateway.FileSystem.Security;

namespace Gateway.Smb.Apple;

/// <summary>
/// The ACEs through which macOS reads and sets a file's owner, group and mode, once AAPL has negotiated NFS_ACE. They neither grant nor
/// deny access, and are never stored.
/// </summary>
internal static class NfsAccessEntries
{
    /// <summary>S-1-5-88, the authority of NFS identities. The subauthorities that follow are the kind and the number.</summary>
    private const uint NfsAuthority = 88;
    private const uint User = 1;
    private const uint Group = 2;
    private const uint Mode = 3;

    /// <summary>The ACL as macOS reads it.</summary>
    public static SecurityDescriptor Show(SecurityDescriptor descriptor, in InodeAttributes attributes)
    {
        if (descriptor.Dacl is not { } list) return descriptor;
        AccessControlEntry[] entries =
        [
            .. list.Entries,
            Entry(User, attributes.Uid),
            Entry(Group, attributes.Gid),
            Entry(Mode, attributes.UnixMode()),
        ];
        return descriptor with { Dacl = new AccessControlList(entries) };
    }

    /// <summary>True for an ACL that has only such entries. Storing it would deny all access.</summary>
    /// <param name="isApple">An empty ACL counts too: on macOS it means that the mode decides.</param>
    public static bool AreAll(SecurityDescriptor given, bool isApple)
    {
        if (given.Dacl is not { } list || (list.Entries.Length == 0 && !isApple)) return false;
        foreach (var entry in list.Entries)
        {
            if (!IsNfs(entry.Sid)) return false;
        }

        return true;
    }

    /// <summary>The ACL without these entries, and the permission bits that one of them sets.</summary>
    public static SecurityDescriptor Take(SecurityDescriptor given, out uint? mode)
    {
        mode = null;
        if (given.Dacl is not { } list) return given;

        var entries = new List<AccessControlEntry>(list.Entries.Length);
        foreach (var entry in list.Entries)
        {
            if (!IsNfs(entry.Sid)) entries.Add(entry);
            else if (entry.Sid.SubAuthorities is [NfsAuthority, Mode, var bits]) mode = bits & Permissions.All;
        }

        return given with { Dacl = new AccessControlList(entries) };
    }

    private static AccessControlEntry Entry(uint kind, uint number) =>
        new(AceType.AccessDenied, AceFlags.None, AccessMask.None, new Sid(5, NfsAuthority, kind, number));

    private static bool IsNfs(Sid sid) => sid.Authority == 5 && sid.SubAuthorities is [NfsAuthority, _, _];
}
