using Gateway.Replication.Journal;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Tests.Quorum;

public sealed class EntryRingTests
{
    [TestCase(10UL, 9UL)]
    [TestCase(3UL, 3UL)]
    public void The_owner_keeps_what_a_node_lacks_and_little_else(ulong slowest, ulong dropped)
    {
        using var bench = new QuorumBench(3);
        var options = new OwnerOptions { Record = bench.Lead().Core.Record, Applied = default };
        var owner = new OwnerContext(options, ProtocolRules.Correct) { CommitIndex = 10 };
        var payload = new byte[200 << 10];
        for (var last = 0UL; last < 10; last++) owner.Ring.Append(JournalChain.Follow(last, 0, 1, JournalEntryType.Transaction, payload));
        foreach (var stream in owner.Streams) stream.Matched(new EntryId(stream.Slot == 0 ? slowest : 10, 1), 0);

        owner.Deliver();
        Assert.That(owner.Ring.Start.Index, Is.EqualTo(dropped));
    }
}
