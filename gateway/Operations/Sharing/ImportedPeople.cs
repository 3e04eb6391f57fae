using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Importing;
using Gateway.Settings;

namespace Gateway.Operations.Sharing;

/// <summary>
/// Turns the users of a Samba share into the list of its directory. Samba checks both them and the permissions. So where files have been
/// copied, the list gives nobody more than the directory does.
/// </summary>
/// <param name="existing">The shares of the volume from before the import.</param>
[SuppressMessage("Maintainability", "CA1506", Justification = "Joins the users with the files and the shares.")]
internal sealed class ImportedPeople(
    GatewayParts gateway, FileTree tree, Trustees trustees, IReadOnlyList<ShareOptions> existing, CancellationToken cancellation)
{
    /// <summary>The directories that have got a list, with the share that it is from.</summary>
    private readonly Dictionary<string, ImportedItem> _listed = [];

    public void NoteListed(string directory, ImportedItem item) => _listed[directory] = item;

    /// <summary>Null if the permissions stay as they are. Adds notes and losses to the item.</summary>
    public async Task<PermissionChange?> PlanAsync(ImportedItem item, string directory)
    {
        var found = await tree.Paths.WalkAsync(tree.Root, VolumePath.Split(directory), NameMatch.Exact, null, cancellation);
        if (found.Status is not (FileStatus.NoEntry or FileStatus.PathNotFound)) FileErrors.Require(found.Status, "/" + directory);
        await trustees.LearnAsync([.. item.Write, .. item.Read, .. item.Deny], cancellation);
        foreach (var unknown in item.Deny.Where(name => !trustees.Knows(name)).ToList())
        {
            item.Notes.Add($"{unknown} does not exist here, and is not denied");
            item.Deny.Remove(unknown);
        }

        if (item.Share.PerUser && !item.HasPeople) item.Write.Add(ImportedItem.Everyone);
        if (IsTaken(item, directory) || !item.HasPeople) return null;

        var people = new PermissionChange { Write = item.Write, Read = item.Read, Deny = item.Deny, Replace = true, Owner = "0" };
        people.ToGrants(trustees);
        var hasContent = found.Status == FileStatus.Ok && tree.Paths.HasEntries(found.Attributes.Inode);
        if ((hasContent || item.Share.PerUser) && item is { Read: [_, ..], Share.ReadOnly: false })
            item.Losses.Add("its readers could write where the files allow that; nasgate share add with --write and --read replaces those");
        if (item.Share.PerUser) people = people with { Write = [], Read = [.. item.Write, .. item.Read] };
        if (hasContent) return await LimitAsync(item, people, found.Attributes.Inode);

        item.Notes.Add($"/{directory} has no files yet; copying them with their permissions would replace its list, so copy them first");
        return people;
    }

    private bool IsTaken(ImportedItem item, string directory)
    {
        var other = _listed.GetValueOrDefault(directory);
        if (other is not null && other.Write.SequenceEqual(item.Write) && other.Read.SequenceEqual(item.Read)
            && other.Deny.SequenceEqual(item.Deny))
        {
            return true;
        }

        if (other is not null && !item.HasPeople) item.Notes.Add($"the list of the share {other.Name} applies to it too");
        var holder = other?.Name ?? existing.FirstOrDefault(share => share.Directory == directory)?.Name;
        if (!item.HasPeople || (holder is null && directory.Length > 0)) return false;

        item.Losses.Add($"its users cannot be kept: /{directory} is {(holder is null ? "the root" : $"the folder of the share {holder}")}");
        return true;
    }

    private async Task<PermissionChange?> LimitAsync(ImportedItem item, PermissionChange people, InodeId directory)
    {
        // Without valid users, Samba lets the permissions decide.
        var isOpen = people.Write.Concat(people.Read).Contains(ImportedItem.Everyone);
        if (isOpen && !item.Share.PerUser)
        {
            item.Write.Clear();
            item.Read.Clear();
            return item.HasPeople ? new PermissionChange { Deny = item.Deny } : null;
        }

        var (write, read) = (new List<string>(), new List<string>());
        foreach (var name in people.Write.Concat(people.Read))
        {
            var (wanted, most) =
                (people.Write.Contains(name) ? AccessLevel.Write : AccessLevel.Read, await FindLeastAsync(name, directory));
            if (most < wanted) item.Notes.Add($"{name} gets less than there, because the folder's permissions do not allow more");
            if (most > AccessLevel.None) (most < wanted || wanted == AccessLevel.Read ? read : write).Add(name);
        }

        if (write.Count + read.Count == 0) throw OperationException.Conflict("the permissions of its folder admit none of its users");

        item.Notes.Add("the list replaces the permissions of the folder itself, and applies to NFS too");
        return people with { Write = write, Read = read };
    }

    // Of a group: what all its members may do.
    private async Task<AccessLevel> FindLeastAsync(string name, InodeId directory)
    {
        var trustee = trustees.Find(name);
        var account = trustee.Kind == TrusteeKind.User ? await trustees.Domain.Lookup.FindUserAsync(trustee.Id, cancellation) : null;
        var callers = gateway.Users.Known.Newest.Users.Values.Select(user => user.ToCaller())
            .Where(caller => trustee.Kind == TrusteeKind.User
                ? caller.Uid == trustee.Id : trustee.Kind == TrusteeKind.Group && caller.IsMember(trustee.Id))
            .DefaultIfEmpty(account?.ToCaller()
                ?? new Caller(uint.MaxValue, trustee.Kind == TrusteeKind.Group ? trustee.Id : uint.MaxValue));
        var rights = AccessRights.Read | AccessRights.Modify;
        foreach (var caller in callers)
        {
            var access = await tree.Security.AccessAsync(directory, rights, caller, cancellation);
            FileErrors.Require(access.Status, "the folder");
            rights = access.Granted;
        }

        return !rights.HasFlag(AccessRights.Read) ? AccessLevel.None
            : rights.HasFlag(AccessRights.Modify) ? AccessLevel.Write
            : AccessLevel.Read;
    }
}
