using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Smb.Trees;

namespace Gateway.Administration.Api.Files;

/// <summary>Creates the private folders of a user of the domain who comes to the console before any share.</summary>
internal static class FirstVisit
{
    /// <summary>A folder that cannot be made is missing in the user's list, as it is for own users.</summary>
    public static async Task MakeFoldersAsync(ApiCall call, string volume, FileTree tree)
    {
        if (call.Identity.FindDomainUser() is not { } user || SharedFolders.OwnName(call) is not { } name) return;

        user = call.Gateway.Users.Domain.Newest!.ApplyTo(user);
        foreach (var share in SharedFolders.SharesOf(call, volume).Where(share => share.PerUser))
        {
            var root = await RootWalk.FindAsync(tree, PathNames.Split(share.Directory), call.Aborted);
            if (root.Status == FileStatus.Ok && await Share.IsReadableAsync(root, user.ToCaller(), call.Aborted))
                await new PersonalFolder(name, user.Uid, user.Gid, share.UserQuota).EnsureAsync(root, call.Aborted);
        }
    }
}
