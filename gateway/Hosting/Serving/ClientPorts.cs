using System.Net;
using System.Net.Sockets;
using Gateway.Network.Sockets;
using Gateway.Protocol.Portmap;
using Gateway.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Hosting.Serving;

/// <summary>
/// The ports that a gateway opens only while it serves a volume. It tries them at its start, when the administrator sees the
/// errors and no client is waiting yet.
/// </summary>
internal static class ClientPorts
{
    /// <summary>Tries the ports for clients and those of the API, before a machine joins a cluster.</summary>
    /// <returns>The HTTPS port, on which other gateways will call this one, if there is one.</returns>
    /// <exception cref="StartException">A port is in use or not allowed.</exception>
    public static IReadOnlyList<int> TryAll(GatewayOptions options)
    {
        Try(options with { Id = null }, NullLogger.Instance);
        PortUse.Administration.Try(new IPEndPoint(IPAddress.Loopback, options.HttpPort), SocketType.Stream);
        if (IPAddress.IsLoopback(options.Listen) || options.Https.Port == 0) return [];

        var https = options.Https.Port ?? HttpsOptions.UsualPort;
        PortUse.Console.Try(new IPEndPoint(options.Listen, https), SocketType.Stream);
        return [https];
    }

    /// <summary>
    /// One of several gateways only logs the problem. It may be a standby for a long time, and the current owner may use the ports on
    /// the same machine.
    /// </summary>
    /// <exception cref="StartException">The cluster has only this gateway, and a port is in use or not allowed.</exception>
    public static void Try(GatewayOptions options, ILogger logger)
    {
        try
        {
            Try(PortUse.Nfs, options.NfsPort, SocketType.Stream, SocketType.Dgram);
            if (options.Smb.Port is > 0 and var smb) Try(PortUse.Smb, smb, SocketType.Stream);
            if (options.Portmap == true) Try(PortUse.Portmap, PortmapProtocol.Port, SocketType.Stream, SocketType.Dgram);
        }
        catch (StartException problem) when (options.Id is not null)
        {
            Log.CouldNotServe(logger, problem.Message);
        }

        void Try(PortUse use, int port, params ReadOnlySpan<SocketType> types)
        {
            foreach (var type in types) use.Try(new IPEndPoint(options.Listen, port), type);
        }
    }
}
