using System.Diagnostics.Metrics;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Spreading;

namespace Gateway.Telemetry.Metrics;

/// <summary>Reports the volumes of this gateway, and the state of their nodes as the owner sees it.</summary>
internal sealed class VolumeMetrics : IDisposable
{
    public const string MeterName = "Nasgate.Volumes";

    private readonly Meter _meter = new(MeterName);
    private readonly ScrapeReading<VolumeStatus> _volumes;

    /// <param name="volumes">All volumes of this gateway, including those for which it is a standby.</param>
    public VolumeMetrics(Func<IEnumerable<VolumeStatus>> volumes, TimeProvider time)
    {
        _volumes = new ScrapeReading<VolumeStatus>(volumes, time);
        Gauge("nasgate.volume.owned", "1 if this gateway owns the volume", static volume => IsOwned(volume) ? 1 : 0);
        Gauge(
            "nasgate.volume.serving",
            "1 if this gateway owns the volume and a majority of nodes acknowledges",
            static volume => IsOwned(volume) && volume.State == "serving" ? 1 : 0);
        Gauge("nasgate.volume.epoch", "Current epoch; each takeover increases it", static volume => (long)volume.Epoch);
        Gauge("nasgate.volume.behind", "Committed entries that a standby has not applied", static volume => volume.BehindEntries);
        OwnedGauge("nasgate.volume.committed", "Index of the last committed entry", static volume => (long)volume.CommitIndex);
        OwnedGauge("nasgate.volume.checkpoint", "Index of the last checkpoint", static volume => (long)volume.CheckpointIndex);
        OwnedGauge("nasgate.volume.size", "Total capacity", static volume => volume.Space.TotalBytes, "By");
        OwnedGauge("nasgate.volume.available", "Free space available to clients", static volume => volume.Space.AvailableBytes, "By");
        OwnedGauge("nasgate.volume.rows", "Metadata rows: names, attributes and locks", static volume => volume.Rows);
        OwnedGauge(
            "nasgate.volume.history.shortened",
            "1 if the history is shorter than its window because space was low",
            static volume => volume.History is { IsShortened: true } ? 1 : 0);
        OwnedGauge(
            "nasgate.volume.history.refused_writers",
            "Authors whose writes are refused to keep the history, at most 5",
            static volume => volume.History?.RefusedWriters.Count ?? 0);
        OwnedCounter("nasgate.volume.read", "Data read from nodes or cache", static volume => volume.ReadBytes, "By");
        OwnedCounter("nasgate.volume.written", "Data written to nodes", static volume => volume.WrittenBytes, "By");
        OwnedCounter("nasgate.volume.healed", "Data copied to nodes by heal", static volume => volume.HealedBytes, "By");
        OwnedCounter("nasgate.volume.scrubbed", "Data verified by scrub", static volume => volume.ScrubbedBytes, "By");
        LayoutGauge("nasgate.volume.copied", "Content of a spread volume that is in copies", static layout => layout.CopiedBytes, "By");
        LayoutGauge("nasgate.volume.coded", "Content that is coded", static layout => layout.CodedBytes, "By");
        LayoutGauge("nasgate.volume.stored", "What copies and pieces take on the nodes", static layout => layout.DiskBytes, "By");
        LayoutGauge("nasgate.volume.moving", "Content that is due to move", static layout => layout.Work?.BytesLeft ?? 0, "By");
        LayoutGauge("nasgate.volume.survives", "Further failures that all content survives", static layout => layout.Survives);
        NodeGauge("nasgate.volume.node.up", "1 if the node responds and accepts writes", static node => node.State == "up" ? 1 : 0);
        NodeGauge("nasgate.volume.node.journal", "Last journal index durable on the node", static node => (long)node.MatchIndex);
        NodeGauge("nasgate.volume.node.owed", "Slices missing on the node", static node => node.OwedSlices);
        NodeGauge("nasgate.volume.node.available", "Free space on the node", static node => node.AvailableBytes, "By");
        NodeCounter("nasgate.volume.node.damage.found", "Corrupt replicas found", static node => node.DamageFound);
        NodeCounter("nasgate.volume.node.damage.repaired", "Corrupt replicas repaired", static node => node.DamageRepaired);
    }

    public void Dispose() => _meter.Dispose();

    private static bool IsOwned(VolumeStatus volume) => volume.Role == "owner";

    private void Gauge(string name, string description, Func<VolumeStatus, long> read) =>
        _meter.CreateObservableGauge(name, () => _volumes.Read().Select(volume => Of(read(volume), volume)), description: description);

    // Only reported by the owner. A standby has older values of some of these numbers, and Prometheus would add them up.
    private void OwnedGauge(string name, string description, Func<VolumeStatus, long> read, string? unit = null) =>
        _meter.CreateObservableGauge(name, () => Owned(read), unit, description);

    private void OwnedCounter(string name, string description, Func<VolumeStatus, long> read, string? unit = null) =>
        _meter.CreateObservableCounter(name, () => Owned(read), unit, description);

    private void LayoutGauge(string name, string description, Func<LayoutStatus, long> read, string? unit = null) =>
        _meter.CreateObservableGauge(
            name, () => _volumes.Read().Where(one => one.Layout is { Nodes.Count: > 0 }).Select(one => Of(read(one.Layout!), one)), unit,
            description);

    private void NodeGauge(string name, string description, Func<NodeStanding, long> read, string? unit = null) =>
        _meter.CreateObservableGauge(name, () => Nodes(read), unit, description);

    private void NodeCounter(string name, string description, Func<NodeStanding, long> read) =>
        _meter.CreateObservableCounter(name, () => Nodes(read), null, description);

    private IEnumerable<Measurement<long>> Owned(Func<VolumeStatus, long> read) =>
        _volumes.Read().Where(IsOwned).Select(volume => Of(read(volume), volume));

    private IEnumerable<Measurement<long>> Nodes(Func<NodeStanding, long> read) =>
        from volume in _volumes.Read()
        where IsOwned(volume)
        from node in volume.Nodes
        select new Measurement<long>(read(node), new("volume", volume.Volume), new("node", node.Node));

    private static Measurement<long> Of(long value, VolumeStatus volume) =>
        new(value, new KeyValuePair<string, object?>("volume", volume.Volume));
}
