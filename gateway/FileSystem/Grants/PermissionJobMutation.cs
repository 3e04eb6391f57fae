using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Grants;

/// <summary>Writes the row of a change of permissions that begins, or deletes that of one that has ended.</summary>
/// <param name="job">Null at the end.</param>
internal sealed class PermissionJobMutation(PermissionJob? job) : Mutation
{
    public override bool FreesSpace => job is null;

    public override void Execute(MutationContext context)
    {
        if (job is null) context.Delete(RowKeys.PermissionJob);
        else context.Put(RowKeys.PermissionJob, job.ToRow());
    }
}
