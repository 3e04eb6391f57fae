namespace Gateway.Lab.Life;

/// <summary>The steps with which commit 8dbc575 stopped, although it claimed to tolerate a failure. With that program, each test fails.</summary>
[TestFixture, Category("Life")]
public sealed class LifeToleranceTests
{
    [Test]
    public Task A_machine_is_rolled_back() => LifeFixture.FollowAsync("roll-back");

    [Test]
    public Task The_disk_of_the_owner_hangs() => LifeFixture.FollowAsync("freeze-while-deleting");

    [Test]
    public Task The_owner_loses_its_link_to_the_clients() => LifeFixture.FollowAsync("cut-client-link");

    [Test]
    public Task A_machine_of_a_coded_volume_is_full() => LifeFixture.FollowAsync("code fill-disk");

    [Test]
    public Task A_machine_boots_with_its_clock_ahead() => LifeFixture.FollowAsync("boot-with-wrong-clock");
}
