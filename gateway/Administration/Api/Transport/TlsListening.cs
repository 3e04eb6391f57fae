using System.Net;
using System.Net.Security;
using Gateway.Administration.Api.Access;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Gateway.Administration.Api.Transport;

/// <summary>How the two ports of the API accept connections.</summary>
internal static class TlsListening
{
    private const byte TlsHandshake = 22;

    private static readonly TimeSpan FirstByteMax = TimeSpan.FromSeconds(30);

    /// <summary>For the network. One address gets only a part of the connections.</summary>
    public static void Always(ListenOptions listen, ConsoleCertificates certificates)
    {
        var slots = new FairSlots(total: 512, each: 64);
        listen.Use(next => async connection =>
        {
            using var slot = slots.TryTake(((IPEndPoint)connection.RemoteEndPoint!).Address.ToString());
            if (slot is not null) await next(connection);
        });
        UseTls(listen, certificates);
    }

    /// <summary>
    /// For loopback, where browsers and old scripts speak plain HTTP. Commands speak TLS on the same port, because any local user could
    /// listen there while the gateway is down.
    /// </summary>
    public static void IfAsked(ListenOptions listen, ConsoleCertificates certificates)
    {
        ConnectionDelegate plain = null!;
        listen.Use(secure => async connection =>
        {
            if (await PeekAsync(connection) is { } first) await (first == TlsHandshake ? secure : plain)(connection);
        });
        UseTls(listen, certificates);
        listen.Use(next => plain = next);
    }

    private static void UseTls(ListenOptions listen, ConsoleCertificates certificates)
    {
        listen.Protocols = HttpProtocols.Http1;
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = FirstByteMax,
            OnConnection = hello => ValueTask.FromResult(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = certificates.Choose(
                    hello.ClientHelloInfo.ServerName, !IPAddress.IsLoopback(((IPEndPoint)hello.Connection.LocalEndPoint!).Address)),
            }),
        });
    }

    /// <summary>Null if the client disconnects or sends nothing.</summary>
    private static async Task<byte?> PeekAsync(ConnectionContext connection)
    {
        using var limit = new CancellationTokenSource(FirstByteMax);
        try
        {
            var bytes = (await connection.Transport.Input.ReadAsync(limit.Token)).Buffer;
            byte? first = bytes.IsEmpty ? null : bytes.FirstSpan[0];
            connection.Transport.Input.AdvanceTo(bytes.Start);
            return first;
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            return null;
        }
    }
}
