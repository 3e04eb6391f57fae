using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>Writes the row of a restore that begins, or deletes that of one that has ended.</summary>
/// <param name="job">Null at the end.</param>
internal sealed class RestoreJobMutation(RestoreJob? job) : Mutation
{
    /// <summary>The job as it was written. Null if the target path of a copy exists by now.</summary>
    public RestoreJob? Begun { get; private set; }

    public override bool FreesSpace => job is null;

    public override void Execute(MutationContext context)
    {
        if (job is null)
        {
            context.Delete(RowKeys.RestoreJob);
            if (context.TryGet(RowKeys.RestoreKeeps, out _)) context.Delete(RowKeys.RestoreKeeps);
            if (context.TryGet(RowKeys.RestoreBackup, out _)) context.Delete(RowKeys.RestoreBackup);
        }
        else if (!job.IsCopy || job.Fills || !InodeRows.TryGetLink(context, job.Directory, job.Name, out _))
        {
            Begun = job with { FirstNew = InodeRows.GetCounters(context).NextInode };
            context.Put(RowKeys.RestoreJob, Begun.ToRow());
            if (job.KeepsPermissions) context.Put(RowKeys.RestoreKeeps, job.ToKeepsRow());
            if (job.Backup is { } origin) context.Put(RowKeys.RestoreBackup, origin.ToRow());
        }
    }
}
