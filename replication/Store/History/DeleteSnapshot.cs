using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>Takes the name from a moment. What only that needed is freed later.</summary>
public sealed class DeleteSnapshot(string name) : SystemMutation
{
    /// <summary>False if there was no moment of the name.</summary>
    public bool Existed { get; private set; }

    public override void Execute(MutationContext context)
    {
        Existed = Snapshot.Find(context, name) is not null;
        if (Existed) context.Delete(Snapshot.KeyOf(name));
    }
}
