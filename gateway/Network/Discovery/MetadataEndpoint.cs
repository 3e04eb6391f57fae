using System.Net;
using Gateway.Network.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Discovery;

/// <summary>The HTTP port from which Windows gets the name of a computer that it has discovered.</summary>
internal sealed class MetadataEndpoint(WebApplication application, WsdDevice device) : IAsyncDisposable
{
    public const int UsualPort = 5357;

    private static readonly PortUse Use = new("WS-Discovery", "");

    private readonly int _port = new Uri(application.Urls.First()).Port;

    public WsdDevice Device => device;

    /// <summary>Takes any free port if the usual one is in use. Clients learn the port from the announcement.</summary>
    /// <param name="admits">Tells whether an address is on one of the links. Any thread.</param>
    /// <exception cref="StartException">No port can be opened.</exception>
    public static async Task<MetadataEndpoint> ListenAsync(
        IPAddress listen, WsdDevice device, Func<IPAddress, bool> admits, ILoggerFactory loggers, int port = UsualPort)
    {
        try
        {
            var application = await HttpEndpoint.ListenAsync(
                new IPEndPoint(listen, port), Use,
                routes => routes.Run(http => MetadataExchange.AnswerAsync(http, device, admits)), loggers);
            return new MetadataEndpoint(application, device);
        }
        catch (StartException) when (port != 0)
        {
            return await ListenAsync(listen, device, admits, loggers, 0);
        }
    }

    public string UrlAt(IPAddress address) => $"http://{new IPEndPoint(address, _port)}/{device.Computer.Id}";

    public ValueTask DisposeAsync() => application.DisposeAsync();
}
