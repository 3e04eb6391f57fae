namespace Gateway.Lab.Life;

/// <summary>Closed folders, and one without history, through the events that replace the most.</summary>
[TestFixture, Category("Life")]
public sealed class LifeOfficeTests
{
    [Test]
    public Task What_the_administrator_has_set_outlasts_a_recovery() =>
        LifeFixture.FollowAsync("close-folders exclude-history spread interrupt-job snapshot recover exclude-history");
}
