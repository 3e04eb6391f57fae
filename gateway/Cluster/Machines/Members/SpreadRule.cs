using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Makes the layout of a spread volume follow the machines: each brings its space, and takes it away when it is removed.</summary>
internal static class SpreadRule
{
    /// <summary>A node for each disk that the volume does not use, unless an administrator has taken it out.</summary>
    public static IEnumerable<JoiningNode> FindJoining(MachineView view, VolumeRecord volume) =>
        from machine in view.Machines
        where view.IsAvailable(machine) && !machine.Witness
        from disk in machine.Nodes.GroupBy(node => node.Disk)
        where !disk.Any(node => MachineView.Uses(volume, node.Name) || volume.Declined?.Contains(node.Name) == true)
        select new JoiningNode(disk.First().Name);

    /// <summary>Null if the layout is as it should be.</summary>
    /// <param name="up">The nodes that respond to the owner of the volume.</param>
    public static LayoutRequest? Next(MachineView view, VolumeRecord volume, IReadOnlySet<string> up)
    {
        // Alone, so that a removal which is refused cannot keep out the machine that would allow it.
        if (FindJoining(view, volume).Concat(FindUnnamed(view, volume.Layout!)).ToList() is { Count: > 0 } joining)
            return new LayoutRequest { Joins = joining, Locate = node => view.LocationOf(node, volume.Layout) };

        var leaves = (
            from node in volume.Layout!.Nodes
            let machine = view.MachineOf(node.Name)
            where machine is { State: MachineState.Leaving }
            let state = up.Contains(node.Name) || view.Online.Contains(machine.Name) ? StorageState.Leaving : StorageState.Lost
            where node.State != state && node.State != StorageState.Lost
            select (node.Name, state)).ToList();
        return leaves.Count == 0 ? null : new LayoutRequest { Leaves = leaves };
    }

    // Nodes from before the first invitation. Beside the later disks of their machine, they would count as another host.
    private static IEnumerable<JoiningNode> FindUnnamed(MachineView view, VolumeLayout layout) =>
        from node in layout.Nodes
        where node is { Location: NodeAddress.OwnHost, State: StorageState.Active }
        let location = view.LocationOf(node.Name, layout)
        where location is not (null or NodeAddress.OwnHost)
        select new JoiningNode(node.Name, location);
}
