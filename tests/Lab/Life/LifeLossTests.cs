namespace Gateway.Lab.Life;

/// <summary>The steps with which commit 8dbc575 lost files or history. With that program, each test fails.</summary>
[TestFixture, Category("Life")]
public sealed class LifeLossTests
{
    [Test]
    public Task A_snapshot_of_a_spread_volume_keeps_its_content() => LifeFixture.FollowAsync("code-directory snapshot shorten-history");

    [Test]
    public Task The_last_machine_keeps_its_copy() => LifeFixture.FollowAsync("code spread recover");

    [Test]
    public Task A_bad_bit_in_the_rows_reaches_no_client() => LifeFixture.FollowAsync("rot-content");

    [Test]
    public Task A_small_witness_does_not_shorten_the_history() =>
        LifeFixture.FollowAsync("archive maintenance", new Birth(HasWitness: true) { WitnessMebibytes = 310 });

    [Test]
    public Task A_clone_of_the_owner_loses_no_file() => LifeFixture.FollowAsync("clone");
}
