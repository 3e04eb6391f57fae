using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

/// <summary>
/// Records a written checkpoint: references its slices, keeps its manifest, and appends the Checkpoint entry.
/// </summary>
/// <param name="manifest">Of the checkpoint.</param>
/// <param name="runs">Runs that have become full since the checkpoint before.</param>
internal sealed class RecordCheckpoint(Checkpoint manifest, IReadOnlyList<SlicedRun> runs) : EntryMutation
{
    private readonly byte[] _payload = manifest.ToPayload();

    public Checkpoint Manifest => manifest;

    public IEnumerable<SliceRef> AllSlices => manifest.AllSlices.Concat(runs.SelectMany(run => run.Slices));

    /// <summary>The manifest has to fit into one row, which is enough for about 170 GiB of layers.</summary>
    public bool Fits => _payload.Length <= RowLimits.ValueBytesMax
        && runs.Select(run => run.Slices.Count).Append(manifest.OpenRunSlices).Max() <= Checkpoint.RunSlicesMax;

    public override JournalEntryType EntryType => JournalEntryType.Checkpoint;

    public override ReadOnlyMemory<byte> EntryPayload => _payload;

    public override void Execute(MutationContext context)
    {
        var earlier = Checkpoint.ReadAll(context);
        Invariant.Holds(
            manifest.Layers.Count == 1 || earlier.Exists(one => one.BaseIndex == manifest.BaseIndex), "The base of a delta is still kept.");
        foreach (var slice in manifest.AllSlices.Except(earlier.SelectMany(one => one.AllSlices))) context.Reference(slice);
        foreach (var run in runs) run.Put(context);
        if (manifest.OpenRunNumber is { } open && HistoryRow.Find(context) is { } history)
            context.Put(HistoryRow.Key, (history with { SlicedBefore = open }).ToValue());
        context.Put(SystemRows.CheckpointKey(manifest.Position.Index), _payload);
    }
}

/// <summary>Forgets all checkpoints but the newest ones, and the slices that these do not use.</summary>
internal sealed class ForgetCheckpoints(int kept = ForgetCheckpoints.Kept) : SystemMutation
{
    /// <summary>Two generations, so that a damaged newest one costs replay and not the volume.</summary>
    public const int Kept = 2;

    /// <summary>Index of the oldest checkpoint kept; 0 as long as there are not two.</summary>
    public ulong OldestKept { get; private set; }

    public override void Execute(MutationContext context)
    {
        var manifests = Checkpoint.ReadAll(context);
        if (manifests.Count < kept) return;
        OldestKept = kept == 0 ? 0 : manifests[^kept].Position.Index;
        var (gone, used) = (manifests[..^kept], manifests[^kept..].SelectMany(one => one.AllSlices));
        foreach (var slice in gone.SelectMany(one => one.AllSlices).Except(used)) context.Discard(slice);
        foreach (var manifest in gone) context.Delete(SystemRows.CheckpointKey(manifest.Position.Index));
    }
}
