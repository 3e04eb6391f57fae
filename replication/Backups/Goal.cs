using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>The state of a volume that the next whole point will have.</summary>
/// <param name="Time">Everything that was acknowledged before is in it.</param>
/// <param name="WindowSeconds">Null without a history.</param>
internal sealed record Goal(
    AppliedPosition Position, RowSum Rows, DateTimeOffset Time, List<Snapshot> Snapshots, uint? WindowSeconds, List<Checkpoint> Checkpoints)
{
    private readonly SnapshotTable _table = new(Snapshots);

    /// <param name="now">A time from before the rows were opened.</param>
    public static Goal Read(IRowSnapshot rows, DateTimeOffset now) => new(
        rows.Position, new RowSum(rows.Count, rows.SetHash), now, Snapshot.ReadAll(rows), HistoryRow.Find(rows)?.WindowSeconds,
        Checkpoint.ReadAll(rows));

    /// <summary>True if the present or a snapshot needs the slice, and the backup lacks it.</summary>
    public bool Requires(WantedSlice wanted) =>
        wanted.State == WantedState.Missing && (wanted.Death == 0 || _table.Need(wanted.Slice.Id, wanted.Death));
}
