using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>A copy that is missing, damaged or different.</summary>
/// <param name="Node">The node that has the copy, or should have it; "rows" for the rows of a spilled slice at the owner.</param>
/// <param name="What">"slice 3.17" or "entry 4711".</param>
/// <param name="Problem">What is wrong with the copy.</param>
public sealed record VerifyDifference(string Node, string What, string Problem)
{
    /// <summary>Further differences are not reported.</summary>
    public const int CountMax = 1000;
}

/// <summary>The amount of data that a verification has read, and the differences that it has found.</summary>
public sealed record VerifyResult
{
    public required long SlicesChecked { get; init; }

    /// <summary>How many of these slices are also spilled, because too few nodes had them. Their rows were checked too.</summary>
    public long SlicesSpilled { get; init; }

    public required long EntriesChecked { get; init; }

    public required long BytesRead { get; init; }

    /// <summary>At most <see cref="VerifyDifference.CountMax"/>.</summary>
    public required IReadOnlyList<VerifyDifference> Differences { get; init; }

    public bool Clean => Differences.Count == 0;
}

/// <summary>
/// Reads every copy of every live slice and journal entry from the disks of the nodes, and compares them. Also checks the rows
/// of spilled slices. Slices that a node lacks or has damaged become owed to it, so heal repairs them at once.
/// </summary>
internal sealed class Verify(
    VolumeEpoch volume, VolumePeers peers, OwedSlices owed, IVolumeStore store, TimeProvider time)
{
    private const int SlicesPerRequest = 64;

    private readonly Differences _differences = new();
    private long _slices;
    private long _spilled;
    private long _bytes;

    /// <param name="only">The slices to check; null for all live slices and the journal.</param>
    /// <param name="rows">Rows to check in addition to these slices.</param>
    /// <param name="commitIndex">The last journal entry to compare.</param>
    public async Task<VerifyResult> RunAsync(
        IEnumerable<SliceRef>? only, RowSelection? rows, ulong commitIndex, CancellationToken cancellation)
    {
        var entries = 0L;
        foreach (var peer in peers.Voters.Where(peer => !peer.IsUp)) _differences.NoteUnreachable(peer);
        if (only is not null)
        {
            await CompareSlicesAsync(only, cancellation);
            if (rows is not null)
            {
                entries = await new RowVerify(volume.Volume, peers, store, _differences, time)
                    .RunAsync(rows, commitIndex, slices => CompareSlicesAsync(slices, cancellation), cancellation);
            }
        }
        else
        {
            await CompareAllSlicesAsync(cancellation);
            entries = await new JournalVerify(volume.Volume, [.. peers.Voters], null, _differences, time)
                .RunAsync(0, null, commitIndex, cancellation);
        }

        return new VerifyResult
        {
            SlicesChecked = _slices,
            SlicesSpilled = _spilled,
            EntriesChecked = entries,
            BytesRead = _bytes,
            Differences = _differences.Found,
        };
    }

    private async Task CompareSlicesAsync(IEnumerable<SliceRef> slices, CancellationToken cancellation)
    {
        foreach (var batch in slices.Chunk(SlicesPerRequest))
        {
            foreach (var piece in SliceCopies.Pieces(batch)) await CompareSlicesAsync(piece, cancellation);
        }
    }

    private async Task CompareAllSlicesAsync(CancellationToken cancellation)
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
            foreach (var piece in SliceCopies.Pieces(batch[..count])) await CompareSlicesAsync(piece, cancellation);
        }
    }

    private async Task CompareSlicesAsync(SliceRef[] slices, CancellationToken cancellation)
    {
        _slices += slices.Length;
        CheckSpilled(slices);
        foreach (var (nodes, group) in peers.Layout.Group(slices)) await CompareCopiesAsync(nodes, group, cancellation);
    }

    private async Task CompareCopiesAsync(SliceNodes nodes, SliceRef[] slices, CancellationToken cancellation)
    {
        var ids = Array.ConvertAll(slices, slice => slice.Id);
        await Task.WhenAll(nodes.Peers.Select(CompareAsync));

        async Task CompareAsync(NodePeer peer)
        {
            if (!peer.IsUp || await SliceCopies.AskAsync(peer, volume.Volume, ids, time, cancellation) is not { } copies)
            {
                _differences.NoteUnreachable(peer);
                return;
            }

            for (var at = 0; at < slices.Length; at++) Compare(peer, slices[at], copies[at]);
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
            _spilled++;
            if (!SpilledRows.AreIntact(snapshot, slice))
                _differences.Note("rows", $"slice {slice.Id}", "is spilled, and its rows are damaged");
        }
    }

    private void Compare(NodePeer peer, SliceRef slice, SliceCopy copy)
    {
        Interlocked.Add(ref _bytes, copy.Length);
        var problem = copy.Outcome switch
        {
            NodeOutcome.Absent => IsSpilled(slice.Id) ? "is missing, but spilled to the journal" : "is missing",
            NodeOutcome.Ok when copy.Length != slice.Length => $"has {copy.Length} bytes instead of {slice.Length}",
            NodeOutcome.Ok when copy.Crc32C == slice.Crc32C => null,
            _ => $"is damaged: CRC-32C {copy.Crc32C:x8} instead of {slice.Crc32C:x8}",
        };

        // The slice may have been deleted since the snapshot.
        if (problem is null || !IsLive(slice.Id)) return;

        _differences.Note(peer, $"slice {slice.Id}", problem);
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
