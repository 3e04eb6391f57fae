using System.Net;
using System.Net.Sockets;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets;
using Gateway.Settings;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Gateway.Administration.Api.Transport;

/// <summary>The port of the console and the API on the network.</summary>
internal sealed class HttpsEndpoint(WebApplication application) : IAsyncDisposable
{
    public int Port => new Uri(application.Urls.First()).Port;

    /// <exception cref="StartException">The configured port cannot be used.</exception>
    public static async Task<HttpsEndpoint> ListenAsync(
        GatewayOptions options, ConsoleCertificates certificates, RequestDelegate answer, ILoggerFactory loggers)
    {
        // Without --https-port, another program on the usual port must not prevent the gateway from starting.
        for (var port = options.Https.Port ?? HttpsOptions.UsualPort; ; port = 0)
        {
            var address = new IPEndPoint(options.Listen, port);
            var application = AdminEndpoint.Build(address, listen => TlsListening.Always(listen, certificates), loggers);
            application.Run(answer);
            try
            {
                await application.StartAsync();
                return new HttpsEndpoint(application);
            }
            catch (Exception error) when (error is IOException or SocketException)
            {
                await application.DisposeAsync();
                if (options.Https.Port is not null || port == 0) throw PortUse.Console.Refusal(address, error);
            }
        }
    }

    public ValueTask DisposeAsync() => application.DisposeAsync();
}
