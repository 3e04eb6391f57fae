namespace Gateway.Simulation.History;

/// <summary>
/// The history of rows under faults. <c>NASGATE_SIM_SEEDS</c> sets how many seeds of the protocol run; a seed of the history takes longer,
/// so there are fewer.
/// </summary>
public sealed class HistorySimulationTest
{
    private const int DefaultSeeds = 500;
    private const int Share = 10;
    private const int SeedsMax = 1000;

    /// <summary>With rows on a disk, a seed takes ten times as long.</summary>
    private const int SeedsOnDiskMax = 100;

    private static int Seeds =>
        (int.TryParse(Environment.GetEnvironmentVariable("NASGATE_SIM_SEEDS"), out var seeds) ? seeds : DefaultSeeds) / Share;

    [Test]
    public void The_correct_rules_survive_every_seed()
    {
        var range = HistoryRange.Run(FirstSeed.Value, Math.Min(Seeds, SeedsMax));
        Check(range);
        Assert.That(range.Views, Is.GreaterThan(100 * range.Seeds), "The faults leave no time for views.");
        Assert.That(range.Kills, Is.GreaterThan(range.Seeds));
        Assert.That(range.Rebuilds, Is.GreaterThan(range.Seeds));
    }

    [Test]
    public void The_correct_rules_survive_with_rows_on_a_disk()
    {
        var directory = Directory.CreateTempSubdirectory("history-").FullName;
        try
        {
            Check(HistoryRange.Run(FirstSeed.Value, Math.Clamp(Seeds / Share, 1, SeedsOnDiskMax), directory: directory));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [TestCase(65)]
    [TestCase(434)]
    [TestCase(767)]
    [TestCase(788856860)]
    public void A_pruned_second_may_come_by_again_after_a_step_back(int seed) => Check(HistoryRange.Run(seed, 1));

    [TestCase(531136694)]
    [TestCase(531137511)]
    public void The_first_moment_may_be_displaced_and_taken_back(int seed) => Check(HistoryRange.Run(seed, 1));

    [TestCase(2)]
    [TestCase(5)]
    public void A_seed_is_the_same_run_every_time(int seed)
    {
        using var first = new SimulatedHistory(seed);
        using var second = new SimulatedHistory(seed);
        Assert.That(second.Run(), Is.EqualTo(first.Run()));
        Assert.That(second.Hash, Is.EqualTo(first.Hash));
        Assert.That(second.Views, Is.EqualTo(first.Views));
    }

    // The number is what one in how many seeds finds, roughly, with a margin of ten.
    [TestCase(WrongRule.OldValueOverwritten, "H1", 10)]
    [TestCase(WrongRule.SecondOfBatch, "H1", 10)]
    [TestCase(WrongRule.FreedAtDeath, "H2", 10)]
    [TestCase(WrongRule.NamesIgnored, "H2", 40)]
    [TestCase(WrongRule.GivenAcrossNames, "H2", 40)]
    [TestCase(WrongRule.HistoryNotCopied, "H2", 20)]
    [TestCase(WrongRule.HistoryNotSpilled, "H2", 30)]
    [TestCase(WrongRule.NeverFreed, "H3", 10)]
    [TestCase(WrongRule.OldValuesHashed, "H4", 10)]
    [TestCase(WrongRule.EmptyRowsLeft, "H4", 10)]
    [TestCase(WrongRule.OpenRunLeftOut, "H5", 15)]
    [TestCase(WrongRule.FullRunsLeftOut, "H5", 80)]
    [TestCase(WrongRule.ThinnedForNames, "H5", 40)]
    [TestCase(WrongRule.FreedBeforeFloor, "H6", 15)]
    [TestCase(WrongRule.FloorMovedBack, "H6", 15)]
    [TestCase(WrongRule.RowsBeforeOldValues, "H7", 20)]
    [TestCase(WrongRule.ClockNeverBack, "H8", 20)]
    public void A_wrong_rule_is_found(WrongRule rule, string invariant, int budgetSeeds)
    {
        var range = HistoryRange.Run(0, budgetSeeds, rule, until: invariant);
        Assert.That(range.Violations.Where(found => found.Violation.Contains(invariant)), Is.Not.Empty, range.Summary);
        TestContext.Out.WriteLine($"seed {range.Violations[0].Seed}: {range.Violations[0].Violation}");
    }

    private static void Check(HistoryRange range)
    {
        TestContext.Out.WriteLine(range.Summary);
        Assert.That(range.Violations.Select(found => $"{found.Violation}\n  {range.ReplayOf(found.Seed)}"), Is.Empty);
    }
}
