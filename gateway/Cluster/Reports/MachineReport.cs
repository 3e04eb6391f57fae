namespace Gateway.Cluster.Reports;

/// <summary>What <c>nasgate machine list --json</c> prints. Scripts rely on the names.</summary>
/// <param name="Summary">Which failures the cluster tolerates, and the next step.</param>
/// <param name="Tolerates">How many more machines may fail, whichever they are. 0 unless the cluster was built with join.</param>
/// <param name="IsJoined">The cluster was built with invite and join.</param>
/// <param name="Machines">The machines, by name.</param>
internal sealed record MachineList(string Summary, int Tolerates, bool IsJoined, IReadOnlyList<MachineReport> Machines)
{
    /// <summary>
    /// The machines that are single points of failure. Null unless the cluster was built with join. Earlier versions do not send
    /// it.
    /// </summary>
    public IReadOnlyList<string>? Vital { get; init; }
}

/// <summary>The status of one machine.</summary>
internal sealed record MachineReport
{
    /// <summary>The name of the machine, and of its gateway.</summary>
    public required string Name { get; init; }

    /// <summary>The IP address at which the other machines reach it.</summary>
    public required string Address { get; init; }

    /// <summary>"joining", "member" or "leaving".</summary>
    public required string State { get; init; }

    /// <summary>It is running.</summary>
    public required bool IsUp { get; init; }

    /// <summary>It is the machine of the gateway that responds.</summary>
    public bool IsReporting { get; init; }

    /// <summary>Volumes and the leader of etcd are kept away from it.</summary>
    public bool IsInMaintenance { get; init; }

    /// <summary>"data", or "witness" for a machine that votes but stores no content.</summary>
    public required string Role { get; init; }

    /// <summary>"leader", "voter", "learner", "client", or "none" without etcd.</summary>
    public required string Etcd { get; init; }

    /// <summary>The volumes that its gateway serves.</summary>
    public required IReadOnlyList<string> Serves { get; init; }

    /// <summary>The copies of volumes on its nodes.</summary>
    public required IReadOnlyList<CopyReport> Copies { get; init; }

    /// <summary>What a machine that joins or leaves is waiting for; otherwise empty.</summary>
    public string Waits { get; init; } = "";

    /// <summary>What is wrong with the machine besides being switched off, such as a failed disk; otherwise empty.</summary>
    public string Problem { get; init; } = "";
}

/// <summary>The copy of a volume on a node of a machine.</summary>
/// <param name="State">
/// "caughtUp", "copying", "leaving", "unknown" if the owner does not report, or the state of a node that is not up.
/// </param>
internal sealed record CopyReport(string Volume, string Node, string State);

/// <summary>What the removal of a machine would do.</summary>
/// <param name="Moves">Where each volume with a copy on the machine will be stored.</param>
/// <param name="Afterwards">Which failures the cluster will tolerate.</param>
internal sealed record RemovalPlan(IReadOnlyList<string> Moves, string Afterwards);
