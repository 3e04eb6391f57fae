using Gateway.Cluster.Machines.Members;
using Gateway.Replication.Owner;
using Gateway.Replication.Tests.Store;

namespace Gateway.Tests.Cluster.Machines.Members;

public sealed class OwnerChangeTests
{
    private static readonly SketchedCluster Healthy = new("a1 b c", "n1 b c", "a b c");
    private static readonly SketchedCluster Unowned = Healthy with { Role = "standby" };
    private static readonly SketchedCluster Lagging = Healthy with { Change = node => node.Id == "b" ? node with { State = "down" } : node };

    [Test]
    public async Task What_is_seen_between_two_owners_is_not_the_answer()
    {
        var time = new ManualTime();
        var waiting = WaitOutAsync(time, Unowned.Survey(), Healthy.Survey());
        time.Advance(TimeSpan.FromMilliseconds(200));
        Assert.That((await waiting).Unreported, Is.Null);
    }

    [Test]
    public async Task What_a_new_owner_sees_at_first_is_not_the_answer()
    {
        var (time, later) = (new ManualTime(), Healthy.Survey());
        var waiting = WaitOutAsync(time, ServedSince(Lagging.Survey(), time.GetUtcNow().AddSeconds(-1)), later);
        time.Advance(TimeSpan.FromMilliseconds(200));
        Assert.That(await waiting, Is.SameAs(later));
    }

    [Test]
    public void A_volume_that_stays_without_an_owner_is_the_answer()
    {
        var time = new ManualTime();
        var waiting = WaitOutAsync(time, Unowned.Survey(), Unowned.Survey());
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.That(() => waiting, Throws.TypeOf<OperationException>().With.Message.Contains("no owner reports it"));
    }

    [Test]
    public void Other_refusals_come_at_once()
    {
        var time = new ManualTime();
        Assert.That(WaitOutAsync(time, ServedSince(Lagging.Survey(), time.GetUtcNow().AddMinutes(-1))).Exception?.InnerException, Is.TypeOf<OperationException>());
    }

    private static MachineSurvey ServedSince(MachineSurvey survey, DateTimeOffset at)
    {
        var takeover = new TakeoverReport
        {
            Epoch = 2,
            Cause = "released",
            ServedAt = at,
            DetectMilliseconds = 0,
            RecordMilliseconds = 0,
            FenceMilliseconds = 0,
            FetchMilliseconds = 0,
            EstablishMilliseconds = 0,
            LeaseMilliseconds = 0,
            ServeMilliseconds = 0,
        };
        return survey with { Reports = [survey.Reports[0] with { LastTakeover = takeover }] };
    }

    private static Task<MachineSurvey> WaitOutAsync(TimeProvider time, params MachineSurvey[] surveys)
    {
        var seen = new Queue<MachineSurvey>(surveys);
        return OwnerChange.WaitOutAsync(() => Task.FromResult(seen.Dequeue()), RequireSurvival, time, default);

        static MachineSurvey RequireSurvival(MachineSurvey survey)
        {
            new MachineChecks(survey).RequireSurvivalWithout(survey.View.Find("c")!);
            return survey;
        }
    }
}
