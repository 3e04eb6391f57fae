using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Gateway.Admin;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>Asks the gateway on this machine what needs no secret.</summary>
internal static class AdminClient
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

    // No time limit: a verification of all content takes as long as reading it. A person who has waited long enough can stop the command.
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
                throw new SettingException((await response.Content.ReadAsStringAsync(stop)).Trim());
            if (response.StatusCode == HttpStatusCode.ServiceUnavailable)
                throw new StartException((await response.Content.ReadAsStringAsync(stop)).Trim());

            if (!response.IsSuccessStatusCode)
                throw new StartException($"port {port} of this machine answered {(int)response.StatusCode} to {path}");

            await using var body = await response.Content.ReadAsStreamAsync(stop);
            return await JsonSerializer.DeserializeAsync(body, type, stop)
                ?? throw new StartException("the gateway answered with nothing");
        }
        catch (HttpRequestException error)
        {
            throw new StartException($"no gateway answers on port {port} of this machine: {error.Message}", error);
        }
        catch (IOException error)
        {
            throw new StartException($"the gateway on port {port} ended in the middle of its answer", error);
        }
        catch (JsonException error)
        {
            throw new StartException($"what answers on port {port} of this machine is no gateway", error);
        }
    }
}
