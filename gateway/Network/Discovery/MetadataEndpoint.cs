using System.Net;
using Gateway.Network.Sockets;
using Gateway.Protocol.WsDiscovery;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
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
                routes => routes.Run(http => AnswerAsync(http, device, admits)), loggers);
            return new MetadataEndpoint(application, device);
        }
        catch (StartException) when (port != 0)
        {
            return await ListenAsync(listen, device, admits, loggers, 0);
        }
    }

    public string UrlAt(IPAddress address) => $"http://{new IPEndPoint(address, _port)}/{device.Computer.Id}";

    public ValueTask DisposeAsync() => application.DisposeAsync();

    /// <summary>Answers the Get of WS-Transfer, the only request.</summary>
    private static async Task AnswerAsync(HttpContext http, WsdDevice device, Func<IPAddress, bool> admits)
    {
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = WsdRequest.BytesMax;
        var (request, response) = (http.Request, http.Response);
        var isAdmitted = admits(http.Connection.RemoteIpAddress!.Unmapped);
        if (!isAdmitted || !HttpMethods.IsPost(request.Method) || request.Path != $"/{device.Computer.Id}")
        {
            response.StatusCode = isAdmitted ? StatusCodes.Status404NotFound : StatusCodes.Status403Forbidden;
        }
        else if (await ReadAsync(http) is { Action: WsdAction.Get } get)
        {
            var metadata = device.Computer.Metadata(device.NextStamp().MessageId, get);
            (response.ContentType, response.ContentLength) = ("application/soap+xml", metadata.Length);
            await response.Body.WriteAsync(metadata);
        }
        else
        {
            response.StatusCode = StatusCodes.Status400BadRequest;
        }
    }

    private static async Task<WsdRequest?> ReadAsync(HttpContext http)
    {
        try
        {
            using var body = new MemoryStream();
            await http.Request.Body.CopyToAsync(body);
            return WsdRequest.Read(body.ToArray());
        }
        catch (IOException)
        {
            // The request is too long or too slow, or the client has left.
            return null;
        }
    }
}
