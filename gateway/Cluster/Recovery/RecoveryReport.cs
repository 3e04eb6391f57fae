namespace Gateway.Cluster.Recovery;

/// <summary>The result of <c>nasgate recover</c>. Scripts rely on the names of its JSON.</summary>
internal sealed record RecoveryReport
{
    /// <summary>Something is, or would be, changed.</summary>
    public required bool Changes { get; init; }

    public bool DryRun { get; init; }

    public IReadOnlyList<RecoveredVolumeReport> Volumes { get; init; } = [];

    /// <summary>Why nodes did not respond, by their names.</summary>
    public IReadOnlyDictionary<string, string> Unreachable { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="RecoveryPlan.Missing"/>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <inheritdoc cref="RecoveredValues.Closed"/>
    public IReadOnlyList<string> Closed { get; init; } = [];

    /// <summary>When the users, shares and settings that come back were last changed; null if none come back.</summary>
    public DateTimeOffset? RecordsSavedAt { get; init; }

    /// <summary>Of <c>exports</c> and <c>shares</c>, those that move from a configuration file into the control plane.</summary>
    public IReadOnlyList<string> Pinned { get; init; } = [];

    /// <summary>The data is assigned to a new secret.</summary>
    public bool NewSecret { get; init; }

    /// <summary>The machine leaves its cluster, and runs alone.</summary>
    public bool LeavesCluster { get; init; }

    /// <summary>The machines with which the cluster continues; empty if there is no cluster afterwards.</summary>
    public IReadOnlyList<string> Machines { get; init; } = [];

    /// <summary>The machines that a cluster which continues gives up.</summary>
    public IReadOnlyList<string> Abandoned { get; init; } = [];

    /// <summary>The directory with what was replaced; null if nothing was.</summary>
    public string? SetAside { get; init; }

    public bool IsComplete() => Volumes.Count > 0 && Missing.Count == 0 && Volumes.All(volume => volume.Action != RecoveryAction.Refuse);

    public static RecoveryReport Of(RecoveryPlan plan, Guid cluster, Guid? formerCluster, NodeSurvey nodes)
    {
        // A machine leaves its cluster only if a volume continues on it.
        var changes = plan.Changes.Any() || !plan.Request.IsMachine && (plan.Restored is not null || formerCluster is not null);
        var values = new RecoveredValues(plan, cluster, formerCluster);
        return new RecoveryReport
        {
            Changes = changes,
            Volumes = [.. plan.Volumes.Select(RecoveredVolumeReport.Of)],
            Unreachable = nodes.Unreachable,
            Missing = plan.Missing,
            Closed = values.Closed,
            RecordsSavedAt = plan.Restored?.SavedAt,
            Pinned = [.. values.Pinned.All.Keys],
            NewSecret = changes && formerCluster is not null,
            LeavesCluster = changes && plan.Request.IsMachine,
        };
    }
}

/// <param name="Copies">The nodes that responded with a copy.</param>
/// <param name="Members">Its nodes afterwards; empty if it is refused.</param>
/// <param name="Refilled">The lost nodes that are filled again when the gateway starts.</param>
internal sealed record RecoveredVolumeReport(
    string Name, Guid Id, RecoveryAction Action, IReadOnlyList<string> Copies, IReadOnlyList<string> Members,
    IReadOnlyList<string> Refilled, DateTimeOffset? LastChange, long MissingBytes, IReadOnlyList<string> Warnings, string? Reason)
{
    public static RecoveredVolumeReport Of(PlannedVolume volume)
    {
        List<string> members = [.. volume.Record?.AllMembers().Select(member => member.NodeId) ?? []];
        var copies = volume.Found.Copies.Select(copy => copy.Head.Node).Order(StringComparer.Ordinal);
        return new(
            volume.Name, volume.Found.Id, volume.Action, [.. copies], members,
            [.. volume.Record?.WantedMembers?.Select(member => member.NodeId).Except(members) ?? []], volume.LastChange,
            volume.MissingBytes, volume.Warnings, volume.Reason);
    }
}
