using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Finds out which slices a node has on its disk.</summary>
internal static class SliceCopies
{
    // A node reads all slices of a request before it replies.
    private const int BytesPerRequest = 32 << 20;

    private static readonly TimeSpan ArrivalPause = TimeSpan.FromSeconds(1);

    /// <summary>A disk that is nearly full may need seconds for one slice.</summary>
    private static readonly TimeSpan ArrivalMax = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Returns one copy for each id; null when the node does not answer. The slowest node may get a new slice later than the
    /// others. So missing slices are requested again while slices are on their way to the node.
    /// </summary>
    public static async Task<IReadOnlyList<SliceCopy>?> AskAsync(
        NodePeer peer, Guid volume, SliceId[] slices, TimeProvider time, CancellationToken cancellation)
    {
        var begun = time.GetTimestamp();
        var copies = await peer.VerifySlicesAsync(volume, slices, cancellation);
        for (var mayArrive = true; mayArrive && copies is not null && copies.Any(copy => copy.Outcome == NodeOutcome.Absent);)
        {
            await Task.Delay(ArrivalPause, time, cancellation);
            mayArrive = peer.Stragglers.Taken > 0 && time.GetElapsedTime(begun) < ArrivalMax;
            copies = await peer.VerifySlicesAsync(volume, slices, cancellation);
        }

        return copies;
    }

    /// <summary>Divides the slices into groups that a node can read in one request.</summary>
    public static IEnumerable<SliceRef[]> Pieces(SliceRef[] slices)
    {
        var (start, bytes) = (0, 0);
        for (var at = 0; at < slices.Length; at++)
        {
            if (bytes != 0 && bytes + slices[at].Length > BytesPerRequest)
            {
                yield return slices[start..at];
                (start, bytes) = (at, 0);
            }

            bytes += slices[at].Length;
        }

        if (start < slices.Length) yield return slices[start..];
    }
}
