using Gateway.Replication.Owner.Upkeep;

namespace Gateway.Replication.Tests.Owner.Upkeep;

public sealed class CopyRouteTests
{
    [Test]
    public void The_owner_sends_only_while_that_is_much_faster()
    {
        var route = new CopyRoute();
        int[] pulled = [CountPulls(route, 1.5), CountPulls(route, 10), CountPulls(route, 10), CountPulls(route, 1), CountPulls(route, 1)];
        Assert.That(pulled, Is.EqualTo(new[] { 31, 2, 1, 1, 31 }));
    }

    private static int CountPulls(CopyRoute route, double secondsOfPull) => Enumerable.Range(0, 32).Count(_ =>
    {
        var pulls = route.Pulls;
        route.Note(4 << 20, TimeSpan.FromSeconds(pulls ? secondsOfPull : 1));
        return pulls;
    });
}
