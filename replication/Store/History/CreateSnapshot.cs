using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>Gives a name to what the rows are now, so that it can be read as long as the name exists.</summary>
/// <param name="name">Of the moment.</param>
/// <param name="kind">The kind of its creator; 0 for a manual snapshot.</param>
public sealed class CreateSnapshot(string name, byte kind) : SystemMutation
{
    public NamingOutcome Outcome { get; private set; }

    public override void Execute(MutationContext context)
    {
        Outcome = Check(context);
        if (Outcome != NamingOutcome.Ok) return;

        var present = Moment.FindPresent(context);
        var mark = SnapshotMarks.Take(context, present.Number);
        var named = new Snapshot(name, present.Number, present.Run, context.ClockNanoseconds, kind, mark);
        context.Put(Snapshot.KeyOf(name), named.ToValue());

        // What changes later in this second is not in it.
        foreach (var (key, value) in (present with { Number = present.Number + 1 }).ToRows()) context.Put(key, value);
    }

    private NamingOutcome Check(MutationContext context)
    {
        if (HistoryRow.Find(context) is null) return NamingOutcome.NoHistory;
        var all = Snapshot.ReadAll(context);
        if (all.Exists(named => named.Name.Equals(name, StringComparison.OrdinalIgnoreCase))) return NamingOutcome.Exists;
        return all.Count >= Snapshot.CountMax ? NamingOutcome.TooMany : NamingOutcome.Ok;
    }
}

public enum NamingOutcome
{
    Ok,

    /// <summary>The volume keeps no history.</summary>
    NoHistory,

    /// <summary>Another moment has the name.</summary>
    Exists,

    /// <summary>There are <see cref="Snapshot.CountMax"/> names.</summary>
    TooMany,
}
