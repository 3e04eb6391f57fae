using Gateway.Replication.Disks;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>Registers a running node and its version as soon as the control plane responds. The node already serves meanwhile.</summary>
internal sealed class NodeRegistration : IAsyncDisposable
{
    private readonly BackgroundLoop _loop;

    public NodeRegistration(ClusterControl control, string node, NodeRecord record, string directory, BackgroundLoops loops, ILogger logger)
    {
        var (registry, isRegistered) = (new NodeRegistry(control.Plane, logger), false);
        var version = VersionRecord.Own with { Encrypted = DiskEncryption.Covers(directory) };
        _loop = new BackgroundLoop($"register node {node} in the control plane", loops, logger) { RetryMax = TimeSpan.FromSeconds(1) };
        _loop.Start(async stop =>
        {
            // The address comes first: a control plane that is full must not keep an upgraded node from being found.
            if (!isRegistered) await registry.RegisterAsync(node, known => record with { Zone = known.Zone }, stop);
            isRegistered = true;
            await version.PublishAsync(control.Plane, VersionRecord.NodePrefix + node, stop);
            return BackgroundLoop.Finished;
        });
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();
}
