using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>Frees what the history no longer reaches: slices of files, and slices with old values.</summary>
/// <param name="dead">Slices that no view needed when they were found. Later names do not need them either.</param>
internal sealed class FreeHistory(IReadOnlyList<DeadSlice> dead) : SystemMutation
{
    public override void Execute(MutationContext context)
    {
        foreach (var one in dead)
        {
            // It may have been taken back from the history meanwhile.
            if (DeadSlice.Find(context, one.Death, one.Slice.Id) is not { } present) continue;
            if (present.Retention == RetentionClass.Dropped) context.Delete(DroppedSlices.KeyOf(one.Slice.Id));
            else context.Discard(one.Slice);
            context.Delete(DeadSlice.Key(one.Death, one.Slice.Id));
        }

        var runs = SlicedRun.ReadAll(context, 0, HistoryRow.Find(context)?.FirstRun ?? uint.MaxValue);
        foreach (var run in runs) run.Delete(context);
    }
}
