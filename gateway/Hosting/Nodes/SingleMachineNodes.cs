using System.Collections.Concurrent;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;
using Gateway.Replication.Links;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Nodes;

/// <summary>The nodes of <c>up</c> before its first <c>invite</c>. Only the gateway of this process reaches them.</summary>
/// <param name="count">The number of nodes in the data directory, unless it has <see cref="KeptNodes"/>.</param>
internal sealed class SingleMachineNodes(MachineDirectory directory, int count, LinkTrust trust, TimeProvider time, ILoggerFactory loggers)
    : IMachineDisks, IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, (MachineNode Node, NodeHost Host)> _running = new();
    private readonly DiskLinks _links = new(directory.DataDirectory);
    private readonly IReadOnlyList<MachineNode>? _kept = KeptNodes.Read(directory.DataDirectory);

    /// <summary>True once the nodes have been described to the cluster that is being founded.</summary>
    public required Func<bool> IsFounding { get; init; }

    public IReadOnlyList<MachineNode> Nodes => [.. _running.Values.Select(running => running.Node).OrderBy(node => node.Slot)];

    public INodeConnector? Find(string node) => _running.GetValueOrDefault(node).Host;

    public IEnumerable<NodeCopy> Copies() => _running.Values.SelectMany(running => running.Host.Copies());

    public int? PortOf(MachineNode node) => null;

    /// <exception cref="StartException">The directory of a node that is not on an added disk cannot be used.</exception>
    public Task OpenAsync() => Parallel.ForEachAsync(
        _links.List().Select(Named).UnionBy(_kept?.Where(node => node.Disk is null) ?? MachineNode.Slots.Take(count), node => node.Slot),
        NodeHost.Openings, (node, _) => new ValueTask(StartAsync(node)));

    public async Task<MachineNode> AddAsync(MachineNode node, CancellationToken cancellation)
    {
        RequireSettled();
        node = Named(node);
        await StartAsync(node);
        return node;
    }

    public async Task RemoveAsync(MachineNode node, CancellationToken cancellation)
    {
        RequireSettled();
        if (_running.TryRemove(node.Name, out var running)) await running.Host.DisposeAsync();
        if (!_links.Delete(node)) Log.DiskLeft(loggers.CreateLogger<SingleMachineNodes>(), DiskLinks.TargetOf(node));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var running in _running.Values) await running.Host.DisposeAsync();
    }

    private MachineNode Named(MachineNode node) => KeptNodes.Named(node, _kept ?? []);

    private void RequireSettled()
    {
        if (IsFounding()) throw new StartException("this machine is creating a cluster: try again");
    }

    private Task StartAsync(MachineNode node)
    {
        var host = new NodeHost(node.Name, directory.DirectoryOf(node), trust, isPrivate: true, time, loggers)
        {
            AwaitsDisk = node.Disk is not null,
        };
        _running[node.Name] = (node, host);
        return host.StartAsync();
    }
}
