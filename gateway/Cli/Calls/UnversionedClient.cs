using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Gateway.Cluster.Reports;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>Calls the unversioned routes on loopback, which need no credentials. It is the fallback of <see cref="Reports"/>.</summary>
internal static class UnversionedClient
{
    public static Task<StatusReport> GetStatusAsync(int port, CancellationToken stop) =>
        AskAsync(port, "/api/status", HttpMethod.Get, StatusJson.Default.StatusReport, stop);

    public static Task<VerifyReport> VerifyAsync(int port, string? path, CancellationToken stop)
    {
        var query = path is null ? "" : "?path=" + Uri.EscapeDataString(path);
        return AskAsync(port, "/api/verify" + query, HttpMethod.Post, VerifyJson.Default.VerifyReport, stop);
    }

    public static Task<HealReport> HealAsync(int port, string? path, bool now, CancellationToken stop)
    {
        var query = path is null ? "" : "&path=" + Uri.EscapeDataString(path);
        return AskAsync(port, $"/api/heal?now={now}{query}", HttpMethod.Post, HealJson.Default.HealReport, stop);
    }

    // No time limit: verifying all content takes as long as reading it. The user can interrupt the command.
    internal static HttpClient Open() => new() { Timeout = Timeout.InfiniteTimeSpan };

    private static async Task<T> AskAsync<T>(
        int port, string path, HttpMethod method, JsonTypeInfo<T> type, CancellationToken stop)
    {
        using var client = Open();
        using var request = new HttpRequestMessage(method, $"http://{IPAddress.Loopback}:{port}{path}");
        try
        {
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
            if (response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.BadRequest)
            {
                var code = response.StatusCode == HttpStatusCode.NotFound ? ErrorCode.NotFound : ErrorCode.Invalid;
                throw new SettingException((await response.Content.ReadAsStringAsync(stop)).Trim(), code);
            }

            if (response.StatusCode == HttpStatusCode.ServiceUnavailable)
                throw Unavailable((await response.Content.ReadAsStringAsync(stop)).Trim());
            if (!response.IsSuccessStatusCode)
                throw Unavailable($"port {port} of this machine answered {(int)response.StatusCode} to {path}");

            await using var body = await response.Content.ReadAsStreamAsync(stop);
            return await JsonSerializer.DeserializeAsync(body, type, stop)
                ?? throw Unavailable("the gateway sent an empty response");
        }
        catch (HttpRequestException error)
        {
            throw new StartException($"no gateway answers on port {port} of this machine: {error.Message}", error);
        }
        catch (IOException)
        {
            throw Unavailable($"the gateway on port {port} closed the connection before the response was complete");
        }
        catch (JsonException)
        {
            throw Unavailable($"the server on port {port} of this machine is not a gateway");
        }
    }

    private static OperationException Unavailable(string message) => new(ErrorCode.Unavailable, message);
}
