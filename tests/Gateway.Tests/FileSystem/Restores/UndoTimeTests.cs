using Gateway.Tests.FileSystem.Quotas;

namespace Gateway.Tests.FileSystem.Restores;

/// <summary>The undo time of a restore shows all that was there before it.</summary>
[TestFixture]
public sealed class UndoTimeTests : QuotaFixture
{
    [Test]
    public async Task What_changed_before_the_clock_was_set_back_comes_back_by_the_undo([Values(2, 86_400)] int secondsAhead)
    {
        var team = await MakeTeamAsync();
        var then = Later();
        Advance(10);
        Time.IsAhead = TimeSpan.FromSeconds(secondsAhead);
        await CreateAsync(team, "written ahead");
        var before = await DescribeAsync(team);
        Time.IsAhead = TimeSpan.Zero;

        var restored = await RestoreAsync("team", then);
        Assert.That(await DescribeAsync(team), Is.Not.EqualTo(before));
        await RestoreAsync("team", restored.Undo);

        Assert.That(await DescribeAsync(team), Is.EqualTo(before));
    }
}
