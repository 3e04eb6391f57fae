namespace Gateway.Replication.Store.History;

/// <summary>Puts slices with fewer old values in the place of those of a run.</summary>
/// <param name="former">The run as it was found.</param>
/// <param name="thinned">The same run. Nothing else refers to its slices.</param>
internal sealed class ReplaceRun(SlicedRun former, SlicedRun thinned) : SystemMutation
{
    public SlicedRun Former => former;

    public override void Execute(MutationContext context)
    {
        var found = SlicedRun.ReadAll(context, former.Number, former.Number + 1);
        if (found.Count > 0 && found[0].Slices.SequenceEqual(former.Slices))
        {
            former.Delete(context);
            thinned.Put(context);
            return;
        }

        // The run is no longer needed, or an earlier attempt has succeeded after all.
        foreach (var slice in thinned.Slices)
        {
            context.Reference(slice);
            context.Discard(slice);
        }
    }
}
