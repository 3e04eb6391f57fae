using Gateway.Administration.Importing;
using Gateway.Administration.Operations.Grants;
using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>
/// Gives the directory of a Samba share its list. Samba checks both the users of the share and the permissions. So where files have been
/// copied, the list gives nobody more than the directory does. For one request.
/// </summary>
/// <param name="existing">The shares of the volume from before the import.</param>
/// <param name="served">The directories of all shares and exports of the volume, also of those in this import.</param>
/// <param name="written">Those of them in which somebody may be meant to write.</param>
internal sealed class ImportedFolders(
    GatewayParts gateway, FileTree tree, ImportedPeople people, IReadOnlyList<ShareOptions> existing, IReadOnlySet<string> served,
    IReadOnlySet<string> written, CancellationToken cancellation)
{
    private const uint GroupReads = Permissions.Read << 3;

    /// <summary>The directories that have got a list, with the share that it is from.</summary>
    private readonly Dictionary<string, ImportedItem> _listed = [];

    private readonly PermissionOperations _permissions = new(gateway);

    public void NoteListed(ImportedItem item) => _listed[item.Share.Directory] = item;

    /// <summary>Null if the permissions stay as they are. Adds notes and losses to the item.</summary>
    public async Task<FolderPlan?> PlanAsync(ImportedItem item)
    {
        var directory = item.Share.Directory;
        var found = await tree.Paths.WalkAsync(tree.Root, VolumePath.Split(directory), NameMatch.Exact, null, cancellation);
        if (found.Status is not (FileStatus.NoEntry or FileStatus.PathNotFound)) FileErrors.Require(found.Status, "/" + directory);

        await people.ListAsync(item);
        var hasContent = found.Status == FileStatus.Ok && tree.Paths.HasEntries(found.Attributes.Inode);
        var forced = await FindForcedAsync(item);
        if (!item.HasPeople && (item.Share.PerUser || (forced is not null && !item.Share.ReadOnly))) item.Write.Add(ImportedItem.Everyone);
        CheckMasks(item, found.Status == FileStatus.Ok && !item.HasPeople ? found.Attributes.Mode : PosixAcl.ModeBits);
        if (IsTaken(item, directory) || !item.HasPeople) return null;

        var change = ToChange(item);
        if (hasContent) return await LimitAsync(item, change, found.Attributes.Inode, forced);

        item.Notes.Add($"/{directory} has no files yet; copying them with their permissions would replace its ACL, so copy them first");
        return new FolderPlan(change, ShouldLimit(item, isWhole: true));
    }

    public async Task ApplyAsync(ImportedItem item, FolderPlan plan)
    {
        var (_, job) = await _permissions.PlanAsync(item.Share.Volume, "/" + item.Share.Directory, plan.Change, cancellation);
        job = job with { Limit = plan.Limits ? ShareListOperations.LimitOf(item.Share) : ShareLimit.None };
        if (await _permissions.RunAsync(tree, job, marksUndo: true, cancellation) is { Undo: { } undo })
        {
            item.Notes.Add($"its earlier permissions come back with: nasgate permission restore {ShellWord.Quote(job.Path)} "
                + $"--at {PointInTimeText.Format(undo.ToUnixTimeSeconds())} --volume {item.Share.Volume}");
        }

        if (!item.Share.PerUser) return;

        // There, nobody reached the folder of another user, whatever its mode was. Here, other shares and the console would.
        foreach (var number in new PermissionRun(tree, job with { IsRecursive = true }).ListTree(cancellation, _ => true).Skip(1))
        {
            if (tree.Security.Find(number) is not { } open || (open.Mode & PosixAcl.ModeBits & ~Permissions.OfOwner) == 0) continue;

            // Without an owner, the job would give root the folder of a user who loses the write access of a group.
            var closing = new PermissionJob(tree.Paths.IdOf(number), tree.Paths.TextOf(number)) { Replaces = true, Owner = open.Uid };
            if (served.Contains(closing.Path[1..])) item.Notes.Add($"{closing.Path} keeps its permissions, because it is shared itself");
            else await _permissions.RunAsync(tree, closing, marksUndo: false, cancellation);
        }
    }

    private static bool HasReaders(ImportedItem item) => item is { Read: [_, ..], Share: { ReadOnly: false, PerUser: false } };

    private static PermissionChange ToChange(ImportedItem item)
    {
        var change = new PermissionChange { Write = item.Write, Read = item.Read, Deny = item.Deny, Replace = true, Owner = "0" };
        if (!item.Share.PerUser) return change;

        if (item.Read.Count > 0 && !item.Share.ReadOnly) item.Losses.Add("its readers could write in their own folders");
        return change with { Write = [], Read = [.. item.Write, .. item.Read] };
    }

    /// <param name="inherited">The bits that new files could get.</param>
    private static void CheckMasks(ImportedItem item, uint inherited)
    {
        var admitted = item.Write.Concat(item.Read).ToList();
        if (admitted is [var only] && !SambaPeople.IsGroup(only) && only != ImportedItem.Everyone) return;

        // With valid users, others cannot enter the folder.
        var readers = GroupReads | (admitted.Count == 0 || admitted.Contains(ImportedItem.Everyone) ? Permissions.Read : 0);
        foreach (var (text, _) in item.Masks.Where(mask => (inherited & readers & ~mask.Mode) != 0))
            item.Losses.Add($"{text} cannot be kept: new files get the permissions of their folder");
    }

    private async Task<Caller?> FindForcedAsync(ImportedItem item)
    {
        if (item.ForcedUser is not { } name || item.Share.PerUser) return null;

        var forced = await people.FindUserAsync(name);
        item.Notes.Add(forced is null
            ? $"not kept: force user, as {name} does not exist here"
            : "force user: new files belong to the user who creates them, and existing files keep their permissions");
        return forced;
    }

    private bool IsTaken(ImportedItem item, string directory)
    {
        var other = _listed.GetValueOrDefault(directory);
        if (other is not null && other.Write.SequenceEqual(item.Write) && other.Read.SequenceEqual(item.Read)
            && other.Deny.SequenceEqual(item.Deny))
        {
            return true;
        }

        if (other is not null && !item.HasPeople) item.Notes.Add($"the ACL of the share {other.Name} applies to it too");
        var holder = other?.Name ?? existing.FirstOrDefault(share => share.Directory == directory)?.Name;
        if (!item.HasPeople || (holder is null && directory.Length > 0)) return false;

        item.Losses.Add($"its users cannot be kept: /{directory} is {(holder is null ? "the root" : $"the folder of the share {holder}")}");
        return true;
    }

    /// <param name="forced">The user whose permissions count there for all.</param>
    private async Task<FolderPlan?> LimitAsync(ImportedItem item, PermissionChange change, InodeId directory, Caller? forced)
    {
        if (change.Write.Concat(change.Read).Contains(ImportedItem.Everyone) && !HasReaders(item) && !item.Share.PerUser && forced is null)
        {
            // Without valid users, Samba lets the permissions decide.
            item.Write.Clear();
            item.Read.Clear();
            return item.HasPeople ? new FolderPlan(new PermissionChange { Deny = item.Deny }, Limits: false) : null;
        }

        var lowered = await LowerAsync(item, change, directory, forced);
        item.Notes.Add("the ACL replaces the permissions of the folder itself, and applies to NFS too");
        if (item.Share.PerUser) item.Notes.Add("the folders in it are closed to all but their owners");

        var isWhole = lowered.Write.Count == change.Write.Count && lowered.Read.Count == change.Read.Count;
        return new FolderPlan(lowered, ShouldLimit(item, isWhole));
    }

    /// <param name="isWhole">The list gives all users of the share what it gave them.</param>
    private bool ShouldLimit(ImportedItem item, bool isWhole)
    {
        // Samba does not check the users of the outer share in an inner one. But only a limit keeps readers from writing.
        var inner = served.Where(other => other.StartsWith(item.Share.Directory + "/", StringComparison.Ordinal)).Order().ToList();
        if (!HasReaders(item)) return isWhole && inner.Count == 0 && !(item.Share.ReadOnly && IsWritten(item.Share.Directory));

        item.Notes.AddRange(inner.Select(other => $"its ACL also limits /{other}, unless that is a share with a limit of its own"));
        return true;
    }

    private bool IsWritten(string directory) =>
        written.Any(other => other.Length == 0 || (directory + "/").StartsWith(other + "/", StringComparison.Ordinal));

    // Nobody gets more on the directory than its permissions give.
    private async Task<PermissionChange> LowerAsync(ImportedItem item, PermissionChange change, InodeId directory, Caller? forced)
    {
        var (write, read, deny) = (new List<string>(), new List<string>(), item.Deny.ToList());
        foreach (var name in change.Write.Concat(change.Read))
        {
            var wanted = change.Write.Contains(name) ? AccessLevel.Write : AccessLevel.Read;
            var most = await FindLeastAsync(forced is { } one ? [one] : await people.ListMeantAsync(name), directory);
            if (most < wanted) item.Notes.Add($"{name} gets less than there, because the folder's permissions do not allow more");
            if (most > AccessLevel.None) (most < wanted || wanted == AccessLevel.Read ? read : write).Add(name);
            else if (name.StartsWith(SambaPeople.UserPrefix, StringComparison.Ordinal)) deny.Add(name);
        }

        return write.Count + read.Count > 0
            ? change with { Write = write, Read = read, Deny = deny }
            : throw OperationException.Conflict("the permissions of its folder admit none of its users");
    }

    private async Task<AccessLevel> FindLeastAsync(List<Caller> callers, InodeId directory)
    {
        var rights = AccessRights.Read | AccessRights.Lookup | AccessRights.Modify;
        foreach (var caller in callers)
        {
            var access = await tree.Security.AccessAsync(directory, rights, caller, cancellation);
            FileErrors.Require(access.Status, "the folder");
            rights = access.Granted;
        }

        return !rights.HasFlag(AccessRights.Read | AccessRights.Lookup) ? AccessLevel.None
            : rights.HasFlag(AccessRights.Modify) ? AccessLevel.Write
            : AccessLevel.Read;
    }
}

/// <param name="Limits">The list becomes a limit for what is below. It must not where that would take access that there was.</param>
internal sealed record FolderPlan(PermissionChange Change, bool Limits);
