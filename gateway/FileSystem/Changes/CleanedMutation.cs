using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Ends the cleaning of a file. What was cut meanwhile counts for the next.</summary>
/// <param name="cutBytes">The count when the cleaning began.</param>
internal sealed class CleanedMutation(ulong number, long cutBytes) : Mutation
{
    public override bool FreesSpace => true;

    public override void Execute(MutationContext context)
    {
        // An earlier version leaves the rows when it removes the file.
        if (InodeRows.TryGet(context, number, out var inode)) Churn.Add(context, number, inode, -cutBytes);
        else Churn.Forget(context, number);
    }
}
