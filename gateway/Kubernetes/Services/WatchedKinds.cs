using k8s;
using k8s.Models;

namespace Gateway.Kubernetes.Services;

/// <summary>The API calls that list and watch each kind of object.</summary>
internal static class WatchedKinds
{
    public static void Start(this ObjectWatch<V1Node> watch, IKubernetes api, Action changed) =>
        watch.Start(
            stop => api.CoreV1.ListNodeAsync(cancellationToken: stop),
            (version, failed, stop) => api.CoreV1.WatchListNodeAsync(
                resourceVersion: version, onError: failed, cancellationToken: stop),
            changed);

    public static void Start(this ObjectWatch<V1Lease> watch, IKubernetes api, string space, string label, Action changed) =>
        watch.Start(
            stop => api.CoordinationV1.ListNamespacedLeaseAsync(space, labelSelector: label, cancellationToken: stop),
            (version, failed, stop) => api.CoordinationV1.WatchListNamespacedLeaseAsync(
                space, labelSelector: label, resourceVersion: version, onError: failed, cancellationToken: stop),
            changed);

    public static void Start(this ObjectWatch<V1Service> watch, IKubernetes api, string space, string label, Action changed) =>
        watch.Start(
            stop => api.CoreV1.ListNamespacedServiceAsync(space, labelSelector: label, cancellationToken: stop),
            (version, failed, stop) => api.CoreV1.WatchListNamespacedServiceAsync(
                space, labelSelector: label, resourceVersion: version, onError: failed, cancellationToken: stop),
            changed);

    public static void Start(this ObjectWatch<V1EndpointSlice> watch, IKubernetes api, string space, string label, Action changed) =>
        watch.Start(
            stop => api.DiscoveryV1.ListNamespacedEndpointSliceAsync(space, labelSelector: label, cancellationToken: stop),
            (version, failed, stop) => api.DiscoveryV1.WatchListNamespacedEndpointSliceAsync(
                space, labelSelector: label, resourceVersion: version, onError: failed, cancellationToken: stop),
            changed);
}
