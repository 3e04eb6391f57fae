namespace Gateway.Simulation.Backups;

/// <summary>The writer of backups under faults. <c>NASGATE_BACKUP_SEEDS</c> sets their number; a single one is traced.</summary>
public sealed class BackupSimulationTest
{
    private const int WrongSeedsMax = 300;

    private static readonly int Seeds = int.TryParse(Environment.GetEnvironmentVariable("NASGATE_BACKUP_SEEDS"), out var seeds) ? seeds : 100;

    [Test]
    public void The_correct_rules_survive_every_seed()
    {
        var trace = Seeds == 1 ? TestContext.Out : null;
        var runs = Enumerable.Range(FirstSeed.Value, Seeds).Select(seed => BackupRun.Run(seed, BackupRule.Correct, trace)).Select(run => (run.Violation, run.Reported, run.Deleted)).ToList();
        Assert.That(string.Join('\n', runs.Index().Where(run => run.Item.Violation is not null).Select(run => $"seed {FirstSeed.Value + run.Index}: {run.Item.Violation}")), Is.Empty);
        Assert.That(runs.Average(run => run.Reported), Is.GreaterThan(10), "The faults leave no time for points.");
        Assert.That(runs.Average(run => run.Deleted), Is.GreaterThan(20), "Too little expires.");
    }

    [Test]
    public void A_wrong_rule_is_caught([ValueSource(nameof(WrongRules))] BackupRule rule)
    {
        var (seed, violation) = Enumerable.Range(0, WrongSeedsMax).Select(seed => (seed, BackupRun.Run(seed, rule).Violation)).FirstOrDefault(run => run.Violation is not null);
        TestContext.Out.WriteLine($"seed {seed}: {violation}");
        Assert.That(violation, Does.Match("^(a reported point is broken|a deletion breaks a point|the last whole point is gone|a name has two contents)"));
    }

    private static IEnumerable<BackupRule> WrongRules() => Enum.GetValues<BackupRule>().Skip(1);
}
