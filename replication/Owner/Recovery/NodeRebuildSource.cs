using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>The checkpoints and the journal of a served volume, from whichever node has them.</summary>
/// <param name="end">The last entry to read, which is committed.</param>
internal sealed class NodeRebuildSource(VolumePeers peers, IVolumeStore store, ulong end, TimeProvider time) : IRebuildSource
{
    /// <summary>The nodes return only what they know to be committed, and learn of the last commit a moment later.</summary>
    private static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(20);

    /// <summary>True if a node has never trimmed its journal. A rebuild that asks this node uses no checkpoint.</summary>
    public async Task<bool> HasFirstEntryAsync(CancellationToken cancellation)
    {
        foreach (var peer in peers.Voters.Where(peer => peer.JournalUp))
        {
            if (await ReadAsync(peer, 1, cancellation) is { Base.Index: 0 }) return true;
        }

        return false;
    }

    public async Task<ReadOnlyMemory<byte>?> ReadRowsAsync(SliceRef slice, CancellationToken cancellation)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(slice.Length);
        if (await store.ReadSliceAsync(slice, 0, bytes, cancellation) != StoreOutcome.Ok) return null;
        if (!CheckpointSlice.TryRead(bytes, out var rows)) return null;
        return rows;
    }

    public async Task<bool> ReadJournalAsync(ulong after, Action<JournalEntry> note, CancellationToken cancellation)
    {
        for (var readAt = time.GetTimestamp(); after < end;)
        {
            var (before, mayCome) = (after, false);
            foreach (var peer in peers.Voters.Where(peer => peer.JournalUp))
            {
                (after, var next) = await ReadOnAsync(peer, after, note, cancellation);
                mayCome |= next is not (EntryPresence.Trimmed or EntryPresence.Damaged);
            }

            if (after != before) readAt = time.GetTimestamp();
            else if (!mayCome || time.GetElapsedTime(readAt) > CatchUpMax) return false;
            else await Task.Delay(CatchUpPause, time, cancellation);
        }

        return true;
    }

    // Returns how far the node has got, and what it has next; null if it does not answer.
    private async Task<(ulong Last, EntryPresence? Next)> ReadOnAsync(
        NodePeer peer, ulong after, Action<JournalEntry> note, CancellationToken cancellation)
    {
        while (after < end && await ReadAsync(peer, after + 1, cancellation) is { } run)
        {
            if (run.Entries.IsEmpty) return (after, run.Next);
            for (var at = 0; at < run.Entries.Length && after < end; at++, after++) note(run.Entries.Span[at]);
        }

        return (after, null);
    }

    // The members may change during a long check.
    private Task<JournalRun?> ReadAsync(NodePeer peer, ulong from, CancellationToken cancellation) =>
        new TailReading(peers.Record, time).ReadAsync(peer, from, cancellation);
}
