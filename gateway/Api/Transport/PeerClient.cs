using System.Net.Http.Json;
using System.Text.Json;
using Gateway.Cluster;
using Gateway.Hosting;

namespace Gateway.Api.Transport;

/// <summary>Sends a request to one other gateway. Any thread.</summary>
internal sealed class PeerClient(GatewayParts gateway) : IDisposable
{
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromSeconds(1);

    private readonly Lazy<HttpClient> _client = new(() => ClusterKey.Connect(gateway.Secret));

    /// <summary>Null if the gateway does not answer in time, or refuses.</summary>
    public async Task<T?> TryAskAsync<T>(ApiCall call, KnownGateway other, string target, TimeSpan patience)
        where T : class
    {
        if (other is not { GoneSince: null, Record.Console: not null }) return null;

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted);
        limit.CancelAfter(patience);
        try
        {
            using var request = RequestOf(call, other, HttpMethod.Get, target);
            using var response = await _client.Value.SendAsync(request, limit.Token);
            return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<T>(ApiJson.Options, limit.Token);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or JsonException)
        {
            return null;
        }
    }

    /// <summary>An answer may take hours. So this waits as long as the other gateway is known to live.</summary>
    public async Task ForwardAsync(ApiCall call, KnownGateway other, string hint)
    {
        using var request = RequestOf(call, other, HttpMethod.Parse(call.Http.Request.Method), call.Target);
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted);
        await using var watch = gateway.Time.CreateTimer(CancelIfGone, null, WatchPeriod, WatchPeriod);
        try
        {
            await Forwarding.RunAsync(_client.Value, request, call.Http, gone.Token);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            var cause = error is HttpRequestException ? $": {error.Message}" : "";
            throw new ApiException(503, $"gateway {other.Name} must answer this, and does not{cause}", hint);
        }

        void CancelIfGone(object? _)
        {
            if (gateway.Gateways.Find(other.Name) is not { GoneSince: null }) gone.Cancel();
        }
    }

    public void Dispose()
    {
        if (_client.IsValueCreated) _client.Value.Dispose();
    }

    private static HttpRequestMessage RequestOf(ApiCall call, KnownGateway other, HttpMethod method, string target) =>
        new(method, $"https://{new Uri(other.Record.Console!).Authority}{Route.Prefix}{target}")
        {
            Headers = { Authorization = new("Bearer", call.Api.Logons.Tokens.SealBriefly(call.Identity with { IsForwarded = true })) },
        };
}
