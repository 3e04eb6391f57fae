using Gateway.Replication.Trays;

namespace Gateway.Simulation.Trays;

/// <summary>Moves of trays under faults. <c>NASGATE_SIM_SEEDS</c> sets the seeds of the protocol, of which this runs a tenth.</summary>
public sealed class TraySimulationTest
{
    private const int DefaultSeeds = 200;
    private const int SeedsMax = 5000;

    private static readonly Dictionary<string, TrayRules> WrongRules = new()
    {
        ["fills before the number is committed"] = new() { NamesBeforeFilling = false },
        ["does not ask the added shards"] = new() { AsksAddedShards = false },
        ["does not ask the shards that stay"] = new() { AsksStayingShards = false },
        ["does not wait for readers"] = new() { WaitsForReaders = false },
        ["drops before the commit"] = new() { DropsAfterCommit = false },
        ["trusts an old row"] = new(),
    };

    private static int Seeds => int.TryParse(Environment.GetEnvironmentVariable("NASGATE_SIM_SEEDS"), out var seeds) ? Math.Clamp(seeds / 10, 1, SeedsMax) : DefaultSeeds;

    [Test]
    public void The_correct_rules_survive_every_seed()
    {
        var runs = Enumerable.Range(FirstSeed.Value, Seeds).Select(seed => Run(seed, TrayRules.Correct, trustsOldRows: false)).ToList();
        Assert.That(runs.Select(run => run.Problem).OfType<string>(), Is.Empty);
        Assert.That(runs.Sum(run => run.Moves), Is.GreaterThan(Seeds), "The faults leave no time for moves.");
    }

    [Test]
    public void A_wrong_rule_loses_content([ValueSource(nameof(Names))] string rule) => Assert.That(
        Enumerable.Range(0, SeedsMax).Any(seed => Run(seed, WrongRules[rule], rule == "trusts an old row").Problem?.EndsWith("is lost", StringComparison.Ordinal) == true));

    private static IEnumerable<string> Names() => WrongRules.Keys;

    // Without a context, each continuation runs within the step that completes its task.
    private static (string? Problem, int Moves) Run(int seed, TrayRules rules, bool trustsOldRows)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        var world = new TrayWorld(seed, rules, trustsOldRows);
        var problem = world.Run();
        SynchronizationContext.SetSynchronizationContext(context);
        return (problem is null ? null : $"seed {seed}, {problem}", world.Moves);
    }
}
