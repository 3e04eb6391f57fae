using System.Net;
using System.Net.Sockets;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Finds out which TCP ports of another machine accept connections. It sends no data.</summary>
internal static class PortProbe
{
    /// <summary>Long enough for the kernel to repeat a lost SYN twice.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(4);

    /// <summary>The ports that accept a connection, in their given order.</summary>
    public static async Task<IReadOnlyList<int>> FindOpenAsync(
        IPAddress address, IEnumerable<int> ports, TimeProvider time, CancellationToken cancellation)
    {
        var results = await Task.WhenAll(
            ports.Select(async port => (Port: port, IsOpen: await IsOpenAsync(new IPEndPoint(address, port), time, cancellation))));
        return [.. results.Where(result => result.IsOpen).Select(result => result.Port)];
    }

    /// <summary>Opens a port so that another machine can probe it.</summary>
    /// <exception cref="StartException">The port is in use.</exception>
    public static TcpListener Listen(IPEndPoint endPoint)
    {
        var listener = new TcpListener(endPoint);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException error)
        {
            listener.Dispose();
            throw MachinePlace.Use.Refusal(endPoint, error);
        }
    }

    /// <summary>"port 7441" or "ports 7441, 7442".</summary>
    public static string Describe(IReadOnlyList<int> ports) => $"TCP {(ports.Count == 1 ? "port" : "ports")} {string.Join(", ", ports)}";

    /// <summary>What a firewall must allow: the range of a machine, and those of the blocked ports that are outside it.</summary>
    public static string Needed(MachinePorts range, IEnumerable<int> blocked) =>
        string.Join(" and ", blocked.Where(port => port < range.First || port > range.Last).Select(port => $"{port}").Prepend($"{range}"));

    private static async Task<bool> IsOpenAsync(IPEndPoint endPoint, TimeProvider time, CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(WaitMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        using var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endPoint, either.Token);
            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return false;
        }
    }
}
