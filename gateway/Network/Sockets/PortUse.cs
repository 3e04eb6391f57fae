using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Gateway.Network.Sockets;

/// <summary>The purpose of a port, and what the administrator can do if the port cannot be used.</summary>
/// <param name="Purpose">The purpose in the words of a message.</param>
/// <param name="Setting">The option that chooses another port.</param>
/// <param name="UsualPort">The standard port for this purpose; 0 for none.</param>
/// <param name="UsualOwner">The program that uses the standard port on many machines.</param>
internal sealed record PortUse(string Purpose, string Setting, int UsualPort = 0, string UsualOwner = "")
{
    private const int PrivilegedMax = 1023;

    public static PortUse Nfs { get; } = new("NFS", "--nfs-port", 2049, "this machine's own NFS server");

    public static PortUse Smb { get; } = new("SMB", "--smb-port", 445, "Samba");

    public static PortUse Administration { get; } = new("administration", "--http-port");

    public static PortUse Console { get; } = new("the console", "--https-port");

    public static PortUse Metrics { get; } = new("metrics", "--metrics-port");

    public static PortUse Readiness { get; } = new("readiness", "--ready-port");

    public static PortUse Node { get; } = new("the node", "--listen");

    /// <summary>The port mapper, whose port is fixed.</summary>
    public static PortUse Portmap { get; } = new("the port mapper", "", 111, "rpcbind");

    /// <summary>Whether this process could use the port now.</summary>
    public static bool IsFree(IPEndPoint listen, SocketType type) => FindError(listen, type) is null;

    /// <summary>Binds the port and releases it again, to find problems early.</summary>
    /// <exception cref="StartException">The port cannot be used.</exception>
    public void Try(IPEndPoint listen, SocketType type)
    {
        if (FindError(listen, type) is { } error) throw Refusal(listen, error);
    }

    /// <summary>Explains why the port cannot be used, and what to do.</summary>
    /// <param name="error">The error of the attempt to listen.</param>
    public StartException Refusal(IPEndPoint listen, Exception error)
    {
        var socket = error;
        while (socket is not (null or SocketException)) socket = socket.InnerException;
        var problem = (socket as SocketException)?.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse => InUse(listen.Port),
            SocketError.AccessDenied when listen.Port <= PrivilegedMax =>
                $"ports below {PrivilegedMax + 1} require root or CAP_NET_BIND_SERVICE. {Other}",
            SocketError.AddressNotAvailable =>
                "this machine does not have that address. Set --listen to a local address, or to 0.0.0.0 for all",
            _ => error.Message,
        };
        return new StartException($"cannot listen on {listen} for {Purpose}: {problem}", error);
    }

    private string Other => Setting.Length == 0 ? "Omit --portmap" : $"Choose another port with {Setting}";

    private static SocketException? FindError(IPEndPoint listen, SocketType type)
    {
        using var socket = new Socket(listen.AddressFamily, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp);
        try
        {
            // Binds without listening, so that nobody can connect meanwhile.
            if (listen.AddressFamily == AddressFamily.InterNetworkV6) socket.DualMode = listen.Address.Equals(IPAddress.IPv6Any);
            socket.Bind(listen);
            return null;
        }
        catch (SocketException error)
        {
            return error;
        }
    }

    private string InUse(int port)
    {
        var owner = port == UsualPort ? $"probably {UsualOwner}" : "perhaps another nasgate";
        var stop = Setting.Length == 0
            ? "Omit --portmap to register NFS with rpcbind instead"
            : $"Stop it, or choose another port with {Setting}";
        return string.Create(CultureInfo.InvariantCulture, $"port {port} is already in use ({owner}). {stop}");
    }
}
