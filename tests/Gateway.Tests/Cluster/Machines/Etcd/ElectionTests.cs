using Gateway.Cluster.Machines.Etcd;
using Gateway.Replication.Tests.Store;

namespace Gateway.Tests.Cluster.Machines.Etcd;

public sealed class ElectionTests
{
    private static readonly EtcdPlace Voter = new("a", EtcdRole.Voter, IsLeader: false, IsHealthy: true);
    private static readonly EtcdReport Whole = new(true, [Voter, new EtcdPlace("b", EtcdRole.Learner, IsLeader: false, IsHealthy: false)]);

    [TestCase(false, true)]
    [TestCase(true, false)]
    public async Task What_is_seen_during_an_election_is_not_the_answer(bool hasQuorum, bool isHealthy)
    {
        var time = new ManualTime();
        var seen = new Queue<EtcdReport>([new EtcdReport(hasQuorum, [Voter with { IsHealthy = isHealthy }]), Whole]);
        var waiting = WaitOutAsync(seen.Dequeue, time);
        time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.That(await waiting, Is.SameAs(Whole));
    }

    [Test]
    public async Task A_loss_that_outlasts_an_election_is_the_answer()
    {
        var (time, lost) = (new ManualTime(), new EtcdReport(false, [Voter]));
        var waiting = WaitOutAsync(() => lost, time);
        time.Advance(TimeSpan.FromSeconds(1.5));
        Assert.That(await waiting, Is.SameAs(lost));
    }

    [Test]
    public void A_lost_learner_causes_no_wait() => Assert.That(WaitOutAsync(() => Whole, new ManualTime()).IsCompletedSuccessfully);

    private static Task<EtcdReport> WaitOutAsync(Func<EtcdReport> see, TimeProvider time) =>
        Election.WaitOutAsync(() => Task.FromResult(see()), report => report, time, default);
}
