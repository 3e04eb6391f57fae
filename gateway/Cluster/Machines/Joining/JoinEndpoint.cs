using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets;
using Gateway.Telemetry.Audit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// The HTTPS port on which a machine answers <c>join</c>. It is not the port of the API, which may be disabled or have a certificate of
/// another authority.
/// </summary>
internal static class JoinEndpoint
{
    public const string AuthorityPath = "/v1/authority";
    public const string CheckPath = "/v1/check";
    public const string JoinPath = "/v1/join";
    public const string MovePath = "/v1/move";
    public const string RevokedPath = "/v1/revoked/";

    /// <returns>Disposing it closes the port.</returns>
    /// <exception cref="StartException">The port is in use.</exception>
    public static async Task<IAsyncDisposable> ListenAsync(
        IPEndPoint endPoint, MachineDirectory directory, Admission admission, AuditTrail audit, ILoggerFactory loggers)
    {
        var replies = new JoinReplies(admission, audit, loggers.CreateLogger<Admission>());
        var application = AdminEndpoint.Build(endPoint, listen => UseTls(listen, directory), loggers);
        application.Run(replies.ReplyAsync);
        return await HttpEndpoint.StartAsync(application, endPoint, MachinePlace.Use);
    }

    // Connections are rare, so each reads the files, and a renewed certificate needs no notification.
    private static void UseTls(ListenOptions listen, MachineDirectory directory)
    {
        listen.Protocols = HttpProtocols.Http1;
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = _ => ValueTask.FromResult(new SslServerAuthenticationOptions
            {
                EnabledSslProtocols = SslProtocols.Tls13,
                ServerCertificateContext = SslStreamCertificateContext.Create(
                    X509Certificate2.CreateFromPemFile(directory.CertificateFile, directory.KeyFile), null, offline: true),
            }),
        });
    }
}
