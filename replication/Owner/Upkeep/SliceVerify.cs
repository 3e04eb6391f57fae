using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Compares the copies of slices with their checksums, for one run of <see cref="Verify"/>.</summary>
internal sealed class SliceVerify(
    VolumeEpoch volume, VolumePeers peers, OwedSlices owed, IVolumeStore store, Differences differences, TimeProvider time)
{
    private const int SlicesPerRequest = 64;

    private long _bytes;

    public UnreadableSlices Unreadable { get; } = new(peers, store);

    public long Checked { get; private set; }

    public long Spilled { get; private set; }

    public long BytesRead => Interlocked.Read(ref _bytes);

    public async Task CompareAsync(IEnumerable<SliceRef> slices, CancellationToken cancellation)
    {
        foreach (var batch in slices.Chunk(SlicesPerRequest))
        {
            foreach (var piece in SliceCopies.Pieces(batch)) await ComparePieceAsync(piece, cancellation);
        }
    }

    public async Task CompareAllAsync(CancellationToken cancellation)
    {
        var batch = new SliceRef[SlicesPerRequest];
        SliceId? last = null;
        while (true)
        {
            // Opens a new snapshot for each batch. A single one would keep old pages in use until everything has been read.
            int count;
            using (var snapshot = store.OpenSnapshot()) count = SystemRows.ReadLiveSlices(snapshot, last, batch);
            if (count == 0) return;
            last = batch[count - 1].Id;
            foreach (var piece in SliceCopies.Pieces(batch[..count])) await ComparePieceAsync(piece, cancellation);
        }
    }

    private async Task ComparePieceAsync(SliceRef[] slices, CancellationToken cancellation)
    {
        Checked += slices.Length;
        CheckSpilled(slices);
        foreach (var (nodes, group) in peers.Layout.Group(slices)) await CompareCopiesAsync(nodes, group, cancellation);
    }

    private async Task CompareCopiesAsync(SliceNodes nodes, SliceRef[] slices, CancellationToken cancellation)
    {
        foreach (var shard in nodes.Tray?.Shards.Where(shard => peers.Find(shard.Node) is null) ?? [])
        {
            var problem = peers.IsLost(shard.Node) ? "is lost, and its part is not rebuilt yet" : "has no known address";
            differences.Note(shard.Node, "node", problem);
        }

        if (nodes == SliceNodes.None)
        {
            foreach (var slice in slices.Where(slice => IsLive(slice.Id))) differences.Note("rows", $"slice {slice.Id}", "has no tray");
        }

        var intact = new int[slices.Length];
        await Task.WhenAll(nodes.Peers.Select(AskAsync));
        for (var at = 0; at < slices.Length; at++)
        {
            if (intact[at] < nodes.DataColumns) Unreadable.Note(nodes, slices[at]);
        }

        async Task AskAsync(NodePeer peer)
        {
            var stored = Array.ConvertAll(slices, nodes.ShardOf(peer).Stored);
            var ids = Array.ConvertAll(stored, part => part.Id);
            if (!peer.IsUp || await SliceCopies.AskAsync(peer, volume.Volume, ids, time, cancellation) is not { } copies)
            {
                differences.NoteUnreachable(peer);
                return;
            }

            for (var at = 0; at < slices.Length; at++)
            {
                if (copies[at] == SliceCopy.Intact(stored[at])) Interlocked.Increment(ref intact[at]);
                Compare(peer, slices[at], stored[at], copies[at]);
            }
        }
    }

    // All rows of a spilled slice are committed before an entry refers to the slice, and they are deleted together. So either
    // all rows exist or none.
    private void CheckSpilled(SliceRef[] slices)
    {
        using var snapshot = store.OpenSnapshot();
        foreach (var slice in slices)
        {
            if (!SpilledRows.AreThere(snapshot, slice.Id)) continue;
            Spilled++;
            if (!SpilledRows.AreIntact(snapshot, slice))
                differences.Note("rows", $"slice {slice.Id}", "is spilled, and its rows are damaged");
        }
    }

    private void Compare(NodePeer peer, SliceRef slice, SliceRef stored, SliceCopy copy)
    {
        Interlocked.Add(ref _bytes, copy.Length);
        var problem = copy.Outcome switch
        {
            NodeOutcome.Absent => IsSpilled(slice.Id) ? "is missing, but spilled to the journal" : "is missing",
            NodeOutcome.Ok when copy.Length != stored.Length => $"has {copy.Length} bytes instead of {stored.Length}",
            NodeOutcome.Ok when copy.Crc32C == stored.Crc32C => null,
            _ => $"is damaged: CRC-32C {copy.Crc32C:x8} instead of {stored.Crc32C:x8}",
        };

        // The slice may have been deleted or moved since the snapshot.
        if (problem is null || !IsLive(slice.Id) || peers.Layout.NodesOf(slice.Id) is var nodes && !nodes.Contains(peer)) return;
        if (nodes.ShardOf(peer).Stored(slice.Id) != stored.Id) return;

        differences.Note(peer, $"slice {slice.Id}", problem);
        var isDamaged = copy.Outcome != NodeOutcome.Absent;
        if (isDamaged) peer.CountDamage();
        owed.Add(peer, slice, isDamaged);
    }

    private bool IsSpilled(SliceId slice)
    {
        using var snapshot = store.OpenSnapshot();
        return SpilledRows.AreThere(snapshot, slice);
    }

    private bool IsLive(SliceId slice)
    {
        using var snapshot = store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(snapshot, slice, out _);
    }
}
