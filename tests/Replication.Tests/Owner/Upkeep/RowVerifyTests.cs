using System.Text;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>Compares the nodes' copies of some rows, in the journal or in a checkpoint.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RowVerifyTests : IAsyncDisposable
{
    private static readonly byte[] Content = Encoding.UTF8.GetBytes("what is small lies in a row");

    private TestCluster _cluster = null!;

    [SetUp]
    public async Task SetUp()
    {
        _cluster = new TestCluster();
        await _cluster.StartNodesAsync();
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [TestCase("small", false)]
    [TestCase("other", true)]
    public async Task A_flipped_byte_in_the_journal_of_one_node_is_found_by_who_asks_for_its_row(string key, bool isClean)
    {
        var host = await WriteAsync();
        Assert.That((await host.VerifyAsync([], Only(key), default)).Differences, Is.Empty);
        Flip("journal-*");

        var verified = await host.VerifyAsync([], Only(key), default);
        Assert.That(verified.Clean, Is.EqualTo(isClean));
        Assert.That(verified.EntriesChecked, Is.GreaterThanOrEqualTo(3));
        if (!isClean) Assert.That(verified.Differences, Has.Count.EqualTo(1).And.All.Property("Node").EqualTo("n1"));
    }

    [Test]
    public async Task A_flipped_byte_in_a_checkpoint_of_one_node_is_found()
    {
        var host = await WriteAsync();
        Assert.That(await host.CheckpointAsync());
        await TestCluster.UntilAsync(async () => (await host.VerifyAsync(null, default)).Clean, "all nodes have the checkpoint");
        Flip("slices-*");

        var verified = await host.VerifyAsync([], Only("small"), default);
        Assert.That(verified.SlicesChecked, Is.EqualTo(1));
        Assert.That(verified.Differences, Has.Count.EqualTo(1));
        Assert.That(verified.Differences[0].Node, Is.EqualTo("n1"));
        Assert.That(verified.Differences[0].What, Does.StartWith("slice "));
    }

    private static RowSelection Only(string key)
    {
        var wanted = Encoding.UTF8.GetBytes(key);
        return new RowSelection([new KeyRange(wanted, (byte[])[.. wanted, 0])], found => found.SequenceEqual(wanted));
    }

    private async Task<VolumeHost> WriteAsync()
    {
        var host = await _cluster.OpenAsync();
        await TestCluster.PutAsync(host.Store, "before", [1]);
        await TestCluster.PutAsync(host.Store, "small", Content);
        await TestCluster.PutAsync(host.Store, "other", [2]);
        return host;
    }

    private void Flip(string pattern) => NodeFiles.FlipInside(_cluster[1].DataDirectory, Content, pattern);
}
