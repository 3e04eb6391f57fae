using System.Net;
using Gateway.Cluster.Records;
using Gateway.Network.Addresses;
using Gateway.Settings;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>
/// Publishes the host name and the addresses of this machine in a Lease, from which the controller admits it to claims. The Node does not
/// have them: gateways may see the address of a bridge or a tunnel (ADR 47).
/// </summary>
internal sealed class MachineLease : IAsyncDisposable
{
    public const string Label = "nasgate.io/machine";
    public const string AddressesAnnotation = "nasgate.io/addresses";

    /// <summary>A bridge appears with the machine's first pod.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>The Lease may have been deleted with a Node that has since registered again.</summary>
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(5);

    private readonly TimeProvider _time;
    private readonly IKubernetes _api;
    private readonly string _space;
    private readonly string _machine;
    private readonly BackgroundLoop _loop;
    private string? _published;
    private long _publishedAt;

    public MachineLease(IKubernetes api, string space, string machine, BackgroundLoops loops, ILogger logger)
    {
        (_api, _space, _machine, _time) = (api, space, machine, loops.Time);
        _loop = new BackgroundLoop("publish the addresses of this machine", loops, logger) { IsExpected = KubernetesApi.IsFailure };
        _loop.Start(PublishAsync);
    }

    public static ClaimMachine Read(V1Lease lease) =>
        new(lease.Name(), lease.Spec?.HolderIdentity ?? "", lease.GetAnnotation(AddressesAnnotation)?.Split(',') ?? []);

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    // In IPVS mode, kube-proxy gives one device the addresses of all Services.
    private static IEnumerable<IPAddress> ListAddresses() =>
        HostAddresses.List().Where(own => own.Device != "kube-ipvs0").Select(own => own.Address).Where(AddressSettings.IsGlobal);

    private async Task<TimeSpan> PublishAsync(CancellationToken stop)
    {
        var addresses = string.Join(',', ListAddresses().Distinct());
        if (addresses == _published && _time.GetElapsedTime(_publishedAt) < RepeatAfter) return Period;

        var node = await _api.CoreV1.ReadNodeAsync(_machine, cancellationToken: stop);
        var lease = new V1Lease { Metadata = new() { Name = _machine }, Spec = new() { HolderIdentity = Dns.GetHostName() } }.Initialize();
        lease.SetLabel(Label, "true");
        lease.SetAnnotation(AddressesAnnotation, addresses);

        // Kubernetes deletes the Lease with its Node.
        lease.AddOwnerReference(new V1OwnerReference { ApiVersion = "v1", Kind = V1Node.KubeKind, Name = _machine, Uid = node.Uid() });
        await _api.CoordinationV1.PatchNamespacedLeaseAsync(
            new V1Patch(lease, V1Patch.PatchType.ApplyPatch), _machine, _space, fieldManager: "nasgate", force: true,
            cancellationToken: stop);
        (_published, _publishedAt) = (addresses, _time.GetTimestamp());
        return Period;
    }
}
