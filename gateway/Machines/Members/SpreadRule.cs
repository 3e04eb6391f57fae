using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Machines.Members;

/// <summary>Makes the layout of a spread volume follow the machines: each brings its space, and takes it away when it is removed.</summary>
internal static class SpreadRule
{
    /// <summary>One node of each machine that has none in the volume, unless an administrator has taken it out.</summary>
    public static IEnumerable<JoiningNode> FindJoining(MachineView view, VolumeRecord volume) => view.Machines
        .Where(machine => view.IsAvailable(machine) && machine is { Witness: false, Nodes.Count: > 0 })
        .Where(machine => !machine.Nodes.Any(node => MachineView.Uses(volume, node.Name) || volume.Declined?.Contains(node.Name) == true))
        .Select(machine => new JoiningNode(machine.Nodes[0].Name));

    /// <summary>Null if the layout is as it should be.</summary>
    /// <param name="up">The nodes that respond to the owner of the volume.</param>
    public static LayoutRequest? Next(MachineView view, VolumeRecord volume, IReadOnlySet<string> up)
    {
        // Alone, so that a removal which is refused cannot keep out the machine that would allow it.
        if (FindJoining(view, volume).ToList() is { Count: > 0 } joining)
            return new LayoutRequest { Joins = joining, Locate = view.LocationOf };

        var leaves = (
            from node in volume.Layout!.Nodes
            let machine = view.MachineOf(node.Name)
            where machine is { State: MachineState.Leaving }
            let state = up.Contains(node.Name) || view.Online.Contains(machine.Name) ? StorageState.Leaving : StorageState.Lost
            where node.State != state && node.State != StorageState.Lost
            select (node.Name, state)).ToList();
        return leaves.Count == 0 ? null : new LayoutRequest { Leaves = leaves };
    }
}
