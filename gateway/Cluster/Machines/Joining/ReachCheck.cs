using System.Net;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Tries the ports of a new machine from this one, and finds the ports of the cluster that the new machine must reach.</summary>
internal sealed class ReachCheck(IControlPlane control, MachineRecord own, TimeProvider time)
{
    /// <exception cref="OperationException">A port of the new machine is blocked.</exception>
    public async Task<IReadOnlyList<ReachableMachine>> RunAsync(
        JoinRequest request, IPAddress address, IReadOnlyList<MachineRecord> others, CancellationToken cancellation)
    {
        var reaching = Task.WhenAll(others.Select(other => ProbeAsync(other, cancellation)));
        var open = await PortProbe.FindOpenAsync(address, request.Ports, time, cancellation);
        var machines = await reaching;
        return request.Ports.Except(open).ToList() is [_, ..] blocked
            ? throw OperationException.Conflict(
                $"{own.Name} ({own.Address}) cannot reach {PortProbe.Describe(blocked)} of this machine ({address}): "
                + $"allow TCP {PortProbe.Needed(new MachinePorts(request.Port), blocked)} in this machine's firewall")
            : machines;
    }

    private async Task<ReachableMachine> ProbeAsync(MachineRecord machine, CancellationToken cancellation)
    {
        var range = machine.Ports;
        List<int> ports = [range.Join, range.EtcdClient, range.EtcdPeer, .. machine.Nodes.Select(node => range.Node(node.Slot))];

        // Gateways call each other's API.
        var gateway = await control.ReadAsync(GatewayRecord.Prefix + machine.Name, cancellation);
        if (gateway is not null && Uri.TryCreate(KnownGateways.Read(gateway).Console, UriKind.Absolute, out var api) && !api.IsLoopback)
            ports.Add(api.Port);
        return new ReachableMachine(machine, await PortProbe.FindOpenAsync(IPAddress.Parse(machine.Address), ports, time, cancellation));
    }
}
