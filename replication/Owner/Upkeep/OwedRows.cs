using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Records the ledger of owed slices in the rows of the volume, with a short delay.</summary>
internal sealed class OwedRows(VolumePeers peers, IVolumeStore store, OwedSlices owed, ClientTraffic traffic)
{
    private const int RowsPerMutationMax = 1000;

    /// <summary>Loads what an earlier owner recorded.</summary>
    public void Load()
    {
        using var snapshot = store.OpenSnapshot();
        foreach (var (node, id) in SystemRows.ReadOwed(snapshot, owed.PerNodeMax))
        {
            var peer = peers.Layout.NodesOf(id).Peers.FirstOrDefault(peer => peer.Node == node);
            if (peer is null) continue;

            // Without a live row the slice has been deleted. Heal then removes the owed slice, and its row with it.
            if (!SystemRows.TryFindLiveSlice(snapshot, id, out var slice)) slice = new SliceRef(id, 0, 0);
            owed.Add(peer, slice, recorded: true);
        }
    }

    /// <summary>
    /// Writes the changes of the ledger. Changes that cannot be written are found again by comparing inventories.
    /// </summary>
    public async Task RecordAsync(CancellationToken cancellation)
    {
        while (owed.TakeUnrecorded(RowsPerMutationMax) is { Count: > 0 } changes)
        {
            var mutation = new SystemRowChange();
            foreach (var change in changes)
            {
                var key = SystemRows.OwedKey(change.Node, change.Slice);
                if (change.Owed) mutation.Put(key, []);
                else mutation.Delete(key);
            }

            await traffic.CommitOwnAsync(mutation, cancellation);
        }
    }
}
