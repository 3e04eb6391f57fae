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

    /// <summary>The backup that a restored volume still reads. Null if there is none, or it does not answer.</summary>
    public IRestoredContent? Restored { get; set; }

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

    /// <summary>Compares the slices behind the position, and takes over what was found before it.</summary>
    /// <param name="only">Null for all live slices.</param>
    public async Task CompareFromAsync(IEnumerable<SliceRef>? only, VerifyProgress progress, CancellationToken cancellation)
    {
        if (progress.Position is { } start) TakeOver(start);

        var (last, chosen, total) = (progress.Position?.Last, only?.OrderBy(slice => slice.Id).ToList(), 0L);
        foreach (var slice in chosen ?? ListLive(null, cancellation))
        {
            total += slice.Length;
            if (IsDone(slice)) progress.Done = total;
        }

        progress.Total = total;
        foreach (var batch in (chosen?.SkipWhile(IsDone) ?? ListLive(last, cancellation)).Chunk(SlicesPerRequest))
        {
            await CompareAsync(batch, cancellation);

            // Requests that were cancelled look like nodes that do not answer.
            cancellation.ThrowIfCancellationRequested();
            progress.Done += batch.Sum(slice => (long)slice.Length);
            if (Unreadable.Found.Count <= VerifyPosition.UnreadableMax)
                progress.Position = new(batch[^1].Id, Checked, Spilled, BytesRead, differences.Found, [.. Unreadable.Found]);
        }

        bool IsDone(SliceRef slice) => slice.Id <= last;
    }

    private void TakeOver(VerifyPosition start)
    {
        (Checked, Spilled, _bytes) = (start.Checked, start.Spilled, start.BytesRead);
        foreach (var found in start.Differences) differences.Note(found.Node, found.What, found.Problem);
        Unreadable.Add(start.Unreadable);
    }

    private IEnumerable<SliceRef> ListLive(SliceId? last, CancellationToken cancellation)
    {
        for (var batch = new SliceRef[SlicesPerRequest]; ;)
        {
            cancellation.ThrowIfCancellationRequested();

            // Opens a new snapshot for each batch. A single one would keep old pages in use until everything has been read.
            int count;
            using (var snapshot = store.OpenSnapshot()) count = SystemRows.ReadLiveSlices(snapshot, last, batch);
            if (count == 0) yield break;

            last = batch[count - 1].Id;
            foreach (var slice in batch.Take(count)) yield return slice;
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
        SliceRef[] scarce = [.. slices.Where((_, at) => intact[at] < nodes.DataColumns)];
        foreach (var slice in await ExceptRestoredAsync(scarce, cancellation)) Unreadable.Note(nodes, slice);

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

    // What heal has not copied back yet is missing on the nodes, but clients can read it.
    private async Task<IEnumerable<SliceRef>> ExceptRestoredAsync(SliceRef[] slices, CancellationToken cancellation)
    {
        var earlier = Array.FindAll(slices, slice => slice.Id.Epoch < peers.Record.RestoredBefore);
        if (Restored is null || earlier.Length == 0) return slices;
        if (await Restored.FindLackingAsync(earlier, cancellation) is { } lacking) return slices.Except(earlier).Concat(lacking);

        // Each further attempt would wait for the backup again.
        Restored = null;
        return slices;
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
