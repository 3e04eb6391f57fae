using System.Diagnostics.Metrics;
using Gateway.Replication.Wire;

namespace Gateway.Telemetry.Metrics;

/// <summary>Reports the state of the replicas on the backend nodes of this process.</summary>
internal sealed class NodeMetrics : IDisposable
{
    public const string MeterName = "Nasgate.Node";

    private readonly Meter _meter = new(MeterName);
    private readonly ScrapeReading<NodeCopy> _copies;

    /// <param name="copies">The replicas of all nodes of the process.</param>
    public NodeMetrics(Func<IEnumerable<NodeCopy>> copies, TimeProvider time)
    {
        _copies = new ScrapeReading<NodeCopy>(copies, time);
        Gauge("nasgate.node.copies", "1 for each replica that is open and intact", static copy => IsWhole(copy) ? 1 : 0);
        Gauge("nasgate.node.stalled", "1 while a flush has been running for more than 10 s", static copy => copy.Stalled ? 1 : 0);
        Gauge("nasgate.node.full", "1 while only writes that free space are accepted", static copy => copy.Full ? 1 : 0);
        Gauge("nasgate.node.flush.duration", "Moving average of a journal flush, microseconds", static copy => copy.FlushMicroseconds);
        Gauge("nasgate.node.journal.first", "Index of the oldest retained journal entry", static copy => (long)copy.BaseIndex + 1);
        Gauge("nasgate.node.journal.last", "Index of the last journal entry", static copy => (long)copy.LastIndex);
        Gauge("nasgate.node.slices", "Number of stored slices", static copy => copy.SliceCount);
        Gauge("nasgate.node.slices.size", "Total size of stored slices", static copy => copy.SliceBytes, "By");
        Gauge("nasgate.node.damaged", "Slices and entries known to be damaged", static copy => copy.DamagedSlices + copy.DamagedEntries);
        Gauge("nasgate.node.disk.size", "Size of the node's file system", static copy => copy.TotalBytes, "By");
        Gauge("nasgate.node.disk.available", "Free space, excluding the reserve", static copy => copy.AvailableBytes, "By");
    }

    public void Dispose() => _meter.Dispose();

    private static bool IsWhole(NodeCondition copy) => copy is { Outcome: NodeOutcome.Ok, Limbo: false };

    private void Gauge(string name, string description, Func<NodeCondition, long> read, string? unit = null) =>
        _meter.CreateObservableGauge(
            name,
            () => _copies.Read().Select(copy => new Measurement<long>(
                read(copy.Condition), new("node", copy.Node), new("volume.id", copy.Volume.ToString("D")))),
            unit,
            description);
}

/// <summary>The state of a node's replica of one volume.</summary>
internal readonly record struct NodeCopy(string Node, Guid Volume, NodeCondition Condition);
