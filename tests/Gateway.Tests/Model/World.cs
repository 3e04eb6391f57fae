using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model;

/// <summary>What steps and checks share: the gateway, the model of its volume, the random numbers and the report.</summary>
internal sealed class World(TestGateway gateway, Random random, Report report)
{
    public TestGateway Gateway => gateway;

    public JumpingClock Clock => gateway.Clock;

    public Random Random => random;

    public Report Report => report;

    public Tree Present { get; set; } = Tree.Empty;

    /// <summary>The snapshots and the times that can be read and restored, the oldest first.</summary>
    public List<HistoryTree> Past { get; } = [];

    public HistoryRules HistoryRules { get; } = new();

    public QuotaRules Quotas { get; } = new();

    /// <summary>The disk has been full, so any time may have given way. Snapshots never do.</summary>
    public bool MayForgetTimes { get; set; }

    /// <summary>The directory of the second export.</summary>
    public string Exported { get; set; } = "";

    /// <summary>Each person's mount of the second export.</summary>
    public List<Access> ExportAccesses { get; } = [];

    /// <summary>The ways that lead to all of these paths.</summary>
    public IEnumerable<Access> AccessesTo(params string[] paths) =>
        gateway.Accesses.Concat(ExportAccesses).Where(access => paths.All(path => path.IsWithin(access.Top)));
}
