using System.Collections.Concurrent;
using System.Net;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Records;
using Gateway.Network.Sockets;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Nodes;

/// <summary>The nodes of a member. Other machines reach them over TLS, and the gateway of this process in memory.</summary>
/// <remarks>Any thread may find nodes. Changes come one at a time.</remarks>
internal sealed class MachineNodes(MachineDirectory directory, MachineIdentity identity, BackgroundLoops loops, ILoggerFactory loggers)
    : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, RunningNode> _running = new();
    private readonly ILogger _logger = loggers.CreateLogger<MachineNodes>();
    private readonly DiskLinks _links = new(directory.DataDirectory);
    private volatile IReadOnlySet<string> _revoked = new HashSet<string>();

    private string DroppedDirectory => Path.Combine(directory.Root, "dropped");

    public INodeConnector? Find(string node) => _running.GetValueOrDefault(node)?.Host;

    public IEnumerable<NodeCopy> Copies() => _running.Values.SelectMany(running => running.Host.Copies());

    /// <exception cref="StartException">A directory, a certificate or a port cannot be used.</exception>
    public Task OpenAsync(IReadOnlySet<string> revoked)
    {
        _revoked = revoked;
        return Parallel.ForEachAsync(identity.Own.Nodes, NodeHost.Openings, (node, _) => new ValueTask(OpenAsync(node)));
    }

    /// <summary>Starts a node, unless it runs.</summary>
    /// <exception cref="StartException">Its directory, its certificate or its port cannot be used.</exception>
    public async Task OpenAsync(MachineNode node)
    {
        if (_running.ContainsKey(node.Name)) return;

        var files = new CertificateFiles(directory).LinkFilesOf(CertificateFiles.NameOf(node));
        var tls = LinkCredentials.Open(files, LinkRole.Node, node.Name, identity.Cluster, loops.Time, loggers);
        tls.Revoke(_revoked);

        // A failed disk must not stop the gateway and etcd, which the other machines may need.
        var host = new NodeHost(node.Name, directory.DirectoryOf(node), new LinkTrust(tls), isPrivate: false, loops.Time, loggers)
        {
            Reopens = true,
            AwaitsDisk = node.Disk is not null,
        };
        var running = new RunningNode(node, tls, host);
        try
        {
            await host.ListenAsync(EndPointOf(node));
        }
        catch
        {
            await running.DisposeAsync();
            throw;
        }

        // Again, for a key that was revoked meanwhile.
        _running[node.Name] = running;
        tls.Revoke(_revoked);
    }

    /// <summary>True if the data directory has the link that <c>disk add</c> creates for the node.</summary>
    public bool IsLinked(MachineNode node) => _links.List().Any(linked => linked == node with { Name = linked.Name });

    /// <inheritdoc cref="LinkTls.Revoke"/>
    public void Revoke(IReadOnlySet<string> keys)
    {
        _revoked = keys;
        foreach (var running in _running.Values) running.Tls.Revoke(keys);
    }

    /// <summary>Registers the nodes, unless that was done before.</summary>
    public void Register(ClusterControl control)
    {
        foreach (var running in _running.Values)
        {
            var record = new NodeRecord { Address = $"{new HostPort(EndPointOf(running.Node))}", Witness = identity.Own.Witness };
            running.Registration ??=
                new NodeRegistration(control, running.Node.Name, record, directory.DirectoryOf(running.Node), loops, _logger);
        }
    }

    /// <summary>Stops a node, and deletes its directory.</summary>
    /// <exception cref="IOException">The directory was not deleted. The call can be repeated.</exception>
    public async Task DropAsync(MachineNode node)
    {
        if (_running.TryRemove(node.Name, out var running)) await running.DisposeAsync();
        if (node.Disk is not null)
        {
            if (IsLinked(node) && !_links.Delete(node)) Log.DiskLeft(_logger, DiskLinks.TargetOf(node));
            return;
        }

        // Renamed first, so that a kill cannot leave half a node that the next start would refuse.
        DeleteDropped();
        var path = directory.DirectoryOf(node);
        if (!Directory.Exists(path)) return;

        Directory.Move(path, DroppedDirectory);
        DeleteDropped();
        Cluster.Machines.Log.NodeDropped(_logger, node.Name, path);
    }

    /// <summary>May be called again, also at the same time.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var name in _running.Keys)
        {
            if (_running.TryRemove(name, out var running)) await running.DisposeAsync();
        }
    }

    private IPEndPoint EndPointOf(MachineNode node) => identity.Own.EndPoint(identity.Ports.Node(node.Slot));

    private void DeleteDropped()
    {
        if (Directory.Exists(DroppedDirectory)) Directory.Delete(DroppedDirectory, recursive: true);
    }

    private sealed record RunningNode(MachineNode Node, LinkTls Tls, NodeHost Host) : IAsyncDisposable
    {
        public NodeRegistration? Registration { get; set; }

        public async ValueTask DisposeAsync()
        {
            if (Registration is not null) await Registration.DisposeAsync();
            await Host.DisposeAsync();
            await Tls.DisposeAsync();
        }
    }
}
