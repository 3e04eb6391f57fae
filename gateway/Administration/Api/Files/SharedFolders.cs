using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users.Domains;
using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Administration.Api.Files;

/// <summary>The part of a volume that the SMB shares lead to. A user without a role reaches nothing else (ADR 45).</summary>
internal sealed record SharedFolders(IReadOnlyList<SharedFolder> All)
{
    /// <summary>Those in which files may be changed.</summary>
    public SharedFolders Writable => this with { All = [.. All.Where(folder => !folder.ReadOnly)] };

    /// <summary>The private folders of a user of the domain. An earlier account of that name may own them.</summary>
    private SharedFolders? MustBeOwned { get; init; }

    public static SharedFolders Of(ApiCall call, string volume) => new([.. SharesOf(call, volume).Select(share => FolderOf(share, call))])
    {
        MustBeOwned = call.Identity.Ids is null
            ? null
            : new([.. SharesOf(call, volume).Where(share => share.PerUser).Select(share => FolderOf(share, call))]),
    };

    /// <summary>Hidden shares do not count, nor those that hide unreadable files: the API would show these names.</summary>
    public static IEnumerable<ShareOptions> SharesOf(ApiCall call, string volume)
    {
        var shares = call.Gateway.Server.IsStopped(volume) ? [] : SmbPresence.OfferedIn(call.Gateway.Options.Smb, volume);
        return shares.Where(share => !share.AccessBased && !share.Name.EndsWith('$') && ReachOf(share, call).Most > AccessLevel.None);
    }

    /// <summary>The name of the caller's private folders; null if the caller gets none.</summary>
    public static string? OwnName(ApiCall call) => call.Gateway.Users.Lookup.FolderOf(call.Identity.Name);

    /// <summary>As over SMB, the directories above the innermost share need not admit the user. AccessDenied outside all shares.</summary>
    public async ValueTask<WalkResult> WalkAsync(
        FileTree tree, ReadOnlyMemory<byte>[] names, SecurityToken? token, CancellationToken cancellation)
    {
        var depth = DepthOf(names);
        if (depth < 0) return new WalkResult(FileStatus.AccessDenied, default, default, [], 0);

        var top = await tree.Paths.WalkAsync(tree.Root, names[..depth], NameMatch.Exact, null, cancellation);
        if (top.Status == FileStatus.NoEntry && depth < names.Length) return top with { Status = FileStatus.PathNotFound };
        if (top.Status != FileStatus.Ok) return top;
        if (top.Attributes.Type != InodeType.Directory) return top with { Status = FileStatus.NotDirectory };
        if (token is not null && MustBeOwned?.DepthOf(names) == depth && top.Attributes.Uid != token.Caller.Uid)
            return top with { Status = FileStatus.AccessDenied };
        if (depth == names.Length) return top;

        var below = await tree.Paths.WalkAsync(top.Attributes.Inode, names[depth..], NameMatch.Exact, token, cancellation);
        return below with { Names = [.. top.Names, .. below.Names], Walked = depth + below.Walked };
    }

    /// <summary>How many of the names lead to the innermost share that has the path; -1 if none has it.</summary>
    public int DepthOf(ReadOnlyMemory<byte>[] names) => All.Select(folder => PathNames.Split(folder.Path))
        .Where(top => top.Length <= names.Length && top.Zip(names).All(pair => pair.Second.Span.SequenceEqual(pair.First)))
        .Select(top => top.Length).DefaultIfEmpty(-1).Max();

    private static SharedFolder FolderOf(ShareOptions share, ApiCall call)
    {
        var reach = ReachOf(share, call);
        var names = PathNames.Of(share.Directory).Concat(reach.Folder is { } own ? [own] : []);
        var name = share.PerUser && share.IsNamed(Share.HomesName) ? AccountLookup.WithoutDomain(call.Identity.Name) : share.Name;
        return new SharedFolder(name, "/" + string.Join('/', names), reach.Most < AccessLevel.Write);
    }

    private static ShareReach ReachOf(ShareOptions share, ApiCall call) => share.ToRules().Reach(isGuest: false, OwnName(call));
}

/// <param name="Name">The name of the share.</param>
/// <param name="ReadOnly">The share allows no changes.</param>
internal sealed record SharedFolder(string Name, string Path, bool ReadOnly);
