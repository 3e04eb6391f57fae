using Gateway.Cluster.Reports;
using Gateway.Replication.Quorum;

namespace Gateway.Cluster.Machines.Failures;

/// <summary>What a volume has to go on with. Immutable.</summary>
/// <param name="Copies">The nodes that work. Those that are away, stalled or failed are missing.</param>
internal sealed record VolumeFacts(string Name, VolumeRecord Record, IReadOnlyList<CopyFacts> Copies)
{
    /// <summary>With less space than this, a node or a volume counts as full: writers would go on for moments only.</summary>
    public const long RoomBytesMin = 64 << 20;

    /// <summary>The machine that serves it; null if clients can reach none.</summary>
    public string? Owner { get; init; }

    /// <summary>The gateways that run.</summary>
    public IReadOnlyList<StandbyFacts> Standbys { get; init; } = [];

    public bool HasRoom { get; init; } = true;

    /// <summary>Of a spread volume: how many failure domains of the <see cref="Counted"/> nodes its content can do without.</summary>
    public int Survives { get; init; }

    /// <summary>Of a spread volume: the nodes that had all their content when the owner last counted it.</summary>
    public IReadOnlyList<string> Counted { get; init; } = [];

    /// <summary>The nodes as the owner reports them. The caller adds the gateways.</summary>
    public static VolumeFacts Of(VolumeRecord record, VolumeReport report, Func<string, string> machineOf) => new(
        report.Name, record,
        [
            .. from node in report.Nodes
               where node.State is "up" or "full"
               select new CopyFacts(node.Id, machineOf(node.Id))
               {
                   IsCurrent = !report.Lags(node),
                   IsComplete = node is { OwedSlices: 0, IsUnchecked: false },
                   HasRoom = node is { State: "up", AvailableBytes: >= RoomBytesMin },
               },
        ])
    {
        HasRoom = report.AvailableBytes - report.ReclaimableBytes >= RoomBytesMin,
        Survives = report.Layout is { IsCurrent: true } layout ? layout.Survives : -1,
        Counted = [.. report.Layout?.Nodes.Where(node => !node.IsLacking).Select(node => node.Id) ?? []],
    };

    /// <summary>For an outlook: these nodes lack nothing, and the content has its full protection.</summary>
    public static VolumeFacts Assume(string name, VolumeRecord record, IReadOnlySet<string> up, Func<string, string> machineOf) =>
        new(name, record, [.. record.AllNodes().Where(up.Contains).Select(node => new CopyFacts(node, machineOf(node)))])
        {
            Survives = record.Layout is { Protection: var protection, Nodes.Count: var nodes }
                ? Math.Min(protection.Spares, nodes - protection.DataColumns)
                : 0,
            Counted = [.. record.Layout?.Nodes.Select(node => node.Name) ?? []],
        };
}

/// <summary>The copy of a volume on one node that works.</summary>
internal sealed record CopyFacts(string Node, string Machine)
{
    /// <summary>Its journal can take the next entry.</summary>
    public bool IsCurrent { get; init; } = true;

    /// <summary>It is known to have all slices that it should have.</summary>
    public bool IsComplete { get; init; } = true;

    public bool HasRoom { get; init; } = true;
}

/// <param name="Unreached">The nodes from which this gateway gets no replies.</param>
/// <param name="IsAble">It could serve the volume now. One that is not may still be the first to try.</param>
internal sealed record StandbyFacts(string Machine, IReadOnlyList<string> Unreached, bool IsAble)
{
    public bool Reaches(string node) => !Unreached.Contains(node);
}
