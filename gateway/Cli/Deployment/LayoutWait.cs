using Gateway.Cluster.Reports;

namespace Gateway.Cli.Deployment;

/// <summary>Follows the reports of a spread volume until a change of its layout is complete.</summary>
/// <param name="includesCoding">
/// Whether to wait until as much has been coded as was due at first. While clients write, more content is always becoming cold.
/// </param>
internal sealed class LayoutWait(bool includesCoding)
{
    private long? _bytesToCode;
    private long _codedBytes;

    /// <summary>Takes each report once, in order.</summary>
    public bool IsOver(LayoutReport layout)
    {
        if (!layout.IsCurrent) return false;

        // Only growth counts, because deletions lower the figure.
        _bytesToCode -= Math.Max(0, layout.CodedBytes - _codedBytes);
        _codedBytes = layout.CodedBytes;
        if (layout.Work is { Reason: "code" } coding) _bytesToCode ??= includesCoding ? coding.BytesLeft : 0;

        return (layout.Work?.Reason is null or "balance" or "tidy" || layout.Work.Reason == "code" && _bytesToCode <= 0)
            && AreNodesSettled(layout);
    }

    /// <summary>Why the change does not advance; empty if it does.</summary>
    public string FindObstacle(LayoutReport layout)
    {
        if (layout.Work is { Waits.Length: > 0 } work && (includesCoding || work.Reason != "code")) return work.Waits;

        return !HasSpare(layout) && layout.Nodes.FirstOrDefault(node => node is { State: "lost", Votes: true }) is { } lost
            ? $"no node can take the vote of {lost.Id}: add one"
            : "";
    }

    private static bool AreNodesSettled(LayoutReport layout) =>
        layout.Nodes.All(node => node.State == "active" || node is { State: "draining", Trays: 0 } && (!node.Votes || !HasSpare(layout)))
        && layout.Nodes.Count(node => node.Votes) <= layout.Voters
        && (layout.Nodes.Count(node => node.Votes) == layout.Voters || !HasSpare(layout));

    private static bool HasSpare(LayoutReport layout) => layout.Nodes.Any(node => node is { State: "active", Votes: false });
}
