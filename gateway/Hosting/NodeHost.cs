using System.Net;
using Gateway.Replication.Links;
using Gateway.Replication.Nodes;
using Gateway.Replication.Wire;
using Gateway.Telemetry;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting;

/// <summary>A running backend node, for gateways elsewhere or for the gateway in the same process.</summary>
/// <remarks>Start and dispose it from one thread. Connections may come from any thread.</remarks>
internal sealed class NodeHost : INodeConnector, IAsyncDisposable
{
    /// <summary>All links to one node, for all its volumes.</summary>
    private const int ConnectionsMax = 1024;

    private readonly NodeVolumesOptions _options;
    private readonly LinkTrust _trust;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _loggers;
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeVolumes? _volumes;
    private NodeConnectionHandler? _connections;
    private LocalNode? _local;
    private NodePort? _endpoint;

    /// <param name="directory">Contains all data of the node.</param>
    /// <param name="trust">Checks who may connect.</param>
    /// <param name="isPrivate">
    /// Only the gateway in this process uses the node. A failed copy is then opened again here, instead of being reported by
    /// <see cref="Failed"/>.
    /// </param>
    /// <param name="time">The boot-time clock.</param>
    public NodeHost(
        string id, string directory, LinkTrust trust, bool isPrivate, TimeProvider time, ILoggerFactory loggers)
    {
        (_trust, _time, _loggers) = (trust, time, loggers);
        _options = new NodeVolumesOptions
        {
            Node = id,
            DataDirectory = directory,
            Cluster = trust.Cluster,
            Reopens = isPrivate,
            IsPrivate = isPrivate,
            Failed = failure => _failed.TrySetResult(failure),
        };
    }

    /// <summary>Completes when the node's disk has failed and the node does not open it again.</summary>
    public Task<Exception> Failed => _failed.Task;

    public string Address => Admin.NodeReport.InProcess;

    /// <summary>The condition of the node's copies.</summary>
    public IEnumerable<NodeCopy> Copies() =>
        _volumes?.Conditions().Select(copy => new NodeCopy(_options.Node, copy.Volume, copy.Condition)) ?? [];

    /// <summary>Opens the node for the gateway in this process. No other process can connect to it.</summary>
    /// <exception cref="StartException">The directory cannot be used.</exception>
    public async Task StartAsync()
    {
        try
        {
            _volumes = await NodeVolumes.OpenAsync(_options, _time, _loggers);
        }
        catch (Exception error) when (error is NodeStartException or Replication.Disks.DiskException)
        {
            throw new StartException(error.Message, error);
        }

        _connections = new NodeConnectionHandler(
            _volumes, _trust, _time, _loggers.CreateLogger<NodeConnectionHandler>());
        _local = new LocalNode(_connections);
    }

    /// <summary>Opens the node, and lets gateways elsewhere connect to it.</summary>
    /// <exception cref="StartException">The directory or the address cannot be used.</exception>
    public async Task<IPEndPoint> ListenAsync(IPEndPoint listen)
    {
        await StartAsync();
        _endpoint = await NodePort.ListenAsync(listen, ConnectionsMax, _connections!.OnConnectedAsync, _loggers);
        return _endpoint.Address;
    }

    public ValueTask<IFrameTransport> ConnectAsync(NodeLinkOptions link, CancellationToken cancellation) =>
        _local!.ConnectAsync(link, cancellation);

    public async ValueTask DisposeAsync()
    {
        if (_endpoint is not null)
        {
            using var now = new CancellationTokenSource(TimeSpan.Zero);
            await _endpoint.StopAsync(now.Token);
            await _endpoint.DisposeAsync();
        }

        // Closes the links before the volumes that they use.
        if (_local is not null) await _local.DisposeAsync();
        if (_volumes is not null) await _volumes.DisposeAsync();
    }
}
