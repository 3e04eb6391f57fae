using Gateway.Replication.Journal;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Tests.Quorum;

/// <summary>A node has committed five entries of epoch 1. An owner has only the first three, and its own after them.</summary>
public sealed class TwoHistoriesTests
{
    private static readonly JournalEntry[] Own = Run(1, 5, null, 0);

    [Test]
    public void Another_predecessor_at_a_committed_index_is_a_second_history() =>
        AssertDiverges(bench => Append(bench, 2, new EntryId(4, 2), []));

    [Test]
    public void Another_entry_at_a_committed_index_is_a_second_history() =>
        AssertDiverges(bench => Append(bench, 2, Own[2].Id, Run(2, 1, Own[2], 1)));

    // Twins that have claimed the same epoch write different entries with the same ids.
    [Test]
    public void Another_chain_under_the_same_ids_is_a_second_history([Values(0, 1, 2)] int sentFrom)
    {
        JournalEntry[] other = [Own[2], .. Run(1, 3, Own[2], 1)];
        AssertDiverges(bench => Append(bench, 2, other[sentFrom].Id, other[(sentFrom + 1)..]));
    }

    [TestCase(4UL, 2UL)]
    [TestCase(4UL, 1UL)]
    [TestCase(9UL, 0UL)]
    public void A_base_that_contradicts_the_committed_entries_is_a_second_history(ulong index, ulong epoch) =>
        AssertDiverges(bench => new InstallBaseRequest { Header = bench.HeaderOf(2, 2, 0), Base = new LogBase(index, epoch, 7) });

    [Test]
    public void An_uncommitted_end_is_replaced()
    {
        using var bench = new QuorumBench(1);
        bench.Ask(0, Append(bench, 1, default, Own, commit: 3));
        bench.Ask(0, Append(bench, 2, new EntryId(4, 2), []));
        bench.Ask(0, Append(bench, 2, Own[2].Id, Run(2, 1, Own[2], 1)));
        Assert.That((bench.LogOf(0), bench.Nodes[0].HasDiverged), Is.EqualTo(("1112", false)));
    }

    private static void AssertDiverges(Func<QuorumBench, NodeRequest> request)
    {
        using var bench = new QuorumBench(1);
        bench.Ask(0, Append(bench, 1, default, Own, commit: 5));
        Assert.That(bench.Ask(0, request(bench)).Header.Status, Is.EqualTo(NodeStatus.Refused));
        Assert.That(bench.Nodes[0].HasDiverged);

        var later = bench.Ask(0, new InstallBaseRequest { Header = bench.HeaderOf(3, 3, 0), Base = new LogBase(100, 3, 7) });
        Assert.That((later.Header.Status, bench.LogOf(0)), Is.EqualTo((NodeStatus.Refused, "11111")));
    }

    private static AppendRequest Append(QuorumBench bench, ulong epoch, EntryId previous, JournalEntry[] entries, ulong commit = 0) => new()
    {
        Header = bench.HeaderOf(epoch, epoch, 0),
        Previous = previous,
        Entries = entries,
        CommitIndex = commit,
        EpochStartIndex = 1,
        EchoNonce = 0,
    };

    private static JournalEntry[] Run(ulong epoch, int count, JournalEntry? after, byte content) =>
    [
        .. Enumerable.Range(0, count).Select(_ => after =
            JournalChain.Follow(after?.Index ?? 0, after?.Chain ?? 0, epoch, JournalEntryType.Transaction, new[] { content })),
    ];
}
