using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>The connection to a join port, and what its failures mean for the administrator.</summary>
internal static class JoinTransport
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(10);

    /// <param name="source">The address of this machine from which it connects.</param>
    /// <param name="trusts">Checks the certificate of the server.</param>
    public static SocketsHttpHandler CreateHandler(IPEndPoint server, IPAddress source, Func<X509Certificate2, bool> trusts) => new()
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectTimeout = ConnectMax,
        ConnectCallback = (_, cancellation) => ConnectAsync(server, source, cancellation),
        SslOptions = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = new X509ChainPolicy { DisableCertificateDownloads = true },
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown is X509Certificate2 certificate && trusts(certificate),
        },
    };

    public static OperationException Explain(IPEndPoint server, HttpRequestException error) => error switch
    {
        { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } } => new OperationException(
            ErrorCode.Unavailable,
            $"{server} refuses the connection: check the address, that nasgate runs there, and that a firewall allows TCP port "
            + $"{server.Port}; the port opens with the first nasgate invite"),
        { InnerException: SocketException cause } => Unreachable(server, cause.Message),
        { HttpRequestError: HttpRequestError.SecureConnectionError } => NotNasgate(server),
        _ => new OperationException(ErrorCode.Unavailable, $"the connection to {server} was lost: run the same command again"),
    };

    public static OperationException Unreachable(IPEndPoint server, string cause) => new(
        ErrorCode.Unavailable,
        $"cannot reach {server} ({cause}): check the address, and that the firewalls allow TCP {new MachinePorts(server.Port)}");

    public static OperationException NotNasgate(IPEndPoint server) => new(
        ErrorCode.Unauthenticated, $"the server at {server} is not a machine of this cluster: use the address that nasgate invite prints");

    private static async ValueTask<Stream> ConnectAsync(IPEndPoint server, IPAddress source, CancellationToken cancellation)
    {
        var socket = new Socket(source.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(source, 0));
            await socket.ConnectAsync(server, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
