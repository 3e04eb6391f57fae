using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>The whole inventory of a node, as runs of ids.</summary>
internal sealed class NodeRuns
{
    private static readonly Comparer<SliceRun> ByFirst = Comparer<SliceRun>.Create((left, right) => left.First.CompareTo(right.First));

    private readonly List<SliceRun> _runs = [];

    /// <summary>Null when the node stops answering.</summary>
    public static async Task<NodeRuns?> ReadAsync(NodePeer peer, Guid volume, CancellationToken cancellation)
    {
        var all = new NodeRuns();
        for (var from = default(SliceId); ; from = Next(all._runs[^1].Last))
        {
            // A node that was emptied does not know the volume until it is admitted again. It has no slices.
            var reply = await peer.InventoryAsync(volume, from, cancellation);
            if (reply is not { Outcome: NodeOutcome.Ok or NodeOutcome.UnknownVolume } listed) return null;

            all._runs.AddRange(listed.Runs.Span);
            if (listed.Complete || listed.Runs.IsEmpty) return all;
        }
    }

    public bool Has(SliceId id)
    {
        var at = _runs.BinarySearch(new SliceRun(id, 1), ByFirst);
        return at >= 0 || ~at > 0 && _runs[~at - 1].Last >= id;
    }

    public IEnumerable<SliceId> Ids()
    {
        foreach (var run in _runs)
        {
            for (var id = run.First; id <= run.Last; id = Next(id)) yield return id;
        }
    }

    private static SliceId Next(SliceId id) => id with { Sequence = id.Sequence + 1 };
}
