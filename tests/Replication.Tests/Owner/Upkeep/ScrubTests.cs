using System.Collections.Concurrent;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Tests.Owner.Upkeep;

public sealed class ScrubTests
{
    [Test]
    public async Task The_next_owner_continues_a_round_and_knows_when_it_ended()
    {
        await using var cluster = new TestCluster(nodes: 1);
        var (asked, gate) = (new ConcurrentQueue<SliceId>(), new TaskCompletionSource());
        cluster[0].Through = requests => new HeldNode(requests)
        {
            Scrubbing = from =>
            {
                asked.Enqueue(from);
                return asked.Count == 3 ? gate.Task : Task.CompletedTask;
            },
        };
        await cluster.StartNodesAsync();
        var host = await cluster.OpenAsync();
        for (var seed = 0; seed < 4; seed++) await TestCluster.WriteAsync(host.Store, SliceLimits.BytesMax, seed);

        await ReopenAsync();
        await TestCluster.UntilAsync(() => asked.Count == 3, "half is scrubbed");
        Assert.That(host.Status.Nodes[0].ScrubbedAt, Is.Null);

        await ReopenAsync();
        await TestCluster.UntilAsync(() => host.Status.Nodes[0].ScrubbedAt is not null, "the round ends");
        Assert.That(asked.ElementAt(3), Is.EqualTo(asked.ElementAt(2)).And.Not.Default);

        var (steps, ended) = (asked.Count, host.Status.Nodes[0].ScrubbedAt!.Value.ToUnixTimeSeconds());
        await ReopenAsync();
        await TestCluster.UntilAsync(() => host.Status.Nodes[0].ScrubbedAt?.ToUnixTimeSeconds() == ended, "the end is known");
        Assert.That(asked, Has.Count.EqualTo(steps));

        async Task ReopenAsync()
        {
            await host.StopAsync();
            await cluster[0].StopAsync();
            await cluster[0].StartAsync();
            host = await cluster.OpenAsync(options => options with { ScrubBytesPerSecond = 8 << 20, ScrubSavedBytes = 1 << 20 });
        }
    }
}
