using Gateway.Replication.Links;

namespace Gateway.Simulation.Relay;

/// <summary>Slices that go from node to node under faults.</summary>
public sealed class RelaySimulationTest
{
    private const int Seeds = 500;

    private static readonly Dictionary<string, (RelayRules Rules, string Problem)> WrongRules = new()
    {
        ["counts the target by the source's answer"] = (new() { AwaitsTarget = false }, "a copy counts before it is flushed"),
        ["trusts the source's bytes"] = (new() { ChecksContent = false }, "a wrong copy counts"),
        ["gives up after a failed pull"] = (new() { SendsAfterFailure = false }, "a working node gets no copy"),
        ["waits for a late source"] = (new() { SendsIfSourceIsLate = false }, "a client waits over a second"),
        ["waits for a late pull"] = (new() { SendsIfPullIsLate = false }, "a client waits over a second"),
    };

    [Test]
    public void The_correct_rules_survive_every_seed()
    {
        var runs = Enumerable.Range(FirstSeed.Value, Seeds).Select(seed => (Seed: seed, World: Run(seed, RelayRules.Correct))).ToList();
        Assert.That(runs.SelectMany(run => run.World.Problems.Select(problem => $"seed {run.Seed}, {problem}")), Is.Empty);
        Assert.That(runs.Average(run => run.World.Pulled), Is.GreaterThan(20), "The faults leave no time for pulls.");
    }

    [Test]
    public void A_wrong_rule_is_caught([ValueSource(nameof(Names))] string rule) =>
        Assert.That(Enumerable.Range(0, Seeds).Any(seed => Run(seed, WrongRules[rule].Rules).Problems.Contains(WrongRules[rule].Problem)));

    private static IEnumerable<string> Names() => WrongRules.Keys;

    // Without a context, each continuation runs within the step that completes its task.
    private static RelayWorld Run(int seed, RelayRules rules)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        var world = new RelayWorld(seed, rules);
        world.Run();
        SynchronizationContext.SetSynchronizationContext(context);
        return world;
    }
}
