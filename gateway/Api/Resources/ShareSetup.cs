using System.Diagnostics.CodeAnalysis;
using Gateway.Api.Files;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Trees;
using Gateway.Operations;
using Gateway.Settings;
using Gateway.Smb.Trees;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Makes a directory, its permissions and its share in one request. The directory is closed until it has its list.</summary>
[SuppressMessage("Maintainability", "CA1506", Justification = "Joins the shares with the files.")]
internal sealed class ShareSetup(ApiCall call, ShareOptions share, NewShare asked)
{
    private const uint OwnerOnly = 0x1C0;
    private const uint WritableByOthers = 0x12;

    private string Path => "/" + share.Directory;

    public static Task<ShareMade> RunAsync(ApiCall call, NewShare asked)
    {
        var name = ComposedLetters.Compose(asked.Share.Name);
        var directory = asked.Share.Directory.Length == 0 ? name.TrimEnd('$') : string.Join('/', PathNames.Of(asked.Share.Directory));
        if (directory.Length == 0 && name.Length > 0)
            throw new ApiException(400, "people are named for a directory, not for the whole volume", "see nasgate permission set");

        call.Subject = $"{name}: {new PermissionChange { Write = asked.Write, Read = asked.Read }.Describe()}";
        return new ShareSetup(call, asked.Share with { Name = name, Volume = call.RequireServedVolume(), Directory = directory }, asked)
            .RunAsync();
    }

    private async Task<ShareMade> RunAsync()
    {
        var (grants, operations) = (await ReadGrantsAsync(), call.Operations.Permissions);
        var others = await ShareChanges.List.CheckNewAsync(call, share.Name, share);
        var isShared = others.Any(other => other.Volume == share.Volume && other.Directory == share.Directory);
        var (inode, hasContent) = await MakeDirectoryAsync(isShared);
        var (tree, job) = await operations.PlanAsync(share.Volume, Path, hasContent && !share.PerUser, call.Aborted);
        if (job.IsRecursive && !asked.WithoutUndo) PermissionOperations.RequireUndo(tree, share.Volume);

        // Whoever owns the directory could change its list.
        job = job with { Grants = grants, Replaces = true };
        var done = await operations.RunAsync(tree, job with { IsRecursive = false, Owner = 0 }, hasContent, call.Aborted);
        if (job.IsRecursive)
        {
            var first = tree.Grants.List().First(one => one.Job.Id == done.Id).Job;
            done = await operations.RunAsync(tree, job with { Undo = first.Undo, Demoted = first.Demoted }, marksUndo: false, call.Aborted);
        }

        var change = await ShareChanges.AddAsync(call, share);
        await SharingWait.UntilAsync(call, options => options.Smb.Shares.Any(one => one.IsNamed(share.Name)));

        // Only the share keeps users from putting a directory of their own in its place.
        if (job.Top == inode && (await RootWalk.FindAsync(tree, PathNames.Split(Path), call.Aborted)).Inode == inode)
            return new ShareMade(change.Result, done, [.. Doubts(), .. change.Warnings]);

        await ShareChanges.List.RemoveAsync(call, share.Name);
        throw OperationException.Conflict($"{Path} was moved meanwhile, so it was not shared", "try again");
    }

    private IEnumerable<string> Doubts()
    {
        if (asked is { Write: [], Read: [] } && !share.PerUser) yield return "only guests have access, so no user can open what they save";
        if (call.Gateway.Users.Known.Newest.Users.ContainsKey(share.Name))
            yield return $"a user has this name too, and finds a home folder as the share {Share.HomesName} instead";
    }

    private async Task<List<Grant>> ReadGrantsAsync()
    {
        var people = new PermissionChange { Write = asked.Write, Read = asked.Read };
        var grants = people.ToGrants(await Trustees.ReadAsync(call.Gateway, people.ListNames(), call.Aborted));
        if (grants.Exists(grant => grant.Trustee == Trustee.Guests)) throw ApiException.Invalid("guests are admitted by --guests");
        if (share.GuestAccess() != AccessLevel.None) grants.Add(new Grant(Trustee.Guests, share.GuestAccess()));
        if (!share.PerUser) return grants.Count > 0 ? grants : throw ApiException.Invalid("name who may write or read, or everyone");
        if (asked.Read.Count > 0)
            throw ApiException.Invalid("a share with a folder for each user has no readers: name those who may write");

        // They write in their own folders. Above those, nobody must create one in another's name.
        return grants.Count == 0
            ? [new Grant(Trustee.Everyone, AccessLevel.Read)]
            : grants.ConvertAll(one => one with { Level = AccessLevel.Read });
    }

    private async Task<(InodeId Inode, bool HasContent)> MakeDirectoryAsync(bool isShared)
    {
        var (tree, names) = (call.Tree, VolumePath.Split(Path));
        var found = await tree.Paths.WalkAsync(tree.Root, names, NameMatch.IgnoreCase, null, call.Aborted);
        if (found.Status == FileStatus.NoEntry)
        {
            var draft = new NewInode
            {
                Directory = found.Directory.Inode,
                Name = names[^1],
                Type = InodeType.Directory,
                Mode = OwnerOnly,
                Match = NameMatch.IgnoreCase,
            };
            var made = await tree.Inodes.MakeAsync(draft, Caller.Root with { Origin = call.Identity.Origin }, call.Aborted);
            FileErrors.Require(made.Status, Path);
            return (made.Inode.After!.Value.Inode, false);
        }

        FileErrors.Require(found.Status, found.Status == FileStatus.PathNotFound ? Path[..Path.LastIndexOf('/')] : Path);
        return (found.Attributes.Inode, await RequireUsableAsync(tree, found.Attributes, isShared));
    }

    // Returns true unless the directory is empty and unused.
    private async Task<bool> RequireUsableAsync(FileTree tree, InodeAttributes found, bool isShared)
    {
        if (found.Type != InodeType.Directory) throw OperationException.Conflict($"{Path} is a file", "choose another with --directory");

        var stored = tree.Paths.TextOf(found.Inode.Number);
        var page = await DirectoryPage.ReadAsync(new FileVisit(tree, Caller.Root, call.Aborted), found.Inode, 0, 1, Path);
        var isUsed = isShared || page.Entries.Count > 0;
        var wasPerUser = share.PerUser && !isShared && found.Uid == 0 && (found.Mode & WritableByOthers) == 0;
        if (stored == Path && (!isUsed || wasPerUser || asked.Share.Directory.Length > 0)) return isUsed;

        throw OperationException.Conflict(
            $"the directory {stored} exists", $"to share it and replace its permissions, name it: --directory '{stored[1..]}'");
    }
}

/// <summary>A share, and who may use it.</summary>
internal sealed record NewShare
{
    /// <summary>Without a directory, it gets a new one of its name.</summary>
    public required ShareOptions Share { get; init; }

    public IReadOnlyList<string> Write { get; init; } = [];

    public IReadOnlyList<string> Read { get; init; } = [];

    /// <inheritdoc cref="PermissionChange.WithoutUndo"/>
    public bool WithoutUndo { get; init; }
}

internal sealed record ShareMade(ShareOptions Result, PermissionJobReport Permissions, IReadOnlyList<string> Warnings);
