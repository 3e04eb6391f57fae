using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;

namespace Gateway.Administration.Operations.Grants;

/// <summary>Who may use a file or directory, by name.</summary>
/// <param name="Path">The file or directory.</param>
/// <param name="Type">The type of the file.</param>
/// <param name="Owner">The owner.</param>
/// <param name="OwnerAccess">What the owner may do. An owner can also change the permissions.</param>
/// <param name="Group">The owning group.</param>
/// <param name="Mode">The permission bits, in octal.</param>
/// <param name="Entries">Who is listed. For a Windows ACL, the closest list that grants no one more.</param>
/// <param name="WindowsEntries">The entries of its Windows ACL. Null if it has none.</param>
internal sealed record PermissionReport(
    string Path, InodeType Type, string Owner, AccessLevel OwnerAccess, string Group, string Mode, IReadOnlyList<PermissionEntry> Entries,
    IReadOnlyList<string>? WindowsEntries)
{
    /// <summary>True if it follows its parent, false if it has its own ACL. Null if no change has decided that yet.</summary>
    public bool? Follows { get; init; }

    /// <summary>The nearest directory whose list nobody exceeds here, which may be this one. Null if there is none.</summary>
    public string? LimitedBy { get; init; }

    public static async Task<PermissionReport> ReadAsync(
        FileTree tree, InodeId inode, string path, Trustees trustees, CancellationToken cancellation)
    {
        var (status, lists, found) = await tree.Security.ReadPosixAclsAsync(inode, cancellation);
        FileErrors.Require(status, path);
        var (read, descriptor) = await tree.Security.ReadDescriptorAsync(inode, cancellation);
        FileErrors.Require(read, path);

        var attributes = found!.Value;
        var list = new GrantList(lists!.Access, attributes.Gid);
        var stored = descriptor!.Dacl?.Entries.ToArray() ?? [];
        await trustees.Domain.LearnAsync(descriptor, tree.Sids, cancellation);

        // The closest list has each SID of the domain as a user and as a group.
        var entries = list.Entries.Where(entry => descriptor.IsFromMode || !trustees.Domain.HasWrongKind(entry.Trustee))
            .Where(entry => entry.Bits != 0 || entry.Trustee.Kind == TrusteeKind.User)
            .Select(entry => new PermissionEntry(trustees.NameOf(entry.Trustee), entry.Trustee.Kind, Grant.LevelOf(entry.Bits)));
        return new PermissionReport(
            path, attributes.Type, trustees.NameOf(Trustee.User(attributes.Uid)), Grant.LevelOf(list.OwnerBits),
            trustees.NameOf(Trustee.Group(attributes.Gid)), Convert.ToString(attributes.Mode & Permissions.All, 8).PadLeft(4, '0'),
            [.. entries], descriptor.IsFromMode ? null : [.. stored.Select(one => Describe(one, tree.Sids, trustees))])
        {
            Follows = lists.Origin == ListOrigin.Undecided ? null : lists.Origin.Follows,
            LimitedBy = tree.Security.FindLimit(inode) is { } limit ? tree.Paths.TextOf(limit) : null,
        };
    }

    /// <summary>Such as "allow sales: write".</summary>
    public static string Describe(AccessControlEntry entry, SidMap sids, Trustees trustees)
    {
        var mask = AccessCheck.MapGeneric(entry.Mask);
        (AccessMask Right, string Name)[] known =
        [
            (AccessMask.ReadData, "read"), (AccessMask.WriteData, "write"), (AccessMask.Delete, "delete"),
            (AccessMask.WriteDacl, "change permissions"),
        ];
        var rights = known.Where(one => (mask & one.Right) != 0).Select(one => one.Name).DefaultIfEmpty($"0x{(uint)mask:x}");
        var name = Trustee.Of(entry.Sid, sids) is { } trustee ? trustees.NameOf(trustee) : trustees.Domain.NameOf(entry.Sid, sids);
        var note = entry.IsEffective ? "" : " (only for new files)";
        return $"{(entry.Denies ? "deny" : "allow")} {name}: {string.Join(", ", rights)}{note}";
    }
}

/// <param name="Name">As a change takes it.</param>
/// <param name="Kind">Guests are a user.</param>
/// <param name="Access">"none" for a user who is denied.</param>
internal sealed record PermissionEntry(string Name, TrusteeKind Kind, AccessLevel Access);
