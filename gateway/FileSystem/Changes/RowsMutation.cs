using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>A change of a few small rows that clients need to go on working, also when the volume is full.</summary>
internal sealed class RowsMutation(Action<MutationContext> change) : Mutation
{
    public override bool FreesSpace => true;

    public override void Execute(MutationContext context) => change(context);
}
