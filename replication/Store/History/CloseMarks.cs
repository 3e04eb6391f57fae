using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.History;

/// <summary>Notes that snapshots do not need slices with the id of this one and later ones.</summary>
/// <param name="open">Moments that got their names before the slice was written.</param>
/// <param name="slice">Serves for nothing else, and is freed.</param>
internal sealed class CloseMarks(IReadOnlyList<Snapshot> open, SliceRef slice) : SystemMutation
{
    public override void Execute(MutationContext context)
    {
        if (context.Epoch != slice.Id.Epoch) return;
        foreach (var named in open)
        {
            if (Snapshot.Find(context, named.Name) == named)
                context.Put(Snapshot.KeyOf(named.Name), (named with { Mark = slice.Id }).ToValue());
        }

        context.Reference(slice);
        context.Discard(slice);
    }
}
