using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// Notes who connects to the port of this machine's stopped etcd. After a recovery, the new leader calls there, and so shows its address.
/// Anyone can connect, so an address is only a place to ask.
/// </summary>
/// <remarks>Has its own loop. Any thread.</remarks>
internal sealed class Callers : IAsyncDisposable
{
    private const int AddressesMax = 8;

    private readonly TcpListener _listener;
    private readonly BackgroundLoop _loop;
    private volatile IPAddress[] _addresses = [];

    /// <exception cref="StartException">The port is in use.</exception>
    public Callers(IPEndPoint endPoint, BackgroundLoops loops, ILogger logger)
    {
        _listener = PortProbe.Listen(endPoint);
        _loop = new BackgroundLoop("wait for a call of the cluster", loops, logger) { IsExpected = error => error is SocketException };
        _loop.Start(AcceptAsync);
    }

    /// <summary>The latest first.</summary>
    public IReadOnlyList<IPAddress> Addresses => _addresses;

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        _listener.Dispose();
    }

    private async Task<TimeSpan> AcceptAsync(CancellationToken stop)
    {
        using var socket = await _listener.AcceptSocketAsync(stop);
        _addresses = [.. _addresses.Prepend(((IPEndPoint)socket.RemoteEndPoint!).Address).Distinct().Take(AddressesMax)];
        return TimeSpan.Zero;
    }
}
