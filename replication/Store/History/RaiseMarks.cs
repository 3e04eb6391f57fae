namespace Gateway.Replication.Store.History;

/// <inheritdoc cref="SnapshotMarks.Raise"/>
internal sealed class RaiseMarks : SystemMutation
{
    public override void Execute(MutationContext context) => SnapshotMarks.Raise(context);
}
