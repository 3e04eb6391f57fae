using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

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

    /// <summary>Slices of which too few intact copies or pieces were found to read them.</summary>
    public IReadOnlySet<SliceId> Unreadable { get; init; } = new HashSet<SliceId>();

    /// <summary>The owner's own rows are damaged. It gives the volume up to rebuild them, so they cannot be read any further.</summary>
    public bool HasDamagedRows { get; init; }

    public bool Clean => Differences.Count == 0;
}

/// <summary>
/// Reads every copy of every live slice and journal entry from the disks of the nodes, and compares them. Also checks the rows
/// of spilled slices. Slices that a node lacks or has damaged become owed to it, so heal repairs them at once.
/// </summary>
internal sealed class Verify(
    VolumeEpoch volume, VolumePeers peers, OwedSlices owed, IVolumeStore store, IRestoredContent? restored, TimeProvider time)
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(10);

    /// <param name="only">The slices to check; null for all live slices and the journal.</param>
    /// <param name="rows">Rows to check in addition to these slices.</param>
    /// <param name="commitIndex">The last journal entry to compare.</param>
    public async Task<VerifyResult> RunAsync(
        IEnumerable<SliceRef>? only, RowSelection? rows, ulong commitIndex, VerifyProgress progress, CancellationToken cancellation)
    {
        var entries = 0L;
        var differences = new Differences();
        var slices = new SliceVerify(volume, peers, owed, store, differences, time) { Restored = restored };
        await WaitForLinksAsync(cancellation);
        foreach (var peer in peers.Voters.Where(peer => !peer.IsUp)) differences.NoteUnreachable(peer);
        await slices.CompareFromAsync(only, progress, cancellation);
        if (only is null)
        {
            entries = await new JournalVerify(volume.Volume, [.. peers.Voters], null, differences, time)
                .RunAsync(0, null, commitIndex, cancellation);
        }
        else if (rows is not null)
        {
            entries = await new RowVerify(volume.Volume, peers, store, differences, time)
                .RunAsync(rows, commitIndex, found => slices.CompareAsync(found, cancellation), cancellation);
        }

        return new VerifyResult
        {
            SlicesChecked = slices.Checked,
            SlicesSpilled = slices.Spilled,
            EntriesChecked = entries,
            BytesRead = slices.BytesRead,
            Differences = differences.Found,
            Unreadable = slices.Unreadable.Found,
        };
    }

    // A new owner needs only a majority. The first attempt to reach the other nodes may not have ended yet.
    private async Task WaitForLinksAsync(CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        while (peers.Holders.Any(peer => peer is { Problem: null } and ({ IsUp: false } or { JournalUp: false }))
            && time.GetElapsedTime(began) < ConnectMax)
        {
            await Task.Delay(ConnectPause, time, cancellation);
        }
    }
}
