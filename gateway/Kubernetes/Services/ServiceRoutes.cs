using System.Net;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>Follows the Services of the volumes in a namespace, and the pods that they lead to. Any thread.</summary>
internal sealed class ServiceRoutes : IAsyncDisposable
{
    private const string Label = "nasgate.io/volume";

    private readonly ObjectWatch<V1Service> _services;
    private readonly ObjectWatch<V1EndpointSlice> _slices;

    public ServiceRoutes(IKubernetes api, string space, BackgroundLoops loops, ILogger logger)
    {
        (_services, _slices) = (new(loops, logger), new(loops, logger));
        _services.Start(api, space, Label, () => Changed?.Invoke());
        _slices.Start(api, space, Label, () => Changed?.Invoke());
    }

    /// <summary>Handlers must not block or throw.</summary>
    public event Action? Changed;

    /// <summary>The owner's pod for each address and port of a Service. Services can share an external address.</summary>
    public Dictionary<IPEndPoint, IPAddress> List()
    {
        var routes = new Dictionary<IPEndPoint, IPAddress>();
        foreach (var service in _services.Known?.Values ?? [])
        {
            if (_slices.Known?.GetValueOrDefault(service.Name())?.Endpoints is not [{ Addresses: [var owner] }]) continue;

            foreach (var end in EndsOf(service)) routes[end] = IPAddress.Parse(owner);
        }

        return routes;
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        await _slices.DisposeAsync();
    }

    // Where ipMode is Proxy, kube-proxy does not translate the address of the load balancer.
    private static IEnumerable<IPEndPoint> EndsOf(V1Service service) =>
        from address in (service.Status?.LoadBalancer?.Ingress ?? []).Where(ingress => ingress.IpMode != "Proxy")
            .Select(ingress => ingress.Ip).Prepend(service.Spec.ClusterIP)
        where IPAddress.IsValid(address)
        from port in service.Spec.Ports
        select new IPEndPoint(IPAddress.Parse(address), port.Port);
}
