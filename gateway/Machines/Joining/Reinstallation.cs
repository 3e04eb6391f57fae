using Gateway.Machines.Members;
using Gateway.Replication.Control;

namespace Gateway.Machines.Joining;

/// <summary>
/// Gives the record of a dead machine to one that joins with its name and address. Only the key changes, so no volume changes its nodes:
/// they return empty, and are filled again (quorum-protocol.md §9.1). The old key is revoked, because no record has it any longer.
/// </summary>
/// <remarks>Refusals are <see cref="OperationException"/>s.</remarks>
internal sealed class Reinstallation(IControlPlane control)
{
    /// <summary>The machine whose place the request asks for; null if there is none.</summary>
    public static MachineRecord? FindFormer(JoinRequest request, string key, string address, IReadOnlyList<MachineRecord> all) =>
        all.Any(machine => machine.Key == key)
            ? null
            : all.FirstOrDefault(machine => (machine.Name, machine.Address, machine.Port) == (request.Name, address, request.Port));

    /// <summary>Changes nothing.</summary>
    /// <param name="isOnline">Whether the former machine runs.</param>
    public async Task RequireAsync(MachineRecord former, JoinRequest request, bool isOnline, CancellationToken cancellation)
    {
        var name = former.Name;
        if (isOnline) throw OperationException.Conflict($"the machine {name} is running: run join on another machine, or stop that one");
        if (former.State == MachineState.Leaving)
            throw OperationException.Conflict($"{name} is being removed: join again when nasgate machine list no longer shows it");
        if (former.Witness != request.Witness)
        {
            throw OperationException.Conflict(
                $"{name} is {(former.Witness ? "a witness: add --witness" : "not a witness: leave out --witness")}, "
                + $"or first run nasgate machine remove {name} on another machine");
        }

        // An empty node cannot vote. Its old disk may still exist, and would then be the way to a majority.
        var view = await MachineView.ReadAsync(control, cancellation);
        foreach (var (volume, record) in view.Volumes.Where(one => former.Nodes.Any(node => MachineView.Uses(one.Value, node.Name))))
        {
            if (record.Unchanged().IsHeldByMajorities(IsUp)) continue;

            throw OperationException.Conflict(
                $"volume {volume} has no majority without the old disk of {name}: start the machines that are offline; "
                + "if they are lost for good, see nasgate recover");
        }

        bool IsUp(string node) => view.MachineOf(node) is { } machine && machine.Name != name && view.Online.Contains(machine.Name);
    }

    /// <summary>Does nothing if the record was taken or is being removed meanwhile.</summary>
    public Task ReplaceAsync(MachineRecord former, JoinRequest request, string key, CancellationToken cancellation) =>
        new MachineRecords(control).ChangeAsync(
            former.Name,
            found => found.Key != former.Key || found.State == MachineState.Leaving
                ? found
                : found with { Key = key, Maintenance = false, Location = request.Location ?? found.Location },
            cancellation);
}
