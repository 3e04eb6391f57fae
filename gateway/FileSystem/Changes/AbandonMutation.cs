using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Frees a slice that was written but never referenced by a row, because the volume was full.</summary>
internal sealed class AbandonMutation(SliceRef slice) : Mutation
{
    public override bool FreesSpace => true;

    public override void Execute(MutationContext context)
    {
        // The nodes collect the unreferenced slices of earlier epochs.
        if (context.Epoch != slice.Id.Epoch) return;

        context.Reference(slice);
        context.Discard(slice);
    }
}
