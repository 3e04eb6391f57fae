using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>
/// Switches the history of a volume on, changes how long it is kept, or switches it off. The history begins when it is switched on.
/// While moments have names, it cannot be switched off.
/// </summary>
/// <param name="windowSeconds">How long the history is kept, in seconds in which the volume is served; null: not at all.</param>
/// <param name="kinds">The rows with a history.</param>
public sealed class SetHistory(uint? windowSeconds, RowKinds kinds) : SystemMutation
{
    /// <summary>True if nothing was changed, because moments have names.</summary>
    public bool IsRefused { get; private set; }

    public override void Execute(MutationContext context)
    {
        var known = HistoryRow.Find(context);
        IsRefused = windowSeconds is null && Snapshot.ReadAll(context).Count > 0;
        if (windowSeconds is not { } window)
        {
            if (known is not null && !IsRefused) context.Delete(HistoryRow.Key);
            return;
        }

        // Changes nothing. A gateway of a version without history cannot read it, and stops here instead of losing old values.
        if (known is null) context.KeepOldValue(HistoryRow.Key, default, long.MaxValue);
        context.Put(HistoryRow.Key, ((known ?? Begin(context)) with { WindowSeconds = window, Kinds = kinds }).ToValue());
    }

    // A run of its own: earlier ones may lack what changed while there was no history.
    private static HistoryRow Begin(MutationContext context)
    {
        var last = Moment.FindPresent(context);
        var first = last with
        {
            Second = context.ClockNanoseconds / StoreLimits.Second,
            Number = last.Number + 1,
            Run = last.Run + 1,
        };
        foreach (var (key, value) in first.ToRows()) context.Put(key, value);
        return new HistoryRow(first.Number, first.Run, first.Second, 0, first.Run, RowKinds.None);
    }
}
