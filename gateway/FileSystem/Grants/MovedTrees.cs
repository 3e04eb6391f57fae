using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Grants;

/// <summary>Passes the list of a moved directory on to what follows it (ADR 56). For one caller at a time.</summary>
/// <remarks>It may run beside the job of an administrator: each inode gets what its directory has at that moment.</remarks>
internal sealed class MovedTrees(TreeServices tree)
{
    /// <summary>Visits each waiting directory once. One that fails is left for the next call.</summary>
    public async Task FollowAsync(CancellationToken cancellation)
    {
        for (ulong last = 0; FindNext(last) is var (directory, stamp); last = directory)
        {
            var job = new PermissionJob(tree.Paths.IdOf(directory), "") { IsRecursive = true, Inherits = true, IsOfMove = true };
            if (await new PermissionRun(tree, job).RunAsync(cancellation) is not (FileStatus.Ok or FileStatus.Stale)
                || await tree.Store.ExecuteAsync(new EndMutation(directory, stamp), cancellation) != StoreOutcome.Ok)
            {
                return;
            }
        }
    }

    private (ulong Directory, long Stamp)? FindNext(ulong after)
    {
        using var rows = tree.Store.OpenSnapshot();
        return MovedRows.FindNext(rows, after);
    }

    private sealed class EndMutation(ulong directory, long stamp) : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context) => MovedRows.Delete(context, directory, stamp);
    }
}
