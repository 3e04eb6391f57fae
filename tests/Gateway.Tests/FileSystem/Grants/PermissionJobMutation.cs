using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.Grants;

/// <summary>Begins a change of permissions, or ends it with null, as a version without records of jobs does.</summary>
internal sealed class PermissionJobMutation(PermissionJob? job) : Mutation
{
    public override void Execute(MutationContext context)
    {
        if (job is null) context.Delete(RowKeys.PermissionJob);
        else context.Put(RowKeys.PermissionJob, job.ToRow());
    }
}
