using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>Changes the <see cref="HistoryProtection"/>. What was released is never protected again.</summary>
public sealed class ProtectHistory : SystemMutation
{
    private readonly Func<MutationContext, HistoryProtection?> _change;

    private ProtectHistory(Func<MutationContext, HistoryProtection?> change) => _change = change;

    /// <summary>
    /// Begins the protection, if it has not begun. The earlier history has no classes. If it were protected, a recorder would see the
    /// free space shrink by all clips that it has deleted, and would delete as many again.
    /// </summary>
    public static ProtectHistory Begin() =>
        new(rows => HistoryProtection.IsOn(rows) ? null : new(Math.Max(1, Moment.FindPresent(rows).Number) - 1, []));

    /// <summary>Lets all of the present history give way. Later changes are protected as before.</summary>
    public static ProtectHistory ReleaseAll() => new(rows => Changed(rows, Moment.FindPresent(rows).Number, null));

    /// <param name="flooders">Null to keep them.</param>
    internal static ProtectHistory Update(uint releasedThrough, IReadOnlyList<ulong>? flooders) =>
        new(rows => Changed(rows, releasedThrough, flooders));

    public override void Execute(MutationContext context) => _change(context)?.Put(context);

    private static HistoryProtection? Changed(MutationContext rows, uint releasedThrough, IReadOnlyList<ulong>? flooders) =>
        HistoryProtection.IsOn(rows) && HistoryProtection.Read(rows) is var known
            ? new(Math.Max(known.ReleasedThrough, releasedThrough), flooders ?? known.Flooders)
            : null;
}
