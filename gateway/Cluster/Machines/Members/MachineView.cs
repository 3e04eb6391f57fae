using Gateway.Cluster.Machines.Disks;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Machines.Members;

/// <summary>The machines of the cluster, and the volumes on their nodes. Immutable.</summary>
/// <param name="Machines">Ordered by name. Empty unless the cluster was built with <c>invite</c> and <c>join</c>.</param>
/// <param name="Online">The names of the machines that are running.</param>
/// <param name="Volumes">The control records, by the names of their volumes.</param>
internal sealed record MachineView(
    IReadOnlyList<MachineRecord> Machines, IReadOnlySet<string> Online, IReadOnlyDictionary<string, VolumeRecord> Volumes)
{
    public static readonly MachineView Empty = new([], new HashSet<string>(), new Dictionary<string, VolumeRecord>());

    /// <inheritdoc cref="MachinePresence.ReadTwins"/>
    public IReadOnlyDictionary<string, string> Twins { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="MachinePresence.ReadDisks"/>
    public IReadOnlyDictionary<string, IReadOnlyList<FailedDisk>> FailedDisks { get; init; } =
        new Dictionary<string, IReadOnlyList<FailedDisk>>();

    /// <summary>Reads the present state, for decisions that must not rest on a watch that lags.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable, or a record cannot be read.</exception>
    public static async Task<MachineView> ReadAsync(IControlPlane control, CancellationToken cancellation)
    {
        var machines = ReadMachines(await control.ListAsync(MachineRecord.Prefix, cancellation));
        if (machines.Count == 0) return Empty;

        var presences = await control.ListAsync(MachinePresence.Prefix, cancellation);
        var volumes = ReadVolumes(await control.ListAsync(VolumeRecords.Prefix, cancellation));
        return new MachineView(machines, MachinePresence.Read(presences), volumes) { FailedDisks = MachinePresence.ReadDisks(presences) };
    }

    /// <exception cref="ControlPlaneException">A record cannot be read.</exception>
    public static IReadOnlyList<MachineRecord> ReadMachines(ControlView view)
    {
        try
        {
            return MachineRecords.Read(view);
        }
        catch (StartException error)
        {
            throw new ControlPlaneException(error.Message, error);
        }
    }

    /// <inheritdoc cref="ReadMachines" path="/exception"/>
    public static IReadOnlyDictionary<string, VolumeRecord> ReadVolumes(ControlView view) => view.Values
        .Select(pair => (Name: pair.Key[VolumeRecords.Prefix.Length..], pair.Value))
        .ToDictionary(volume => volume.Name, volume => VolumeRecords.Read(volume.Name, volume.Value));

    /// <summary>The members and storage nodes of the volume, and the nodes that are about to become members.</summary>
    public static IEnumerable<string> NodesOf(VolumeRecord volume) =>
        volume.AllNodes().Union(volume.WantedMembers?.Select(member => member.NodeId) ?? []);

    public static bool Uses(VolumeRecord volume, string node) => NodesOf(volume).Contains(node);

    public MachineRecord? Find(string name) => Machines.FirstOrDefault(machine => machine.Name == name);

    /// <summary>Null if no machine has the node.</summary>
    public MachineRecord? MachineOf(string node) => Machines.FirstOrDefault(machine => machine.Nodes.Any(own => own.Name == node));

    /// <summary>The default location of a node: that of its machine's other nodes in the layout. Null if no machine has the node.</summary>
    public string? LocationOf(string node, VolumeLayout? layout) => MachineOf(node) is not { } machine ? null
        : machine.Nodes.Select(own => layout?.Find(own.Name)?.Location).FirstOrDefault(known => known is not (null or NodeAddress.OwnHost))
            ?? (machine.Location is null ? machine.Name : $"{machine.Location}/{machine.Name}");

    /// <summary>True if the machine may be given copies and volumes now.</summary>
    public bool IsAvailable(MachineRecord machine) =>
        machine is { State: MachineState.Member, Maintenance: false } && Online.Contains(machine.Name);

    public int CountUses(string node) => Volumes.Values.Count(volume => Uses(volume, node));

    /// <summary>The nodes that a machine with several nodes no longer needs. It always keeps one.</summary>
    public IReadOnlyList<MachineNode> SurplusOf(MachineRecord machine)
    {
        // Without volumes the first one is still to be created, and a machine alone has nothing that could replace its nodes.
        if (Volumes.Count == 0 || Machines.Count(other => other.State == MachineState.Member) < 2) return [];

        var unused = machine.FirstNodes.Where(node => CountUses(node.Name) == 0).ToList();
        return unused.Count == machine.FirstNodes.Count ? [.. unused.Skip(1)] : unused;
    }
}
