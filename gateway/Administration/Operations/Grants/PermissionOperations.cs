using System.Text;
using Gateway.Administration.Operations.History;
using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Grants;

/// <summary>Changes the permissions of files in volumes that this gateway serves.</summary>
internal sealed class PermissionOperations(GatewayParts gateway)
{
    /// <summary>An older gateway leaves the job of an interrupted change, and a newer one would finish it at any later time.</summary>
    private static readonly FormatNeed Need = new("changing the permissions of a tree", 5);

    /// <summary>A job that takes longer is reported as running.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>A search that takes longer reports what it has found so far.</summary>
    private static readonly TimeSpan SurveyMax = TimeSpan.FromSeconds(10);

    private IEnumerable<Caller> Users => gateway.Users.Known.Newest.Users.Values.Select(user => user.ToCaller());

    public async Task<PermissionJobList> ListAsync(string volume, CancellationToken cancellation)
    {
        var ((tree, _), trustees) = (await OwnedFiles.RequireAsync(gateway, volume, cancellation), Trustees.Recall(gateway));
        return new([.. tree.Grants.List().Select(progress => PermissionJobReport.Of(progress, trustees))]);
    }

    public async Task<PermissionJobReport> ChangeAsync(string volume, string path, PermissionChange change, CancellationToken cancellation)
    {
        var (tree, job) = await PlanAsync(volume, path, change, cancellation);
        return await RunAsync(tree, job, marksUndo: true, cancellation);
    }

    /// <summary>Fails as <see cref="ChangeAsync"/> would, and changes nothing.</summary>
    public async Task<AccessPreview> PreviewAsync(string volume, string path, PermissionChange change, CancellationToken cancellation)
    {
        var (tree, job) = await PlanAsync(volume, path, change, cancellation);
        return await PreviewAsync(volume, tree, job, cancellation);
    }

    public async Task<AccessPreview> PreviewAsync(string volume, FileTree tree, PermissionJob job, CancellationToken cancellation)
    {
        var (forecast, goesOn) = (new AccessForecast(tree, job, Trustees.Recall(gateway), [.. Users]), BeginSurvey());
        var preview = await Task.Run(() => forecast.Run(goesOn, cancellation), cancellation);
        return job.Replaces ? preview with { Shares = [.. SharesAt(volume, job.Path).Select(share => share.Name)] } : preview;
    }

    /// <summary>Who gets more from the permissions that a restore brings back, and who gets less.</summary>
    public (List<string> Gainers, List<string> Losers) NameAffected(RestoreChanges changes)
    {
        if (changes is not { Permissions: > 0, Sids: { } sids }) return ([], []);

        var lists = new ListComparison(Users);
        var byGain = changes.Reversions.SelectMany(one => lists.Compare(one.Before, one.After, sids))
            .ToLookup(shift => shift.To > shift.From, shift => shift.Trustee);
        return (Name(byGain[true]), Name(byGain[false]));

        List<string> Name(IEnumerable<Trustee> trustees) =>
            [.. trustees.Distinct().Select(Trustees.Recall(gateway).NameOf).Order(StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>The result says for how long a search of a tree may go on.</summary>
    public Func<bool> BeginSurvey()
    {
        var began = gateway.Time.GetTimestamp();
        return () => gateway.Time.GetElapsedTime(began) < SurveyMax;
    }

    /// <summary>The job of a change, which has not begun.</summary>
    public async Task<(FileTree Tree, PermissionJob Job)> PlanAsync(
        string volume, string path, PermissionChange change, CancellationToken cancellation)
    {
        var trustees = await Trustees.ReadAsync(gateway, change.ListNames(), cancellation);
        var (grants, owner) = (change.ToGrants(trustees), change.Owner is null ? (uint?)null : trustees.FindUid(change.Owner));
        if (change.Inherit == (grants.Count > 0 || owner is not null))
        {
            throw OperationException.Invalid(change.Inherit
                ? "what follows its parent has the ACL of that: name nobody, and no owner"
                : "nothing to change: name a user or group, or an owner");
        }

        var (tree, job) = await PlanAsync(volume, path, change.Recursive || change.Inherit, cancellation);
        if (change.Inherit && (job.Top == tree.Root || SharesAt(volume, job.Path).Any()))
            throw OperationException.Conflict($"{job.Path} is the directory of a share, which has its own ACL", "remove the share first");
        if (job.IsRecursive && !change.WithoutUndo) RequireUndo(tree, volume);

        job = job with { Grants = grants, Owner = owner, Replaces = change.Replace, Inherits = change.Inherit };
        return (tree, job with { TakesTop = owner is null && grants.Count > 0 && ShouldTakeTop(volume, tree, job) });
    }

    /// <param name="second">Null for the name of a snapshot.</param>
    public async Task<PermissionJobReport> RestoreAsync(
        string volume, string path, PermissionRestore restore, long? second, CancellationToken cancellation)
    {
        var (tree, job) = await PlanAsync(volume, path, restore, second, cancellation);
        return await RunAsync(tree, job, marksUndo: true, cancellation);
    }

    /// <summary>The job of a restore, which has not begun.</summary>
    public async Task<(FileTree Tree, PermissionJob Job)> PlanAsync(
        string volume, string path, PermissionRestore restore, long? second, CancellationToken cancellation)
    {
        var (tree, job) = await PlanAsync(volume, path, restore.Recursive, cancellation);
        if (!tree.History!.IsKept) throw HistoryErrors.Disabled(volume);

        var past = second is { } known ? tree.History.At(known) : tree.History.Find(Encoding.UTF8.GetBytes(restore.At));
        if (past?.Origin?.Time is not PointInTime time)
            throw new OperationException(ErrorCode.NotFound, $"'{restore.At}' is neither a snapshot nor a time within the history");

        if (restore.Only is []) throw OperationException.Invalid("the list of those whose entries are to be restored is empty");

        var named = new PermissionChange { Remove = restore.Only ?? [] };
        var only = named.ToGrants(await Trustees.ReadAsync(gateway, named.ListNames(), cancellation));
        return (tree, job with { Source = time.Moment, Grants = only });
    }

    /// <summary>A job that changes nothing yet. It leaves out the directories of the shares below the path.</summary>
    public async Task<(FileTree Tree, PermissionJob Job)> PlanAsync(
        string volume, string path, bool isRecursive, CancellationToken cancellation)
    {
        if (path.Length == 0) throw OperationException.Invalid("the path is missing; the root directory is /");

        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var found = await tree.Paths.WalkAsync(tree.Root, VolumePath.Split(path), NameMatch.Exact, null, cancellation);
        FileErrors.Require(found.Status, path);
        if (FileTree.Of(found.Attributes) is not null) throw OperationException.Invalid($"{path} is in the history, which is read-only");

        var job = new PermissionJob(found.Attributes.Inode, "/" + string.Join('/', PathNames.Of(path)));
        if (!isRecursive || found.Attributes.Type != InodeType.Directory) return (tree, job);

        await gateway.Formats.RequireAsync(Need, cancellation);
        return (tree, job with { IsRecursive = true, Excluded = await FindSharedAsync(volume, tree, job, cancellation) });
    }

    /// <exception cref="OperationException">Another job runs, or this one has failed without a change.</exception>
    public async Task<PermissionJobReport> RunAsync(FileTree tree, PermissionJob job, bool marksUndo, CancellationToken cancellation)
    {
        var users = Users.Concat(await FindDomainOwnersAsync(tree, job, cancellation));
        if (await tree.Grants.BeginAsync(job, marksUndo, users, cancellation) is not var (run, ended))
            throw OperationException.Conflict("another change of permissions is running", "try again when it has ended");

        await (job.IsRecursive ? await Task.WhenAny(ended, Task.Delay(Patience, gateway.Time, cancellation)) : ended);
        var report = PermissionJobReport.Of(run.Progress, Trustees.Recall(gateway));
        return report is { State: PermissionJobState.Failed, Changed: 0 }
            ? throw new OperationException(FileErrors.CodeOf(run.Progress.Outcome!.Value), report.Problem!)
            : report;
    }

    public static void RequireUndo(FileTree tree, string volume)
    {
        if (!tree.History!.IsKept)
            throw OperationException.Conflict($"volume {volume} keeps no history, so this cannot be undone", "confirm it with --yes");
    }

    private IEnumerable<ShareOptions> SharesAt(string volume, string path) =>
        gateway.Options.Smb.Shares
            .Where(share => share.Volume == volume && PathNames.Of(share.Directory).SequenceEqual(PathNames.Of(path)));

    // The owner of a directory can change its list, also after leaving its groups. But a private folder must belong to its user.
    private bool ShouldTakeTop(string volume, FileTree tree, PermissionJob job) =>
        tree.View.TryDescribe(job.Top, out var top) && top.Type == InodeType.Directory
        && !SharesAt(volume, job.Path[..job.Path.LastIndexOf('/')]).Any(share => share.PerUser)
        && (job.Replaces || (tree.Security.FindLimit(job.Top) is { } limit && tree.Security.Find(limit)?.Limit == ShareLimit.ByList));

    // Whoever loses the right to write loses their files too. A domain has too many users to ask about all, so only owners count.
    private async Task<List<Caller>> FindDomainOwnersAsync(FileTree tree, PermissionJob job, CancellationToken cancellation)
    {
        var (domain, callers) = (gateway.Users.Lookup, new List<Caller>());
        if (domain.Member is null) return callers;

        var owners = await Task.Run(
            () => new PermissionRun(tree, job).ListOwnersAtRisk(cancellation).Where(domain.Contains).Distinct()
                .Take(UserList.UsersMax + 1).ToList(),
            cancellation);
        if (owners.Count > UserList.UsersMax) throw OperationException.LimitExceeded(UserList.UsersMax, "owners in one change");

        foreach (var uid in owners)
        {
            if (await domain.FindUserAsync(uid, cancellation) is { } user) callers.Add(user.ToCaller());
        }

        return callers;
    }

    private async Task<List<ulong>> FindSharedAsync(string volume, FileTree tree, PermissionJob job, CancellationToken cancellation)
    {
        var excluded = new List<ulong>();
        foreach (var share in gateway.Options.Smb.Shares.Where(share => share.Volume == volume))
        {
            var root = await RootWalk.FindAsync(tree, PathNames.Split(share.Directory), cancellation);
            if (root.Status == FileStatus.Unavailable) FileErrors.Require(root.Status, job.Path);
            if (root.Status != FileStatus.Ok || root.Tree != tree) continue;

            if (root.Inode != job.Top) excluded.Add(root.Inode.Number);
            else if (share.PerUser)
                throw OperationException.Conflict($"{job.Path} has a private folder for each user", "change each alone");
        }

        return excluded;
    }
}
