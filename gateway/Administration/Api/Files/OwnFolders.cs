using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Smb.Trees;

namespace Gateway.Administration.Api.Files;

/// <summary>What a user needs to browse a volume. A mount shows the same.</summary>
/// <param name="Folders">The shares whose directory you may list.</param>
/// <param name="HistorySince">The earliest time that can be read. Null if history is off.</param>
/// <param name="Snapshots">The snapshots, oldest first.</param>
internal sealed record OwnFolders(
    string Volume, IReadOnlyList<SharedFolder> Folders, DateTimeOffset? HistorySince, IReadOnlyList<NamedTime> Snapshots)
{
    /// <summary>Of the volumes that are served here, and in which the caller may list the directory of a share.</summary>
    public static async Task<List<OwnFolders>> ListAsync(ApiCall call)
    {
        var all = new List<OwnFolders>();
        foreach (var (volume, tree) in call.Gateway.Trees)
        {
            await MakeFoldersAsync(call, volume, tree);
            var shared = SharedFolders.Of(call, volume);
            var folders = await KeepReadableAsync(new FileVisit(tree, FileVisit.CallerOf(call), call.Aborted) { Within = shared }, shared);
            var since = call.Gateway.Volumes.Find(volume)?.Status.History?.Since;
            if (folders.Count > 0) all.Add(new OwnFolders(volume, folders, since, SnapshotsOf(tree)));
        }

        return all;
    }

    private static List<NamedTime> SnapshotsOf(FileTree tree) =>
        tree.History!.Snapshots.List().ConvertAll(one => new NamedTime(one.Name, DateTimeOffset.FromUnixTimeSeconds(one.Second)));

    private static async Task<List<SharedFolder>> KeepReadableAsync(FileVisit visit, SharedFolders shared)
    {
        var readable = new List<SharedFolder>();
        foreach (var folder in shared.All)
        {
            var found = await visit.WalkAsync(folder.Path);
            if (found.Status == FileStatus.Unavailable) ApiException.Require(found.Status, "/");
            if (found.Status != FileStatus.Ok) continue;

            var access = await visit.Tree.Security.AccessAsync(found.Attributes.Inode, AccessRights.Read, visit.Caller, visit.Aborted);
            if (access.Granted != AccessRights.None) readable.Add(folder);
        }

        return readable;
    }

    /// <summary>Creates the private folders of a user of the domain. One that cannot be made is missing in the list.</summary>
    private static async Task MakeFoldersAsync(ApiCall call, string volume, FileTree tree)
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

/// <param name="Name">The name of the snapshot.</param>
/// <param name="Made">When it was taken.</param>
internal sealed record NamedTime(string Name, DateTimeOffset Made);
