using Gateway.MemoryStores;
using Gateway.Replication.Journal;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Quorum;
using Gateway.Replication.Store;

namespace Gateway.Replication.Tests.Owner.Recovery;

public sealed class RowRebuildTests
{
    [Test]
    public async Task Where_too_few_nodes_answer_no_checkpoint_is_called_damaged()
    {
        var record = VolumeRecord.Of(Guid.Empty, [new VolumeMember("n1", 1), new VolumeMember("n2", 1)], "gw1:2049", 2000);
        await using var peers = new VolumePeers(record);
        var search = new CheckpointSearch(peers, new FetchReading(record, TimeProvider.System));
        var rebuild = new RowRebuild(search, new MemorySlices(), TestLog.Instance);
        Assert.That(
            () => rebuild.RestoreAsync(new LogBase(5, 1, 1), new MemoryRowStore(), default),
            Throws.TypeOf<VolumeLostException>().With.Message.Contains("too few nodes answer"));
    }
}
