using Gateway.Administration.Operations.Grants;
using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Makes a directory, its permissions and its share in one request. The directory is closed until it has its list.</summary>
internal sealed class ShareSetup
{
    private readonly GatewayParts _gateway;
    private readonly ShareOperations _shares;
    private readonly PermissionOperations _permissions;
    private readonly NewShare _asked;
    private readonly ShareOptions _share;
    private readonly CancellationToken _cancellation;

    public ShareSetup(GatewayParts gateway, string volume, NewShare asked, CancellationToken cancellation)
    {
        var name = ComposedLetters.Compose(asked.Share.Name);
        var directory = asked.Share.Directory.Length == 0 ? name.TrimEnd('$') : string.Join('/', PathNames.Of(asked.Share.Directory));
        if (directory.Length == 0 && name.Length > 0)
        {
            throw new OperationException(
                ErrorCode.Invalid, "users are named for a directory, not for the whole volume", "see nasgate permission set");
        }

        (_gateway, _shares, _permissions, _asked, _cancellation) = (gateway, new(gateway), new(gateway), asked, cancellation);
        _share = asked.Share with { Name = name, Volume = volume, Directory = directory };
    }

    private string Path => "/" + _share.Directory;

    /// <summary>Fails as <see cref="RunAsync"/> would, and changes nothing. A new directory takes nothing from anybody.</summary>
    public async Task<AccessPreview> PreviewAsync()
    {
        var (grants, tree, found) = await CheckAsync();
        if (found.Status != FileStatus.Ok) return new AccessPreview();

        var job = await PlanAsync(tree, grants, await RequireUsableAsync(tree, found.Attributes));
        var preview = await _permissions.PreviewAsync(_share.Volume, tree, job, _cancellation);
        var inner = await new InnerShares(_gateway, _share.Volume, tree).WarnAsync(job, _cancellation);
        return preview with { Warnings = [.. preview.Warnings, .. inner] };
    }

    /// <param name="origin">For the audit trail.</param>
    public async Task<ShareMade> RunAsync(Origin origin)
    {
        var (grants, tree, found) = await CheckAsync();
        var hasContent = found.Status == FileStatus.Ok && await RequireUsableAsync(tree, found.Attributes);
        var inode = found.Status == FileStatus.Ok ? found.Attributes.Inode : await MakeDirectoryAsync(tree, found.Directory.Inode, origin);
        var job = await PlanAsync(tree, grants, hasContent);
        var done = await _permissions.RunAsync(tree, job with { IsRecursive = false }, hasContent, _cancellation);
        if (job.IsRecursive)
        {
            var first = tree.Grants.List().First(one => one.Job.Id == done.Id).Job;
            job = job with { Undo = first.Undo, Demoted = first.Demoted };
            done = await _permissions.RunAsync(tree, job, marksUndo: false, _cancellation);
        }

        var change = await _shares.AddAsync(_share, _cancellation);
        await _shares.WaitUntilServedAsync(_share.Name, _cancellation);

        // Only the share keeps users from putting a directory of their own in its place.
        if (job.Top == inode && (await RootWalk.FindAsync(tree, PathNames.Split(Path), _cancellation)).Inode == inode)
            return new ShareMade(change.Result, done, [.. Doubts(), .. change.Warnings]);

        await _shares.RemoveAsync(_share.Name, _cancellation);
        throw OperationException.Conflict($"{Path} was moved meanwhile, so it was not shared", "try again");
    }

    private async Task<(List<Grant> Grants, FileTree Tree, WalkResult Found)> CheckAsync()
    {
        var (grants, (tree, _)) = (await ReadGrantsAsync(), await OwnedFiles.RequireAsync(_gateway, _share.Volume, _cancellation));
        await _shares.PreviewNewAsync(_share, _cancellation);
        var found = await tree.Paths.WalkAsync(tree.Root, VolumePath.Split(Path), NameMatch.IgnoreCase, null, _cancellation);
        if (found.Status != FileStatus.NoEntry)
            FileErrors.Require(found.Status, found.Status == FileStatus.PathNotFound ? Path[..Path.LastIndexOf('/')] : Path);
        return (grants, tree, found);
    }

    private async Task<PermissionJob> PlanAsync(FileTree tree, List<Grant> grants, bool hasContent)
    {
        var (_, job) = await _permissions.PlanAsync(_share.Volume, Path, hasContent && !_share.PerUser, _cancellation);
        if (job.IsRecursive && !_asked.WithoutUndo) PermissionOperations.RequireUndo(tree, _share.Volume);

        // Whoever owns the directory could change its list.
        return job with { Grants = grants, Replaces = true, TakesTop = true, Limit = ShareListOperations.LimitOf(_share) };
    }

    private IEnumerable<string> Doubts()
    {
        if (_asked is { Write: [], Read: [] } && !_share.PerUser)
            yield return "only guests have access, so no user can open what they save";
        if (_gateway.Users.Known.Newest.Users.ContainsKey(_share.Name))
            yield return $"a user has this name too, and finds a home folder as the share {Share.HomesName} instead";
    }

    private async Task<List<Grant>> ReadGrantsAsync()
    {
        var people = new PermissionChange { Write = _asked.Write, Read = _asked.Read };
        var grants = people.ToGrants(await Trustees.ReadAsync(_gateway, people.ListNames(), _cancellation));
        if (grants.Exists(grant => grant.Trustee == Trustee.Guests)) throw OperationException.Invalid("guests are admitted by --guests");
        if (_share.GuestAccess() != AccessLevel.None) grants.Add(new Grant(Trustee.Guests, _share.GuestAccess()));
        if (!_share.PerUser) return grants.Count > 0 ? grants : throw OperationException.Invalid("name who may write or read, or everyone");
        if (_asked.Read.Count > 0)
            throw OperationException.Invalid("a share with a folder for each user has no readers: name those who may write");

        // They write in their own folders. Above those, nobody must create one in another's name.
        return grants.Count == 0
            ? [new Grant(Trustee.Everyone, AccessLevel.Read)]
            : grants.ConvertAll(one => one with { Level = AccessLevel.Read });
    }

    private async Task<InodeId> MakeDirectoryAsync(FileTree tree, InodeId parent, Origin origin)
    {
        var draft = new NewInode
        {
            Directory = parent,
            Name = VolumePath.Split(Path)[^1],
            Type = InodeType.Directory,
            Mode = Permissions.OfOwner,
            Match = NameMatch.IgnoreCase,
        };
        var made = await tree.Inodes.MakeAsync(draft, Caller.Root with { Origin = origin }, _cancellation);
        FileErrors.Require(made.Status, Path);
        return made.Inode.After!.Value.Inode;
    }

    // Returns true unless the directory is empty and unused.
    private async Task<bool> RequireUsableAsync(FileTree tree, InodeAttributes found)
    {
        if (found.Type != InodeType.Directory) throw OperationException.Conflict($"{Path} is a file", "choose another with --directory");

        var isShared = (await _shares.ListAsync(_cancellation))
            .Any(one => one.Volume == _share.Volume && one.Directory == _share.Directory);
        var (stored, isUsed) = (tree.Paths.TextOf(found.Inode.Number), isShared || tree.Paths.HasEntries(found.Inode));
        var wasPerUser = _share.PerUser && !isShared && found.Uid == 0 && (found.Mode & PosixInheritance.SharedWrite) == 0;
        if (stored == Path && (!isUsed || wasPerUser || _asked.Share.Directory.Length > 0)) return isUsed;

        // The folder of a removed share still has its list, and a replacement would open the private folders in it.
        var option = $"--directory {ShellWord.Quote(stored[1..])}";
        var keeping = $"to share it with the ACL that it has, run: {FormatPlainAdd(option)}; ";
        var hasList = !_share.PerUser && tree.Security.Find(found.Inode.Number)?.Limit == ShareLimit.ByList;
        throw OperationException.Conflict(
            $"the directory {stored} exists", $"{(hasList ? keeping : "")}to share it and replace its permissions, name it: {option}");
    }

    // Without people and --guests, the command leaves the permissions alone.
    private string FormatPlainAdd(string directoryOption)
    {
        List<string> words = ["nasgate share add", ShellWord.Quote(_share.Name), directoryOption];
        if (_share.Volume != GatewayOptions.FirstVolume) words.Add($"--volume {_share.Volume}");
        if (ShareSettings.OptionsOf(_share) is { Length: > 0 } options) words.Add($"--options {ShellWord.Quote(options)}");
        if (_share.Comment.Length > 0) words.Add($"--comment {ShellWord.Quote(_share.Comment)}");
        return string.Join(' ', words);
    }
}

/// <summary>A share, and who may use it.</summary>
internal sealed record NewShare
{
    /// <summary>Without a directory, it gets a new one of its name. The permissions of an existing one are replaced.</summary>
    public required ShareOptions Share { get; init; }

    /// <summary>Users and groups who may read and write. With perUser, those who get a folder; empty for all.</summary>
    public IReadOnlyList<string> Write { get; init; } = [];

    /// <summary>Users and groups who may only read.</summary>
    public IReadOnlyList<string> Read { get; init; } = [];

    /// <summary>Confirms that for an existing directory in a volume without history.</summary>
    public bool WithoutUndo { get; init; }
}

/// <param name="Result">The share.</param>
/// <param name="Permissions">The change of the directory's permissions, which may still run.</param>
/// <param name="Warnings">Reasons why it may not work as intended.</param>
internal sealed record ShareMade(ShareOptions Result, PermissionJobReport Permissions, IReadOnlyList<string> Warnings);
