using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;

namespace Gateway.Administration.Operations.Grants;

/// <summary>Works out the <see cref="AccessPreview"/> of a job. For one request.</summary>
/// <param name="users">All that have an account here.</param>
internal sealed class AccessForecast(FileTree tree, PermissionJob job, Trustees trustees, IReadOnlyList<Caller> users)
{
    /// <param name="goesOn">False ends the search for own ACLs.</param>
    public AccessPreview Run(Func<bool> goesOn, CancellationToken cancellation)
    {
        var surveyed = tree.Grants.Survey(job, users);
        var run = new PermissionRun(tree, surveyed);
        if (run.Preview() is not var (before, after)) return new AccessPreview();

        var lists = new ListComparison(users);
        var liftsLimit = before.Limit != ShareLimit.None && after.Limit == ShareLimit.None;
        var preview = new AccessPreview
        {
            Shifts = [.. ListShifts(lists, before, after)],
            Warnings = [.. ListIneffective(), .. liftsLimit ? [$"what is in {job.Path} can then give more than its ACL"] : (string[])[]],
        };
        if (!job.IsRecursive || !(job.Replaces || job.Source is not null)) return preview;

        var own = new PermissionSurvey(tree, surveyed, goesOn, cancellation).FindOwnLists(job.Replaces ? null : OpensAgain);
        var isComplete = own.IsComplete && !run.HasMissedPreview;
        return preview with { OwnLists = [.. own.First.Select(one => one.Path)], OwnListCount = own.Count, IsComplete = isComplete };

        // Those whom the job names are meant to gain.
        bool OpensAgain(ulong number) => run.Preview(number) is var (now, then)
            && lists.Compare(now, then, tree.Sids).Any(one => one.To > one.From && !job.Grants.Any(grant => grant.Trustee == one.Trustee));
    }

    private IEnumerable<AccessShift> ListShifts(ListComparison lists, InodePermissions before, InodePermissions after)
    {
        var shifts = job.Source is not null ? lists.Compare(before, after, tree.Sids)
            : lists.Compare(before.ToList(tree.Sids), after.ToList(tree.Sids));
        foreach (var (trustee, from, to) in shifts)
        {
            var isNamed = job.Grants.Any(grant =>
                grant.Trustee == trustee && (to < from || grant.Level is not null || job.Source is not null));
            yield return new AccessShift(trustees.NameOf(trustee), from, to, isNamed);
        }
    }

    // The list of a share would keep from them what they are given here.
    private IEnumerable<string> ListIneffective()
    {
        if (job.Limit != ShareLimit.None || tree.Security.FindLimit(job.Top) is not { } limit || limit == job.Top.Number
            || tree.Security.Find(limit) is not { Limit: ShareLimit.ByList } top)
        {
            yield break;
        }

        var list = top.ToList(tree.Sids);
        foreach (var (trustee, level) in job.Grants.Where(grant => grant.Trustee.Kind != TrusteeKind.Everyone))
        {
            var meant = users.Where(user => trustee.Kind == TrusteeKind.User ? user.Uid == trustee.Id : user.IsMember(trustee.Id));
            if (!meant.Any(user => list.LevelOf(user) < level)) continue;

            var who = (trustee.Kind == TrusteeKind.User ? "" : "members of ") + trustees.NameOf(trustee);
            yield return $"the ACL of {tree.Paths.TextOf(limit)} gives {who} less, and nobody gets more below it";
        }
    }
}
