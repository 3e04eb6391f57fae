using System.Net;
using Gateway.Network.Sockets;
using Gateway.Protocol.WsDiscovery;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Gateway.Network.Discovery;

/// <summary>Answers the Get of WS-Transfer, the only request of the <see cref="MetadataEndpoint"/>.</summary>
internal static class MetadataExchange
{
    public static async Task AnswerAsync(HttpContext http, WsdDevice device, Func<IPAddress, bool> admits)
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
