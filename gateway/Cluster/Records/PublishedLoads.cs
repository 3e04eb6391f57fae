using System.Text.Json;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>Keys <c>alive/load/NAME</c>: the load of each running gateway. Not thread-safe.</summary>
/// <remarks>Calls throw <see cref="ControlPlaneException"/> if the control plane is unreachable.</remarks>
internal sealed class PublishedLoads(IControlPlane control) : IAsyncDisposable
{
    private const string Prefix = "alive/load/";

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(30);

    // A later version may publish more.
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    private IControlPresence? _presence;

    /// <summary>Does nothing while the key still has the value of this gateway's previous process.</summary>
    public async Task PublishAsync(GatewayLoad load, CancellationToken cancellation)
    {
        var json = JsonSerializer.Serialize(load, Json);
        if (_presence is not null && await _presence.UpdateAsync(json, cancellation)) return;

        await WithdrawAsync();
        _presence = await control.AnnounceAsync(Prefix + load.Gateway, json, TimeToLive, cancellation);
    }

    public async ValueTask WithdrawAsync()
    {
        if (_presence is not null) await _presence.DisposeAsync();
        _presence = null;
    }

    /// <summary>Ordered by the names of the gateways.</summary>
    /// <exception cref="JsonException">A value is invalid.</exception>
    public async Task<IReadOnlyList<GatewayLoad>> ListAsync(CancellationToken cancellation) =>
    [
        .. (await control.ListAsync(Prefix, cancellation)).Values.Values
            .Select(value => JsonSerializer.Deserialize<GatewayLoad>(value.Json, Json) ?? throw new JsonException("a load is null")),
    ];

    public ValueTask DisposeAsync() => WithdrawAsync();
}
