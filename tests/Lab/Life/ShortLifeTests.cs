namespace Gateway.Lab.Life;

/// <summary>The life that is in the gate. Its steps are fixed, so that new kinds of steps do not change its time.</summary>
[TestFixture, Category("Life")]
public sealed class ShortLifeTests
{
    private const int Seed = 166_803;

    [Test]
    public Task A_cluster_keeps_its_promises() =>
        LifeFixture.LiveAsync(new ClusterLife(Seed), new Birth(), ["code", "snapshot", "reinstall", "freeze-disk"]);
}
