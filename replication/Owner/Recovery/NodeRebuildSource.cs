using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>The checkpoints and the journal of a served volume, from whichever node has them.</summary>
/// <param name="end">The last entry to read, which is committed.</param>
internal sealed class NodeRebuildSource(VolumePeers peers, IVolumeStore store, ulong end, TimeProvider time) : IRebuildSource
{
    private readonly CommittedEntries _journal = new(peers, time);

    /// <summary>True if a node has never trimmed its journal. A rebuild that asks this node uses no checkpoint.</summary>
    public async Task<bool> HasFirstEntryAsync(CancellationToken cancellation)
    {
        foreach (var peer in peers.Voters.Where(peer => peer.JournalUp))
        {
            if (await _journal.ReadRunAsync(peer, 1, cancellation) is { Base.Index: 0 }) return true;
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
        await foreach (var entry in _journal.ReadAsync(after, end, cancellation))
        {
            note(entry);
            after = entry.Index;
        }

        return after >= end;
    }
}
