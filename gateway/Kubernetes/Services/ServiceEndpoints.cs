using Gateway.Hosting;
using Gateway.Network.Addresses;
using k8s;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>Points the Services of the volumes that this gateway serves at its pod (ADR 47).</summary>
internal sealed class ServiceEndpoints : IAsyncDisposable
{
    /// <summary>Repairs a slice that others have changed. A standby reads too, so that its connection is open when it takes over.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>The time for the next owner to write the slice, and for kube-proxy to follow.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(3);

    private readonly IKubernetes _api = KubernetesApi.Connect();
    private readonly GatewayParts _gateway;
    private readonly ILogger _logger;
    private readonly (OwnerSlice Slice, BackgroundLoop Loop)[] _services;
    private readonly VolumeOwnership _ownership;

    private ServiceEndpoints(GatewayParts gateway, ILogger logger)
    {
        (_gateway, _logger) = (gateway, logger);
        _ownership = new VolumeOwnership(gateway, logger);
        _services = [.. gateway.Options.Addresses.Services.Select(Follow)];
        _ownership.Changed += Wake;

        // The first steps may have missed a change.
        Wake();
    }

    /// <exception cref="StartException">The process is not in a pod.</exception>
    public static ServiceEndpoints Start(GatewayParts gateway, ILoggerFactory loggers) =>
        new(gateway, loggers.CreateLogger<ServiceEndpoints>());

    /// <summary>Keeps the pod of an owner for a moment, so that late connections are refused and not lost.</summary>
    public async ValueTask DisposeAsync()
    {
        await _ownership.DisposeAsync();
        foreach (var (_, loop) in _services) await loop.DisposeAsync();
        _api.Dispose();
        if (_services.Any(service => service.Slice.LeadsHere)) await Task.Delay(Linger, _gateway.Time);
    }

    private (OwnerSlice, BackgroundLoop) Follow(ServiceName service)
    {
        var slice = new OwnerSlice(_api, service, _gateway.Options.Listen, Environment.GetEnvironmentVariable("NODE_NAME"));
        var loop = new BackgroundLoop($"update the EndpointSlice {service.Name}", _gateway.Loops, _logger)
        {
            IsExpected = KubernetesApi.IsFailure,
        };
        loop.Start(async stop =>
        {
            if (await slice.UpdateAsync(() => _ownership.ConfirmAsync(service.Volume, stop), stop) is { } owner)
                Log.ServiceLeadsHere(_logger, service.Name, service.Volume, owner.Epoch);
            return Period;
        });
        return (slice, loop);
    }

    private void Wake()
    {
        foreach (var (_, loop) in _services) loop.Wake();
    }
}
