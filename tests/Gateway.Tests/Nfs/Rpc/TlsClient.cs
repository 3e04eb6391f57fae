using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Tests.Nfs.Rpc;

/// <summary>The client's side of RFC 9289.</summary>
internal static class TlsClient
{
    public static byte[] Probe(uint procedure = 0) =>
        RpcSocket.Marked([.. new uint[] { 9, 0, 2, Nfs3Protocol.Program, 3, procedure, (uint)RpcAuthFlavor.Tls, 0, 0, 0 }.SelectMany(RpcSocket.UInt32)]);

    public static async Task ProbeAsync(this RpcSocket socket)
    {
        await socket.SendAsync(Probe());
        byte[] expected = [.. new uint[] { 9, 1, 0, 0, 8 }.SelectMany(RpcSocket.UInt32), .. "STARTTLS"u8, 0, 0, 0, 0];
        Assert.That(await socket.ReceiveAsync(), Is.EqualTo(expected));
    }

    /// <param name="authority">The only one that is trusted, as PEM.</param>
    public static async Task StartTlsAsync(this RpcSocket socket, string authority, Action<SslClientAuthenticationOptions>? adjust = null, Stream? below = null)
    {
        await socket.ProbeAsync();
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { X509Certificate2.CreateFromPem(authority) },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        };
        adjust?.Invoke(options);
        socket.Tls = new SslStream(below ?? new NetworkStream(socket.Socket));
        await socket.Tls.AuthenticateAsClientAsync(options);
    }
}
