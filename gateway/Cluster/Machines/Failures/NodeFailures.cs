using Gateway.Cluster.Reports;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Machines.Failures;

/// <summary>Applies <see cref="FailureRule"/> to the nodes of one volume, as its owner reports them, without gateways and etcd.</summary>
internal static class NodeFailures
{
    /// <summary>No node or host has this name.</summary>
    private const string Gateway = "";

    /// <summary>How many more nodes may fail before the volume stops.</summary>
    public static int Count(VolumeReport volume, int countMax = int.MaxValue) => RuleOf(volume, node => node.Id).CountFailures(countMax);

    /// <summary>Whether the volume goes on without any one host.</summary>
    public static bool SurvivesHost(VolumeReport volume, Func<NodeReport, string> hostOf) => RuleOf(volume, hostOf).CountFailures(1) > 0;

    /// <summary>The owner counts every voter that answers. This takes away those that are behind or full.</summary>
    public static VolumeReport LimitJournal(VolumeReport volume)
    {
        if (volume.Layout is not { JournalSurvives: > 0 } layout) return volume;

        var voters = volume with { Nodes = [.. volume.Nodes.Where(node => node.Votes())], Layout = null };
        var facts = FactsOf(voters, node => node.Id);
        var journal = facts with { HasRoom = true, Copies = [.. facts.Copies.Select(copy => copy with { IsComplete = true })] };
        var failures = new FailureRule(new([.. voters.Nodes.Select(node => node.Id)], [journal])).CountFailures(layout.JournalSurvives);
        return volume with { Layout = layout with { JournalSurvives = failures } };
    }

    private static FailureRule RuleOf(VolumeReport volume, Func<NodeReport, string> unitOf) =>
        new(new ClusterFacts([.. volume.Nodes.Select(unitOf).Distinct()], [FactsOf(volume, unitOf)]));

    private static VolumeFacts FactsOf(VolumeReport volume, Func<NodeReport, string> unitOf)
    {
        var voters = volume.Nodes.Where(node => node.Votes())
            .Select(node => new VolumeMember(node.Id, 0) { Witness = node.Role == "witness" });
        var record = VolumeRecord.Of(Guid.Empty, voters, "", 0) with { Layout = LayoutOf(volume.Layout) };
        return VolumeFacts.Of(record, volume, id => unitOf(volume.Nodes.First(node => node.Id == id))) with { Owner = Gateway };
    }

    private static VolumeLayout? LayoutOf(LayoutReport? report) =>
        report is null || !Protection.TryParse(report.Protection, out var protection) ? null : new VolumeLayout
        {
            Protection = protection,
            Voters = report.Voters,
            Nodes =
            [
                .. report.Nodes.Select(node => new StorageNode(node.Id, node.Location)
                {
                    State = Enum.TryParse<StorageState>(node.State, ignoreCase: true, out var state) ? state : StorageState.Lost,
                }),
            ],
        };
}
