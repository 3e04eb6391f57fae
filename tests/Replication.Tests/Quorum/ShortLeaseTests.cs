using Gateway.Replication.Quorum;

namespace Gateway.Replication.Tests.Quorum;

/// <summary>The short lease and its renewals (quorum-protocol.md §5.3, §5.4).</summary>
public sealed class ShortLeaseTests
{
    private const int Short = 400;
    private const int Full = QuorumBench.LeaseMilliseconds;

    private QuorumBench _bench = null!;
    private BenchOwner _owner = null!;

    private long LeftMilliseconds => (_owner.Core.LeaseValidUntil - _bench.Now) / 1_000_000;

    [SetUp]
    public void SetUp()
    {
        _bench = new QuorumBench(3) { ShortLease = new ShortLeaseOptions { LeaseMilliseconds = Short } };
        _owner = _bench.Lead();
    }

    [TearDown]
    public void TearDown() => _bench.Dispose();

    [Test]
    public void The_lease_is_short_only_while_clients_are_active_and_never_lapses()
    {
        Assert.That(LeftMilliseconds, Is.GreaterThan(Short));
        Use(4000);
        Assert.That(LeftMilliseconds, Is.InRange(1, Short));
        for (var passed = 0; passed < 12_000; passed += 50)
        {
            _bench.Advance(50);
            Assert.That(LeftMilliseconds, Is.GreaterThanOrEqualTo(Short - 100), $"after {passed} ms");
        }

        Assert.That(LeftMilliseconds, Is.GreaterThan(Short));
        var renewals = 0;
        _owner.HoldBack = (_, reply) => reply is RenewReply && ++renewals < 0;
        _bench.Advance(1000);
        Assert.That(renewals, Is.Zero, "An idle owner sends only its heartbeats.");
    }

    [Test]
    public void A_late_renewal_brings_the_full_lease_back_for_a_time()
    {
        Use(4000);
        _bench.Skip(250);
        Use(5000);
        Assert.That(LeftMilliseconds, Is.GreaterThan(Full - 200));
        Use(12_000);
        Assert.That(LeftMilliseconds, Is.InRange(1, Short));
    }

    [Test]
    public void Without_a_majority_that_renews_the_lease_stays_full()
    {
        _owner.HoldBack = (node, reply) => reply is RenewReply && node != 0;
        Use(10_000);
        Assert.That(LeftMilliseconds, Is.GreaterThan(Full - 300));
    }

    [Test]
    public void Renewals_bridge_a_slow_flush_but_not_a_journal_that_hangs()
    {
        Use(4000);
        _owner.HoldBack = (_, reply) => reply is not RenewReply;
        Use(1500);
        Assert.That(LeftMilliseconds, Is.InRange(1, Short));
        Use(1500);
        Assert.That(_owner.HasLease, Is.False);
    }

    [TestCase(4000, Short, Short + 100)]
    [TestCase(1500, Short + 500, Full, Description = "A full lease is still running when the first short ones are granted.")]
    public void The_next_owner_waits_for_the_longest_lease_and_no_longer(int usedMilliseconds, int waitMin, int waitMax)
    {
        Use(usedMilliseconds);
        _owner.Cut.UnionWith([0, 1, 2]);
        var next = _bench.TakeOver();
        next.Start();
        _bench.Pass();
        var waited = 0;
        for (; next.Core.Phase != OwnerPhase.Leading && waited <= 2 * Full; waited += 50) _bench.Advance(50);
        Assert.That(_owner.HasLease, Is.False);
        Assert.That(waited, Is.InRange(waitMin - 100, waitMax));
    }

    [Test]
    public void Between_a_promise_and_its_flush_no_owner_gets_a_renewal()
    {
        var node = _bench.Nodes[0];
        Assert.That(Renews(epoch: 1), Is.True);
        node.Step(new NewEpochRequest { Header = _bench.HeaderOf(2, 2, 0) }, _bench.Now);
        Assert.That((Renews(epoch: 1), Renews(epoch: 2)), Is.EqualTo((false, false)));
        node.Flush();
        Assert.That((Renews(epoch: 1), Renews(epoch: 2)), Is.EqualTo((false, true)));
    }

    [Test]
    public void A_renewal_must_match_the_promise_and_the_copy()
    {
        var header = _bench.HeaderOf(1, 1, 0);
        RequestHeader[] others =
        [
            header with { OwnerId = 9 }, header with { Epoch = 2 }, header with { ConfigGeneration = 2 },
            header with { Incarnation = 9 }, header with { VolumeId = default },
        ];
        Assert.That(others.Where(Renews), Is.Empty);

        var leaving = header with { ConfigGeneration = 2 };
        _bench.Ask(0, new RetireRequest { Header = leaving });
        Assert.That((Renews(header), Renews(leaving)), Is.EqualTo((false, false)));
    }

    [Test]
    public void A_standby_of_an_earlier_version_sees_only_the_silence_and_a_restart_assumes_the_full_lease()
    {
        Use(4000);
        _bench.Skip(Short);
        Assert.That(Tail(wantsLeaseAge: true).LeaseAgeNanoseconds, Is.GreaterThanOrEqualTo(Full * 1_000_000L));
        var earlier = Tail(wantsLeaseAge: false);
        Assert.That(earlier.LeaseAgeNanoseconds, Is.Null);
        Assert.That(earlier.SinceHeartbeatNanoseconds / 1_000_000, Is.InRange(Short, Short + 100));

        _bench.Crash(0);
        _bench.Restart(0);
        Assert.That(Tail(wantsLeaseAge: true).LeaseAgeNanoseconds, Is.Zero);
    }

    private void Use(int milliseconds)
    {
        for (var passed = 0; passed < milliseconds; passed += 50)
        {
            _owner.NoteActivity();
            _bench.Advance(50);
        }
    }

    private bool Renews(ulong epoch) => Renews(_bench.HeaderOf(epoch, epoch, 0));

    private bool Renews(RequestHeader header) =>
        _bench.Nodes[0].Renew(new RenewRequest { Header = header, LeaseCutMilliseconds = 0 }, _bench.Now) is not null;

    private TailReply Tail(bool wantsLeaseAge) => (TailReply)_bench.Ask(0, new TailRequest
    {
        Header = _bench.HeaderOf(0, 0, 0),
        FromIndex = TailRequest.NoEntries,
        BytesMax = 1,
        WantsLeaseAge = wantsLeaseAge,
    });
}
