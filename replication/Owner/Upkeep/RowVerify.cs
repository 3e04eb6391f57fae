using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Compares the nodes' copies of some rows. These copies are in the newest checkpoint and in the journal after it.
/// </summary>
internal sealed class RowVerify(Guid volume, VolumePeers peers, IVolumeStore store, Differences differences, TimeProvider time)
{
    /// <summary>Returns the number of compared journal entries.</summary>
    /// <param name="rows">The rows to compare.</param>
    /// <param name="commitIndex">The last journal entry to compare.</param>
    /// <param name="compare">Compares the slices of the checkpoint that contain these rows.</param>
    public async Task<long> RunAsync(
        RowSelection rows, ulong commitIndex, Func<IReadOnlyList<SliceRef>, Task> compare, CancellationToken cancellation)
    {
        Checkpoint? checkpoint;
        using (var snapshot = store.OpenSnapshot()) checkpoint = Checkpoint.ReadAll(snapshot).LastOrDefault();
        var source = new NodeRebuildSource(peers, store, commitIndex, time);
        if (checkpoint is not null) await compare(await checkpoint.FindSlicesAsync(rows.Ranges, source.ReadRowsAsync, cancellation));

        var journal = new TailReading(peers.Record, time);
        return await new JournalVerify(volume, [.. peers.Voters], journal, differences, time)
            .RunAsync(checkpoint?.Position.Index ?? 0, rows.Contains, commitIndex, cancellation);
    }
}
