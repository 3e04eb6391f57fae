using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Gateway.Network.Addresses;
using k8s;
using k8s.Models;

namespace Gateway.Kubernetes.Services;

/// <summary>What the owner of a volume writes into the EndpointSlice of its Service.</summary>
/// <param name="Nodes">The nodes of all volumes, with commas. The chart refuses to take them away.</param>
internal sealed record SliceOwner(ulong Epoch, string Nodes);

/// <summary>The EndpointSlice of one volume, as one gateway reads and writes it (ADR 47).</summary>
/// <param name="address">The address of this pod.</param>
/// <param name="machine">Its Node, which traffic policies need; null if unknown.</param>
internal sealed class OwnerSlice(IKubernetes api, ServiceName service, IPAddress address, string? machine)
{
    public const string EpochAnnotation = "nasgate.io/epoch";
    public const string NodesAnnotation = "nasgate.io/nodes";

    /// <summary>Whether the slice had this pod's address when it was last read or written.</summary>
    public bool LeadsHere { get; private set; }

    /// <summary>
    /// Points the slice at this pod if it owns the volume. Ownership is confirmed after the read, and the write fails if the slice has
    /// changed since. Every owner changes at least the epoch. So no owner overwrites a later one.
    /// </summary>
    /// <param name="confirm">Returns null unless this gateway has owned the volume at some moment during the call.</param>
    /// <returns>The owner, if the slice was written.</returns>
    public async Task<SliceOwner?> UpdateAsync(Func<Task<SliceOwner?>> confirm, CancellationToken stop)
    {
        var slice = await api.DiscoveryV1.ReadNamespacedEndpointSliceAsync(service.Name, service.Namespace, cancellationToken: stop);
        var family = address.AddressFamily == AddressFamily.InterNetworkV6 ? "IPv6" : "IPv4";
        if (slice.AddressType != family) throw new IOException($"the Service has {slice.AddressType}, and this pod {family}: set ipFamily");

        LeadsHere = slice.Endpoints is [{ Addresses: [var only] }] && only == address.ToString();
        if (await confirm() is not { } owner) return null;

        var epoch = owner.Epoch.ToString(CultureInfo.InvariantCulture);
        if (LeadsHere && slice.GetAnnotation(EpochAnnotation) == epoch && slice.GetAnnotation(NodesAnnotation) == owner.Nodes) return null;

        slice.SetAnnotation(EpochAnnotation, epoch);
        slice.SetAnnotation(NodesAnnotation, owner.Nodes);
        slice.Endpoints = [new V1Endpoint { Addresses = [address.ToString()], NodeName = machine, Conditions = new() { Ready = true } }];
        await api.DiscoveryV1.ReplaceNamespacedEndpointSliceAsync(
            slice, service.Name, service.Namespace, fieldManager: "nasgate", cancellationToken: stop);
        LeadsHere = true;
        return owner;
    }
}
