using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Recovery;

/// <summary>The records of the machines in a <see cref="ClusterRecovery"/>.</summary>
/// <param name="saved">The copy of the control plane.</param>
internal sealed class RecoveredMachines(RemainingMachines remaining, ControlValues saved)
{
    private readonly List<MachineRecord> _before =
    [
        .. saved.All.Keys.Where(key => key.StartsWith(MachineRecord.Prefix, StringComparison.Ordinal))
            .Select(key => MachineRecords.Read(key, saved.Find(key)!)),
    ];

    /// <summary>The machines that are not named. They are removed like dead ones, but their keys are revoked at once.</summary>
    public IReadOnlyList<MachineRecord> Abandoned => [.. _before.Where(machine => NamedAs(machine) is null)];

    /// <exception cref="OperationException">The records do not have a named machine, or have a later one of its name.</exception>
    public void RequireKnown()
    {
        if (remaining.Named.FirstOrDefault(named => !_before.Exists(machine => machine.Key == named.Key)) is not { } unknown) return;

        throw OperationException.Conflict(
            $"the newest records on the nodes do not have this {unknown.Name}: leave it out, or run the command on another machine");
    }

    /// <summary>Gives this machine its address and those of the others. Can be repeated.</summary>
    public MachineIdentity SaveIdentity()
    {
        var own = remaining.Own;
        var identity = remaining.Identity with { Own = own, Peers = [.. _before.Where(machine => machine.Key != own.Key).Select(After)] };
        remaining.Directory.WriteMoved(identity);
        return identity;
    }

    /// <summary>Writes all keys about machines into a new control plane.</summary>
    public async Task WriteAsync(IControlPlane control, CancellationToken cancellation)
    {
        foreach (var (key, value) in saved.All.Where(one => ControlKeys.Of(one.Key).Life == KeyLife.OfMachines))
            await control.CompareAndSetAsync(key, 0, value.ToJsonString(), cancellation);
        foreach (var machine in _before) await new MachineRecords(control).ChangeAsync(machine.Name, After, cancellation);
    }

    private MachineRecord? NamedAs(MachineRecord machine) => remaining.Named.FirstOrDefault(named => named.Key == machine.Key);

    private MachineRecord After(MachineRecord machine) =>
        NamedAs(machine) is { } named ? machine with { Address = named.Address } : machine with { State = MachineState.Leaving };
}
