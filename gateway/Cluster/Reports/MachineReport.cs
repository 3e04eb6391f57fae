namespace Gateway.Cluster.Reports;

/// <summary>What <c>nasgate machine list --json</c> prints. Scripts rely on the names.</summary>
/// <param name="Summary">What the cluster tolerates, and the next step, in a sentence or two.</param>
/// <param name="Tolerates">How many more machines may fail, whichever they are, before the drive stops.</param>
/// <param name="IsJoined">The cluster was built with <c>invite</c> and <c>join</c>.</param>
internal sealed record MachineList(string Summary, int Tolerates, bool IsJoined, IReadOnlyList<MachineReport> Machines)
{
    /// <summary>The machines of which the loss of any one stops the drive. Null from an earlier version, and unless joined.</summary>
    public IReadOnlyList<string>? Vital { get; init; }
}

/// <summary>The status of one machine.</summary>
internal sealed record MachineReport
{
    public required string Name { get; init; }

    public required string Address { get; init; }

    /// <summary>"joining", "member" or "leaving".</summary>
    public required string State { get; init; }

    public required bool IsUp { get; init; }

    /// <summary>It is the machine of the gateway that reports this.</summary>
    public bool IsReporting { get; init; }

    public bool IsInMaintenance { get; init; }

    /// <summary>"data" or "witness".</summary>
    public required string Role { get; init; }

    /// <summary>"leader", "voter", "learner", "client", or "none" without etcd.</summary>
    public required string Etcd { get; init; }

    /// <summary>The volumes that its gateway serves.</summary>
    public required IReadOnlyList<string> Serves { get; init; }

    public required IReadOnlyList<CopyReport> Copies { get; init; }

    /// <summary>What a machine that joins or leaves is waiting for; otherwise empty.</summary>
    public string Waits { get; init; } = "";

    /// <summary>What is wrong with a machine besides being switched off, as a sentence; otherwise empty.</summary>
    public string Problem { get; init; } = "";
}

/// <summary>The copy of a volume on a node of a machine.</summary>
/// <param name="State">
/// "caughtUp", "copying", "leaving" (being replaced), "unknown" (the owner does not report), or the state of a node that is not up.
/// </param>
internal sealed record CopyReport(string Volume, string Node, string State);

/// <summary>What the removal of a machine would do.</summary>
/// <param name="Moves">What happens to each volume that has a copy on it, one sentence each.</param>
/// <param name="Afterwards">The <see cref="MachineList.Summary"/> that is to be expected.</param>
internal sealed record RemovalPlan(IReadOnlyList<string> Moves, string Afterwards);
