using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;
using Gateway.Settings;
using Gateway.Smb.Trees;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Serving;

/// <summary>
/// Gives each user their directory in the shares that have one for each, and keeps its quota that of the share. A logon over SMB creates
/// it too, but NFS and the console have no such moment. Users of a domain get theirs at first use.
/// </summary>
internal sealed class PersonalFolderUpkeep : IAsyncDisposable
{
    /// <summary>Also makes the directories of those who have been given access since.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    private readonly FileServer _server;
    private readonly UserDirectory _users;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;
    private Dictionary<(string Volume, string Directory), long> _quotas = [];
    private HashSet<(string Share, string User)> _failed = [];

    public PersonalFolderUpkeep(FileServer server, UserDirectory users, BackgroundLoops loops, ILogger logger)
    {
        (_server, _users, _logger) = (server, users, logger);
        _loop = new BackgroundLoop("create the personal folders of users", loops, logger);
        server.SharesChanged += _loop.Wake;
        users.Changed += _loop.Wake;
        _loop.Start(Period, RunRoundAsync);
    }

    public ValueTask DisposeAsync()
    {
        _server.SharesChanged -= _loop.Wake;
        _users.Changed -= _loop.Wake;
        return _loop.DisposeAsync();
    }

    private async Task RunRoundAsync(CancellationToken stop)
    {
        var (quotas, failed) = (new Dictionary<(string, string), long>(), new HashSet<(string, string)>());
        foreach (var share in _server.Options.Smb.Shares.Where(share => share.PerUser).DistinctBy(share => (share.Volume, share.Directory)))
        {
            var former = _quotas.GetValueOrDefault((share.Volume, share.Directory), share.UserQuota);
            var isComplete = _server.Find(share.Volume) is not { } tree || await EnsureAsync(share, tree, former, failed, stop);
            quotas[(share.Volume, share.Directory)] = isComplete ? share.UserQuota : former;
        }

        (_quotas, _failed) = (quotas, failed);
    }

    private async Task<bool> EnsureAsync(
        ShareOptions share, FileTree tree, long formerQuota, HashSet<(string, string)> failed, CancellationToken stop)
    {
        var root = await RootWalk.FindAsync(tree, PathNames.Split(share.Directory), stop);
        if (root.Status != FileStatus.Ok || root.Tree.IsHistorical) return false;

        foreach (var user in _users.Known.Newest.Users.Values.Where(user => !user.Disabled))
        {
            if (!await Share.IsReadableAsync(root, user.ToCaller(), stop)) continue;

            var folder = new PersonalFolder(user.Name, user.Uid, user.Gid, share.UserQuota) { FormerQuotaBytes = formerQuota };
            var status = (await folder.EnsureAsync(root, stop)).Status;
            if (status == FileStatus.Unavailable) return false;
            if (status == FileStatus.Ok || !failed.Add((share.Name, user.Name)) || _failed.Contains((share.Name, user.Name))) continue;

            var problem = status == FileStatus.AccessDenied ? "another user owns it; see nasgate permission set --owner" : $"{status}";
            Log.NoPersonalFolder(_logger, user.Name, share.Name, problem);
        }

        return _users.Domain.Newest?.Ids is not { } ids
            || await PersonalFolder.LimitAllAsync(root, ids.Contains, formerQuota, share.UserQuota);
    }
}
