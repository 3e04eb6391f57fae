using System.Net;
using System.Net.Sockets;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets;
using Gateway.Replication.Links;
using Gateway.Replication.Nodes;
using Gateway.Replication.Wire;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Nodes;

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
    private AwaitedVolumes? _awaited;
    private NodeConnectionHandler? _connections;
    private LocalNode? _local;
    private LinkListener? _endpoint;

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

    /// <summary>How many nodes of a machine are started at the same time. Each reads a journal segment into memory.</summary>
    public static ParallelOptions Openings => new() { MaxDegreeOfParallelism = 3 };

    /// <summary>Completes when the node's disk has failed and the node does not open it again.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>A failed copy is opened again here, although other processes use the node.</summary>
    public bool Reopens
    {
        get => _options.Reopens;
        init => _options = _options with { Reopens = value };
    }

    /// <summary>The node is on an added disk. It starts even if that is missing, and is down meanwhile.</summary>
    public bool AwaitsDisk { get; init; }

    public string Address => _endpoint?.Address.ToString() ?? NodeReport.InProcess;

    /// <summary>The condition of the node's copies.</summary>
    public IEnumerable<NodeCopy> Copies() =>
        (_volumes ?? _awaited?.Opened)?.Conditions().Select(copy => new NodeCopy(_options.Node, copy.Volume, copy.Condition)) ?? [];

    /// <summary>Opens the node for the gateway in this process. No other process can connect to it.</summary>
    /// <exception cref="StartException">The directory cannot be used.</exception>
    public async Task StartAsync()
    {
        try
        {
            if (AwaitsDisk) await (_awaited = new AwaitedVolumes(_options, _time, _loggers)).StartAsync();
            else _volumes = await NodeVolumes.OpenAsync(_options, _time, _loggers);
        }
        catch (Exception error) when (error is NodeStartException or Replication.Disks.DiskException)
        {
            throw new StartException(error.Message, error);
        }

        _connections = new NodeConnectionHandler(
            _volumes ?? (INodeVolumes)_awaited!, _trust, _time, _loggers.CreateLogger<NodeConnectionHandler>());
        _local = new LocalNode(_connections);
    }

    /// <summary>Opens the node, and lets gateways elsewhere connect to it.</summary>
    /// <exception cref="StartException">The directory or the address cannot be used.</exception>
    public async Task<IPEndPoint> ListenAsync(IPEndPoint listen)
    {
        await StartAsync();
        try
        {
            _endpoint = LinkListener.Listen(listen, _connections!, ConnectionsMax, _time, _loggers.CreateLogger<LinkListener>());
            return _endpoint.Address;
        }
        catch (SocketException error)
        {
            throw PortUse.Node.Refusal(listen, error);
        }
    }

    public ValueTask<IFrameTransport> ConnectAsync(NodeLinkOptions link, CancellationToken cancellation) =>
        _local!.ConnectAsync(link, cancellation);

    public async ValueTask DisposeAsync()
    {
        // Closes the links before the volumes that they use.
        if (_endpoint is not null) await _endpoint.DisposeAsync();
        if (_local is not null) await _local.DisposeAsync();
        if (_volumes is not null) await _volumes.DisposeAsync();
        if (_awaited is not null) await _awaited.DisposeAsync();
    }
}
