namespace Gateway.Cluster.Machines.Disks;

/// <summary>The nodes of a running <c>up</c>, which gets one more for each disk that is added.</summary>
/// <remarks>Any thread may read. Changes come one at a time.</remarks>
internal interface IMachineDisks
{
    IReadOnlyList<MachineNode> Nodes { get; }

    /// <summary>The port at which other machines reach a node; null if this machine is alone.</summary>
    int? PortOf(MachineNode node);

    /// <summary>Starts a node whose link exists. Completes when volumes can use it.</summary>
    /// <param name="node">Has the name of its slot.</param>
    /// <returns>The node with the name that it has got.</returns>
    /// <exception cref="StartException">Nothing has changed.</exception>
    Task<MachineNode> AddAsync(MachineNode node, CancellationToken cancellation);

    /// <summary>Stops a node that no volume uses, and deletes its directory.</summary>
    Task RemoveAsync(MachineNode node, CancellationToken cancellation);
}
