namespace Gateway.Cluster.Machines.Failures;

/// <summary>All that decides which failures a cluster tolerates. Immutable.</summary>
/// <param name="Machines">The units that may fail: running machines or, in a cluster that does not know them, hosts or nodes.</param>
internal sealed record ClusterFacts(IReadOnlyList<string> Machines, IReadOnlyList<VolumeFacts> Volumes)
{
    /// <summary>Null if etcd does not run on these machines.</summary>
    public EtcdFacts? Etcd { get; init; }

    /// <summary>The same cluster with disks that never fill.</summary>
    public ClusterFacts WithRoom() => this with
    {
        Volumes =
        [
            .. Volumes.Select(volume => volume with
            {
                HasRoom = true,
                Copies = [.. volume.Copies.Select(copy => copy with { HasRoom = true })],
            }),
        ],
    };
}

/// <param name="Voters">How many there are.</param>
/// <param name="Working">The machines of those that can accept a write.</param>
internal sealed record EtcdFacts(int Voters, IReadOnlyList<string> Working);
