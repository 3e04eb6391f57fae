using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users;
using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Administration.Operations.Grants;

/// <summary>What a user may do with a file or directory, and why. The checks of the file system decide; this finds the words.</summary>
/// <param name="user">The name of the user; null if nobody can log on with the uid.</param>
internal sealed class AccessExplanation(FileTree tree, Trustees trustees, Caller caller, string? user, CancellationToken cancellation)
{
    private const string OnlyAdding = "guests may only add new files here";
    private const AccessRights Wanted = AccessRights.Read | AccessRights.Lookup | AccessRights.Modify;

    private string Unnamed => caller.MustBeNamed ? ", and computers do not count as everyone" : "";

    private string Name => trustees.NameOf(Trustee.User(caller.Uid));

    public static async Task<AccessReport> RunAsync(
        GatewayParts gateway, string volume, string path, string name, CancellationToken cancellation)
    {
        if (path.Length == 0 || name.Length == 0) throw OperationException.Invalid("a user and a path are needed; the root directory is /");

        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var trustees = await Trustees.ReadAsync(gateway, [name], cancellation);
        var user = gateway.Users.Known.Newest.Users.GetValueOrDefault(name);
        var trustee = user is null ? trustees.Find(name) : Trustee.User(user.Uid);
        if (trustee.Kind != TrusteeKind.User) throw OperationException.Invalid($"{name} is not a user: name one of its members");

        user ??= gateway.Users.Known.Newest.Users.Values.FirstOrDefault(known => known.Uid == trustee.Id);
        await gateway.Users.Lookup.LearnAsync([trustee.Id], cancellation);
        var account = user is null ? await gateway.Users.Lookup.FindUserAsync(trustee.Id, cancellation) : AuthenticatedUser.Of(user);
        var current = account is null ? null : gateway.Users.Renew(account);
        var (caller, admitted) = ((current ?? account)?.ToCaller() ?? new Caller(trustee.Id, Caller.Nobody), current?.Name);
        var shares = SmbPresence.OfferedIn(gateway.Options.Smb, volume);
        return await new AccessExplanation(tree, trustees, caller, admitted, cancellation).ExplainAsync(
            path, shares, admitted is null && NeedsTicket(gateway, volume, path));
    }

    private static bool NeedsTicket(GatewayParts gateway, string volume, string path)
    {
        var around = gateway.Options.Exports
            .Where(export => export.Volume == volume && PathNames.Of(path).AsSpan().StartsWith(PathNames.Of(export.Directory))).ToList();
        return around.Count > 0 && around.TrueForAll(export => export.Protection().NeedsTicket);
    }

    private static string Verb(uint bits) => Grant.LevelOf(bits) switch
    {
        AccessLevel.Write => "may write",
        AccessLevel.Read => "may read",
        _ => bits == 0 ? "has no access" : "may only pass through",
    };

    private static (AccessLevel Access, string Reason) Judge(List<Step> steps) => steps[..^1].Find(step => !step.Passes) is { } closed
        ? (AccessLevel.None, $"{closed.Path} cannot be entered: {closed.Reason}")
        : (steps[^1].Access, steps[^1].Reason);

    private async Task<AccessReport> ExplainAsync(string path, List<ShareOptions> shares, bool lacksTicket)
    {
        var (names, steps) = (VolumePath.Split(path), new List<Step>());
        var texts = PathNames.Of(path);
        for (var depth = 0; depth <= names.Length; depth++)
        {
            var found = await tree.Paths.WalkAsync(tree.Root, names[..depth], NameMatch.Exact, null, cancellation);
            FileErrors.Require(found.Status, path);
            steps.Add(await InspectAsync("/" + string.Join('/', texts[..depth]), found.Attributes));
        }

        var (access, reason) = Judge(steps);
        var around = shares.Where(share => texts.AsSpan().StartsWith(PathNames.Of(share.Directory)));
        var (fromRoot, ways) = (new ShareAccess("over NFS", access, reason), around.Select(share => Judge(share, texts, steps)).ToList());
        if (lacksTicket) fromRoot = fromRoot with { Access = AccessLevel.None, Reason = $"{Name} cannot log on, and NFS needs a ticket" };
        var best = ways.MaxBy(way => (way.Access, way.Reason == reason, way.Reason == OnlyAdding)) ?? fromRoot;
        return new AccessReport(Name, steps[^1].Path, best.Access, best.Reason, ways, fromRoot);
    }

    private ShareAccess Judge(ShareOptions share, string[] names, List<Step> steps)
    {
        var (depth, isGuest) = (PathNames.Of(share.Directory).Length, caller.Uid == Caller.Nobody);
        var (access, reason) = Judge(steps[depth..]);
        var (most, folder, limit) = share.ToRules().Reach(isGuest, user is null ? null : trustees.Domain.Lookup.FolderOf(user));
        if (!isGuest && user is null) (most, limit) = (AccessLevel.None, $"{Name} cannot log on");
        else if (folder is not null && names.ElementAtOrDefault(depth) != folder)
            (most, limit) = (AccessLevel.None, ShareReach.OnlyOwnFolder);
        else if (isGuest && share.GuestWriteOnly) (most, limit) = (AccessLevel.None, OnlyAdding);
        return access > most ? new ShareAccess(share.Name, most, limit) : new ShareAccess(share.Name, access, reason);
    }

    private async Task<Step> InspectAsync(string path, InodeAttributes inode)
    {
        var access = await tree.Security.AccessAsync(inode.Inode, Wanted, caller, cancellation);
        var (lists, stored) = (await tree.Security.ReadPosixAclsAsync(inode.Inode, cancellation),
            await tree.Security.ReadDescriptorAsync(inode.Inode, cancellation));
        foreach (var status in (FileStatus[])[access.Status, lists.Status, stored.Status]) FileErrors.Require(status, path);

        await trustees.Domain.LearnAsync(stored.Descriptor!, tree.Sids, cancellation);
        var level = access.Granted.HasFlag(AccessRights.Modify) ? AccessLevel.Write
            : access.Granted.HasFlag(AccessRights.Read) ? AccessLevel.Read
            : AccessLevel.None;
        var reason = caller.IsRoot ? "uid 0 may do everything"
            : ExplainLimit(inode.Inode) is { } limit ? limit
            : stored.Descriptor!.IsFromMode ? Explain(new GrantList(lists.Lists!.Access, inode.Gid), inode.Uid)
            : Explain(stored.Descriptor);
        return new Step(path, level, access.Granted.HasFlag(AccessRights.Lookup), reason);
    }

    // Null unless the inode itself gives more than the ACL of its share.
    private string? ExplainLimit(InodeId inode)
    {
        var reading = tree.Security.FindRefusing(inode, caller, Permissions.Read);
        if ((reading ?? tree.Security.FindRefusing(inode, caller, Permissions.Write)) is not { } top) return null;

        var verb = reading is null ? "write" : "read";
        return $"nobody gets more than the ACL of {tree.Paths.TextOf(top)} gives, which does not let {Name} {verb}";
    }

    // In the order of acl(5): the first class of entries that matches decides.
    private string Explain(GrantList list, uint owner)
    {
        if (caller.Uid == owner) return $"{Name} is the owner, who {Verb(list.OwnerBits)}";
        if (list.Find(Trustee.User(caller.Uid)) is not null)
            return $"the ACL has an entry for {Name}, which counts before those of groups";

        var groups = list.Entries.Where(entry => entry.Trustee.Kind == TrusteeKind.Group && caller.IsMember(entry.Trustee.Id)).ToList();
        if (groups.Count > 0 && groups.MaxBy(entry => Grant.LevelOf(entry.Bits)) is var (group, bits))
            return $"{Name} is in the group {trustees.NameOf(group)}, which {Verb(bits)}";

        var others = list.Find(Trustee.Everyone)!.Value;
        return others == 0 || caller.MustBeNamed
            ? $"the ACL has neither {Name} nor one of their groups{Unnamed}"
            : $"everyone {Verb(others)}";
    }

    private string Explain(SecurityDescriptor descriptor)
    {
        if (descriptor.Dacl is not { } dacl) return $"its Windows ACL allows everyone everything{Unnamed}";

        var token = SecurityToken.Of(caller, tree.Sids);
        var entries = dacl.Entries.ToArray().Where(entry => entry.IsEffective && token.Matches(entry))
            .Select(entry => PermissionReport.Describe(entry, tree.Sids, trustees)).ToList();
        return entries.Count == 0
            ? $"its Windows ACL has no entry for {Name}{Unnamed}"
            : $"its Windows ACL says: {string.Join("; ", entries)}";
    }

    private sealed record Step(string Path, AccessLevel Access, bool Passes, string Reason);
}

/// <param name="User">The user.</param>
/// <param name="Path">The file or directory.</param>
/// <param name="Access">The most that any share allows; if no share has the path, as from the root.</param>
/// <param name="Reason">The entry or the directory that decides.</param>
/// <param name="Shares">The shares that contain the path. The directories above a share do not count in it.</param>
/// <param name="FromRoot">On the way from the root of the volume, as through an export of all of it.</param>
internal sealed record AccessReport(
    string User, string Path, AccessLevel Access, string Reason, IReadOnlyList<ShareAccess> Shares, ShareAccess FromRoot);

/// <param name="Name">The name of the share.</param>
/// <param name="Access">What the user may do through this share.</param>
/// <param name="Reason">What decides that.</param>
internal sealed record ShareAccess(string Name, AccessLevel Access, string Reason);
