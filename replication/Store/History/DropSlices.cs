namespace Gateway.Replication.Store.History;

/// <summary>Frees slices of single versions, and leaves the rest of their moments in the history.</summary>
/// <param name="dead">Slices that no snapshot needed when they were found. Later snapshots do not need them either.</param>
internal sealed class DropSlices(IReadOnlyList<DeadSlice> dead) : SystemMutation
{
    public long FreedBytes { get; private set; }

    public override void Execute(MutationContext context)
    {
        foreach (var one in dead)
        {
            // A restore may have taken it back meanwhile. If it has died again in the same moment, it has another class.
            if (DeadSlice.Find(context, one.Death, one.Slice.Id) != one) continue;
            context.Discard(one.Slice);
            context.Put(DeadSlice.Key(one.Death, one.Slice.Id), DeadSlice.Value(0, RetentionClass.Dropped));
            context.Put(DroppedSlices.KeyOf(one.Slice.Id), [1]);
            FreedBytes += one.Slice.Length;
        }
    }
}
