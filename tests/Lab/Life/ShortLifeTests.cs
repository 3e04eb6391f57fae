namespace Gateway.Lab.Life;

/// <summary>The life that is in the gate. A new step changes what the seed draws.</summary>
[TestFixture, Category("Life")]
public sealed class ShortLifeTests
{
    private const int Seed = 166_803;
    private const int Steps = 4;

    [Test]
    public Task A_cluster_keeps_its_promises()
    {
        var life = new ClusterLife(Seed);
        return LifeFixture.LiveAsync(life, new Birth(), Enumerable.Range(0, Steps).Select(_ => life.Draw()));
    }
}
