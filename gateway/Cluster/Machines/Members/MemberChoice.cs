using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Quorum;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Chooses the members that a volume should have: one node on each of three machines, as far as there are any (ADR 39).</summary>
/// <param name="up">The nodes that respond to the owner of the volume.</param>
internal sealed class MemberChoice(MachineView view, IReadOnlySet<string> up)
{
    private const int UsualSize = 3;

    /// <summary>Uses only machines that are available, because a new volume waits for all its members. Empty if there are none.</summary>
    public static IReadOnlyList<VolumeMember> ForNewVolume(MachineView view)
    {
        var available = view.Machines.Where(view.IsAvailable).ToList();
        var own = available.Select(machine => machine.FirstNodes).Where(nodes => nodes.Count > 1).SelectMany(nodes => nodes)
            .Select(node => node.Name);
        return new MemberChoice(view, new HashSet<string>()).Choose([.. own.Select(node => new VolumeMember(node, 0))], available);
    }

    /// <summary>Returns null if the cluster has no machine records.</summary>
    /// <exception cref="OperationException">No machine is available, or its node is not registered.</exception>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<IReadOnlyList<NodeAddress>?> FindNodesForNewVolumeAsync(
        IControlPlane control, INodeResolver resolver, CancellationToken cancellation)
    {
        var view = await MachineView.ReadAsync(control, cancellation);
        if (view.Machines.Count == 0) return null;

        var nodes = new List<NodeAddress>();
        foreach (var member in ForNewVolume(view))
        {
            var node = await resolver.FindAsync(member.NodeId, cancellation)
                ?? throw new OperationException(ErrorCode.Unavailable, $"node {member.NodeId} is not registered; try again");
            nodes.Add(node with { Witness = member.Witness });
        }

        return nodes.Count > 0 ? nodes : throw new OperationException(
            ErrorCode.Unavailable, "no machine can take a new volume: all are offline or in maintenance", "see nasgate machine list");
    }

    /// <summary>True for a node of a machine that is being removed, or that has been.</summary>
    public bool IsLeaving(string node) => view.MachineOf(node) is { } machine ? machine.State == MachineState.Leaving : !up.Contains(node);

    /// <summary>The machines that could be given a copy of the volume, whether or not they are available now.</summary>
    public IEnumerable<MachineRecord> SparesOf(VolumeRecord volume) => view.Machines.Where(machine =>
        machine.State == MachineState.Member && !machine.Nodes.Any(node => volume.Declined?.Contains(node.Name) == true));

    /// <summary>The number of machines that the members are on.</summary>
    public int CountMachines(IEnumerable<VolumeMember> members) => members.DistinctBy(HostOf).Count();

    /// <summary>Keeps as many of the members as possible. Empty if no machine is left that stores content.</summary>
    /// <param name="spares">The machines that may join. Those that have a member already are ignored.</param>
    public IReadOnlyList<VolumeMember> Choose(IReadOnlyList<VolumeMember> members, IEnumerable<MachineRecord> spares)
    {
        // An administrator may have spread the volume over more machines.
        var size = Math.Max(UsualSize, CountMachines(members));
        var staying = members.Where(member => !IsLeaving(member.NodeId))
            .OrderBy(member => (member.Witness, !up.Contains(member.NodeId), SlotOf(member))).ToList();
        var chosen = staying.DistinctBy(HostOf).ToList();
        var joining = JoinersOf(spares, staying);
        chosen.AddRange(joining[false].Take(size - chosen.Count));
        var witnessesLeft = (size - 1) / 2 - chosen.Count(member => member.Witness);
        chosen.AddRange(joining[true].Take(Math.Min(size - chosen.Count, witnessesLeft)));

        // Until the third machine comes, two nodes on the first one let the volume survive the loss of the second.
        chosen.AddRange([.. staying.Except(chosen).Take(UsualSize - chosen.Count)]);

        // A witness beside a single copy protects nothing, and its loss would stop the volume.
        var data = chosen.Where(member => !member.Witness).ToList();
        return [.. data, .. chosen.Where(member => member.Witness).Take(data.Count - 1)];
    }

    // By whether they are witnesses, those with the fewest copies first.
    private ILookup<bool, VolumeMember> JoinersOf(IEnumerable<MachineRecord> spares, List<VolumeMember> staying) => spares
        .Where(machine => machine.Nodes.Count > 0 && staying.All(member => view.MachineOf(member.NodeId) != machine))
        .Select(machine => new VolumeMember(machine.Nodes[0].Name, 0) { Witness = machine.Witness })
        .OrderBy(member => view.CountUses(member.NodeId))
        .ToLookup(member => member.Witness);

    // A node that belongs to no machine counts as a machine of its own.
    private (string? Machine, string? Node) HostOf(VolumeMember member) =>
        view.MachineOf(member.NodeId) is { } machine ? (machine.Name, null) : (null, member.NodeId);

    // All volumes keep the same node of a machine, so that its other nodes become free.
    private int SlotOf(VolumeMember member) => view.MachineOf(member.NodeId)?.Nodes.First(node => node.Name == member.NodeId).Slot ?? 0;
}
