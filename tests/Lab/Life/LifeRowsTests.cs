namespace Gateway.Lab.Life;

/// <summary>Rows that are damaged, and so many that checkpoints have layers.</summary>
[TestFixture, Category("Life")]
public sealed class LifeRowsTests
{
    [Test]
    public Task Torn_and_rotten_pages_reach_no_client() => LifeFixture.FollowAsync("tear-rows rot-pages");

    [Test]
    public async Task An_upgraded_cluster_writes_deltas_which_the_last_machine_can_read() =>
        await LifeFixture.FollowAsync("many-rows snapshot upgrade write-delta extract recover", new Birth(OlderProgram: await ReleasedProgram.BuildAsync("8dbc575")));
}
