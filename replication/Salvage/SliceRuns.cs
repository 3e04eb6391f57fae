using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Salvage;

/// <summary>The inventory of a running node.</summary>
internal static class SliceRuns
{
    /// <inheritdoc cref="ISurveyedCopy.ListSlicesAsync"/>
    public static async Task<Predicate<SliceId>?> ReadAsync(SurveyLink link, CopyHead copy, CancellationToken cancellation)
    {
        var runs = new List<SliceRun>();
        while (true)
        {
            var from = runs is [.., { Last: var last }] ? new SliceId(last.Epoch, last.Sequence + 1) : default;
            var request = new InventoryRequest(copy.Volume, from, FrameLimits.InventoryRunsMax);
            var reply = (await link.AskAsync<InventoryRequest, InventoryReply>(FrameKind.Inventory, request, cancellation)).Reply;
            if (reply.Outcome != NodeOutcome.Ok) throw new IOException($"node {copy.Node} cannot list its slices: {reply.Outcome}");

            runs.AddRange(reply.Runs.Span);
            if (reply.Complete || reply.Runs.IsEmpty) break;
        }

        var firsts = runs.ConvertAll(run => run.First);
        return runs.Count == 0 ? null : id => firsts.BinarySearch(id) is var at && (at >= 0 || ~at > 0 && runs[~at - 1].Last >= id);
    }
}
