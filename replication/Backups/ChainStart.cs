using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.Layers;

namespace Gateway.Replication.Backups;

/// <summary>The checkpoint with which a chain begins.</summary>
internal sealed class ChainStart(Checkpoint manifest)
{
    private List<SliceRef>? _missing;

    public Checkpoint Manifest => manifest;

    public Dictionary<SliceId, SliceRef> Slices { get; } = manifest.AllSlices.DistinctBy(slice => slice.Id).ToDictionary(slice => slice.Id);

    /// <summary>The newest checkpoint, or else a new one. Its rows add up to its hash, because older chains will expire for it.</summary>
    /// <param name="isNew">The newest one is not to be tried.</param>
    public static async Task<ChainStart> ChooseAsync(IBackupSource source, bool isNew, CancellationToken cancellation)
    {
        if (!isNew && FindNewest(source) is { } newest && await AddsUpAsync(source, newest, cancellation)) return new ChainStart(newest);
        return await source.WriteCheckpointAsync(cancellation) is { } written && await AddsUpAsync(source, written, cancellation)
            ? new ChainStart(written)
            : throw new BackupException(BackupFault.Unreachable, "the volume cannot write a checkpoint now: its nodes are full or away");
    }

    /// <param name="catalog">That of this chain, which only grows.</param>
    public IReadOnlyList<SliceRef> FindMissing(Catalog catalog) =>
        _missing = (_missing ?? [.. Slices.Values]).FindAll(slice => catalog.Find(slice) is null);

    private static Checkpoint? FindNewest(IBackupSource source)
    {
        using var rows = source.OpenSnapshot();
        return Checkpoint.ReadAll(rows).LastOrDefault();
    }

    private static async Task<bool> AddsUpAsync(IBackupSource source, Checkpoint checkpoint, CancellationToken cancellation)
    {
        RowSum sum = default;
        return await checkpoint.ReadRowsAsync(
            new LayerReader(source).ReadAsync, rows => sum += RowSum.Of(new RowBatchReader(rows.Span)), cancellation)
            && sum == checkpoint.Sum;
    }
}
