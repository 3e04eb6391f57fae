using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Opens;
using Gateway.Smb.Apple;
using Gateway.Smb.Names;

namespace Gateway.Smb.Commands;

/// <summary>Checks whether a CREATE names a file that is already open.</summary>
internal static class CreateNames
{
    /// <summary>True when the path is the file's own, or leads to the file by symbolic links or in another form.</summary>
    public static async ValueTask<bool> LeadToAsync(CreateCall call, Open file)
    {
        if (await file.Names.PathAsync() is { } names
            && SmbPath.ToWire(names).Equals(SmbPath.ToWire(call.Path.Names), StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        return (call.Request.Tree.Share.FollowsLinks || call.Request.Session.IsApple) && await ReachAsync(call, file);
    }

    /// <summary>True if the path leads to the file, and the user may traverse every directory on it.</summary>
    public static async ValueTask<bool> ReachAsync(CreateCall call, Open file)
    {
        var tree = call.Request.Tree;
        var paths = file.Tree.Paths;
        var rules = LinkRules.OfOpens(tree.Token, AppleNames.MatchOf(call.Request.Session));
        var walk = tree.Share.FollowsLinks
            ? (await LinkWalk.RunAsync(paths, tree.Root, call.Path.Names, last: true, rules, default)).Walk
            : await paths.WalkAsync(tree.Root, call.Path.Names, rules.Match, tree.Token);
        return walk.Status == FileStatus.Ok && walk.Attributes.Inode == file.File;
    }
}
