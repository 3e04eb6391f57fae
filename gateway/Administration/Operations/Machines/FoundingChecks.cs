using System.Net;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Hosting.Serving;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Machines;

/// <summary>Checks that a running <c>up</c> can become the first machine of a cluster, and describes that machine.</summary>
internal sealed class FoundingChecks(GatewayParts gateway)
{
    public static IPAddress Parse(string address) => SettingParsers.Address(address, out var parsed)
        ? parsed
        : throw OperationException.Invalid($"'{PlainText.Of(address)}' is not a valid IP address");

    public async Task<FirstMachine> DescribeAsync(NewInvitation wanted, IInvitingMachine first, CancellationToken cancellation)
    {
        var options = gateway.Options;
        var place = new MachinePlace(
            wanted.Name ?? MachinePlace.UsualName, ChooseAddress(wanted, options), new(wanted.Port ?? MachinePorts.UsualFirst));
        place.RequireValid();
        if (options.Addresses.Addresses.Count > 0)
        {
            throw OperationException.Conflict(
                "this gateway has --address, which the other machines would not know",
                "start it without, and use nasgate address add instead");
        }

        // Nodes elsewhere know the secret, but have no certificate.
        var own = first.Nodes.Select(node => node.Name).ToHashSet();
        var expected = await VolumeNodes.ListExpectedAsync(gateway.Control, cancellation);
        if (expected.FirstOrDefault(use => !own.Contains(use.Node)) is ({ } v, { } n))
            throw OperationException.Conflict($"the volume {v} uses the node {n}, which this process does not run", "replace it first");

        await PublishSharingAsync(gateway.Control, options, cancellation);
        return new FirstMachine(place, SharedSettings.Of(options));
    }

    private static IPAddress ChooseAddress(NewInvitation wanted, GatewayOptions options)
    {
        var given = wanted.Address is { } text ? Parse(text) : null;
        if (IPAddress.IsLoopback(options.Listen) && (given is null || !IPAddress.IsLoopback(given)))
            throw OperationException.Conflict("this gateway serves only its own machine", NetworkChoice.Advise(options));

        if (HostAddresses.List().Any(known => known.IsService && known.Address.Equals(given)))
            throw OperationException.Invalid($"{given} is a service address, which moves: use a fixed address of this machine");

        return given ?? (!options.Listen.IsAny ? options.Listen
            : IPAddress.TryParse(OwnAddress.Of(options).Host, out var found) ? found
            : throw OperationException.Conflict("this machine has no network address"));
    }

    /// <summary>Records the exports and shares of this gateway's settings in the control plane, unless that has some.</summary>
    // Exports and shares from this machine's settings would not apply at other gateways, whose defaults may admit more clients.
    private static async Task PublishSharingAsync(IControlPlane control, GatewayOptions options, CancellationToken cancellation)
    {
        if (!options.Exports.All(export => export.IsDefault()))
            await control.CompareAndSetAsync(ExportsRecord.Key, 0, SharingRecords.Write(options.Exports), cancellation);
        if (!options.Smb.Shares.All(share => share.IsDefault()))
            await control.CompareAndSetAsync(SharesRecord.Key, 0, SharingRecords.Write(options.Smb.Shares), cancellation);
    }
}
