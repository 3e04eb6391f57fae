using Gateway.Replication.Journal;
using Gateway.Replication.Rows.History;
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

    public override JournalEntryType EntryType => JournalEntryType.Checkpoint;

    public override ReadOnlyMemory<byte> EntryPayload => _payload;

    public override void Execute(MutationContext context)
    {
        foreach (var slice in manifest.AllSlices) context.Reference(slice);
        foreach (var run in runs) run.Put(context);
        if (manifest.OpenRunNumber is { } open && HistoryRow.Find(context) is { } history)
            context.Put(HistoryRow.Key, (history with { SlicedBefore = open }).ToValue());
        context.Put(SystemRows.CheckpointKey(manifest.Position.Index), _payload);
    }
}

/// <summary>Forgets all checkpoints but the two newest, and their slices.</summary>
internal sealed class ForgetCheckpoints : SystemMutation
{
    /// <summary>Always two generations, so that a damaged newest one costs replay and not the volume.</summary>
    public const int Kept = 2;

    /// <summary>Index of the oldest checkpoint kept; 0 as long as there are not two.</summary>
    public ulong OldestKept { get; private set; }

    public override void Execute(MutationContext context)
    {
        var manifests = Checkpoint.ReadAll(context);
        if (manifests.Count < Kept) return;
        OldestKept = manifests[^Kept].Position.Index;
        foreach (var manifest in manifests.SkipLast(Kept))
        {
            foreach (var slice in manifest.AllSlices) context.Discard(slice);
            context.Delete(SystemRows.CheckpointKey(manifest.Position.Index));
        }
    }
}
