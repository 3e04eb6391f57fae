using System.Collections.Concurrent;
using System.Net;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Rpc;

/// <summary>Serves RPC programs on the connections of a <see cref="ClientPort"/>.</summary>
/// <remarks>Threading: any number of connections at once, at most <see cref="RpcLimits.ConnectionsMax"/>.</remarks>
internal sealed class RpcConnectionHandler : IDisposable
{
    private static readonly TimeSpan StallCheckInterval = TimeSpan.FromSeconds(2);

    private readonly RpcServerState _server;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<long, RpcConnection> _connections = new();
    private readonly ITimer _stallCheck;
    private long _lastId;
    private int _open;

    public RpcConnectionHandler(
        IEnumerable<IRpcProgram> programs,
        RpcLimits limits,
        TransferMemory memory,
        GatewayMetrics metrics,
        TimeProvider time,
        ILogger<RpcConnectionHandler> logger,
        KnownGroups? groups = null,
        RpcSecurity? security = null)
    {
        _logger = logger;
        _server = new RpcServerState(
            new RpcPrograms(programs, metrics, groups) { Security = security }, limits, memory, metrics, time, logger);
        _stallCheck = time.CreateTimer(_ => CheckStalls(), null, StallCheckInterval, StallCheckInterval);
    }

    /// <summary>Sets <see cref="RpcPeer.IsKnownByName"/> for further connections.</summary>
    public bool KnowsHostsByName
    {
        get => _server.KnowsHostsByName;
        set => _server.KnowsHostsByName = value;
    }

    public int OpenConnections => Volatile.Read(ref _open);

    /// <summary>The <see cref="RpcPeer.Id"/> of the newest connection; 0 before the first.</summary>
    public long NewestPeer => Interlocked.Read(ref _lastId);

    /// <summary>The peers connected now.</summary>
    public IEnumerable<RpcPeer> Peers => _connections.Values.Select(connection => connection.Peer);

    public async Task ServeAsync(TcpConnection connection)
    {
        if (Interlocked.Increment(ref _open) > _server.Limits.ConnectionsMax)
        {
            Interlocked.Decrement(ref _open);
            Refuse(connection);
            return;
        }

        var id = Interlocked.Increment(ref _lastId);
        using var served = new RpcConnection(_server, connection, id);
        _connections[id] = served;
        _server.ReportOpened(served.Peer);
        try
        {
            await served.RunAsync();
        }
        finally
        {
            _connections.TryRemove(id, out _);
            Interlocked.Decrement(ref _open);
            _server.ReportEnded(served.Peer);
        }
    }

    /// <summary>Serves the same programs over UDP. Throws <see cref="System.Net.Sockets.SocketException"/> when it cannot bind.</summary>
    public RpcDatagramEndpoint ListenForDatagrams(IPEndPoint listen) => new(_server, listen);

    /// <summary>
    /// Immediately closes the connections that have used the volume. Their clients reconnect to its next owner, and resend unanswered
    /// calls.
    /// </summary>
    public void AbortUsersOf(FileTree volume)
    {
        foreach (var (_, connection) in _connections)
        {
            if (connection.Peer.HasUsed(volume)) connection.Abort();
        }
    }

    /// <summary>Connections that have used the volume.</summary>
    public int CountUsersOf(FileTree volume) => _connections.Count(connection => connection.Value.Peer.HasUsed(volume));

    public void Dispose() => _stallCheck.Dispose();

    private void Refuse(TcpConnection connection)
    {
        _server.Metrics.RpcConnectionRefused();
        _logger.RpcConnectionRefused(connection.Remote.Address, _server.Limits.ConnectionsMax);
        connection.Abort();
    }

    private void CheckStalls()
    {
        var now = _server.Time.GetTimestamp();
        foreach (var (_, connection) in _connections) connection.CheckStall(now);
    }
}
