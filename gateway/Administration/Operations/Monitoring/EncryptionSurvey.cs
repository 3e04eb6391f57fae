using System.Collections.Concurrent;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Hosting;
using Gateway.Replication.Disks;

namespace Gateway.Administration.Operations.Monitoring;

/// <summary>Collects which disks are encrypted. Other processes publish that when they start.</summary>
internal sealed class EncryptionSurvey(GatewayParts gateway)
{
    private readonly bool? _own = DiskEncryption.Covers(gateway.Options.Process.DataDirectory);

    /// <summary>Each disk is looked at once, because the status must answer when one hangs later.</summary>
    private readonly ConcurrentDictionary<MachineNode, bool?> _nodes = new();

    public IReadOnlyList<EncryptionReport> List(IEnumerable<VolumeReport> volumes)
    {
        var directory = new MachineDirectory(gateway.Options.Process.DataDirectory);
        var local = (gateway.Disks?.Nodes ?? []).Select(node => new EncryptionReport(
            ProcessVersion.Node, node.Name, _nodes.GetOrAdd(node, one => DiskEncryption.Covers(directory.DirectoryOf(one)))));
        var published = gateway.Formats.Processes.Select(process => new EncryptionReport(process.Role, process.Name, process.Encrypted));
        var members = volumes.SelectMany(volume => volume.Nodes).Select(node => new EncryptionReport(ProcessVersion.Node, node.Id, null));
        EncryptionReport[] all = [new(ProcessVersion.Gateway, gateway.Options.Name, _own), .. local, .. published, .. members];
        return [.. all.DistinctBy(one => (one.Role, one.Name))];
    }
}
