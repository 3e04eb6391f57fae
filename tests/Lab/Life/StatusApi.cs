using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using Gateway.Lab.Life.World;

namespace Gateway.Lab.Life;

/// <summary>Reads the status as a monitoring system does. A command for each look would take the processors from the machines.</summary>
internal sealed class StatusApi(Site site, string token)
{
    private static readonly IPEndPoint Console = new(IPAddress.Loopback, 8080);
    private static readonly TimeSpan ReplyMax = TimeSpan.FromSeconds(30);

    /// <summary>What <c>machine list --json</c> prints on a machine. Without an answer, it is a string that says why.</summary>
    public async Task<JsonElement> MachinesAsync(Machine machine)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, stop) => ConnectAsync(machine, stop) };
        using var client = new HttpClient(handler) { Timeout = ReplyMax };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        try
        {
            return await client.GetFromJsonAsync<JsonElement>(new Uri($"http://{Console}/api/v1/machines"));
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or TaskCanceledException)
        {
            return JsonSerializer.SerializeToElement(failure.Message);
        }
    }

    private async ValueTask<Stream> ConnectAsync(Machine machine, CancellationToken stop)
    {
        var socket = NetworkNamespace.Enter(
            "/var/run/netns/" + site.Lab.PrefixOf(machine.Number)[^1], () => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        try
        {
            await socket.ConnectAsync(Console, stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
