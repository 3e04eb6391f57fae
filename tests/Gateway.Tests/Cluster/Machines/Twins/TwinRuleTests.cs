using Gateway.Cluster.Machines.Twins;

namespace Gateway.Tests.Cluster.Machines.Twins;

public sealed class TwinRuleTests
{
    private static readonly MachineRun Early = new(7, 1000);
    private static readonly MachineRun Late = new(3, 2000);

    private readonly Clock _time = new();

    [TestCase(false, false, true)]
    [TestCase(true, true, true)]
    [TestCase(true, false, true)]
    [TestCase(false, true, false, Description = "The clock of a copy that starts is behind.")]
    public void Exactly_one_of_two_twins_goes_on(bool earlyRuns, bool lateRuns, bool earlyGoesOn)
    {
        var (early, late) = (Start(Early, earlyRuns), Start(Late, lateRuns));
        foreach (var (asking, answering) in new[] { (early, late), (late, early), (early, late) }) Ask(asking, answering);

        Assert.That((early.TryRun(), late.TryRun()), Is.EqualTo((earlyGoesOn, !earlyGoesOn)));
        Assert.That((early.Yielded.IsCompleted, late.Yielded.IsCompleted), Is.EqualTo((!earlyGoesOn, earlyGoesOn)));
    }

    [Test]
    public void A_copy_that_has_yielded_displaces_nobody_and_is_reported_while_it_answers()
    {
        var (held, original) = (new TwinRule(Early, isHeld: true, _time), Start(Late, runs: false));
        Ask(original, held);
        Assert.That((held.TryRun(), original.TryRun()), Is.EqualTo((false, true)));
        Assert.That(original.Twin, Does.Contain("02:00:00:00:00:09"));

        _time.Now += 60 * _time.TimestampFrequency;
        Assert.That(original.Twin, Is.Null);
    }

    [Test]
    public void Beacons_of_an_earlier_run_and_its_own_are_no_twin()
    {
        var restarted = Start(Late, runs: false);
        restarted.Hear(new Beacon(Early, RunState.Running, 0, 0));
        restarted.Hear(new Beacon(Early, RunState.Running, 99, 0));
        Assert.That(restarted.Hear(new Beacon(Late, RunState.Starting, 0, 0)), Is.False);
        Assert.That((restarted.TryRun(), restarted.Twin), Is.EqualTo((true, (string?)null)));
    }

    [Test]
    public void A_presence_is_a_twin_only_when_it_keeps_coming_back([Values] bool isLater)
    {
        var (rule, other) = isLater ? (Start(Late, runs: true), Early) : (Start(Early, runs: true), Late);
        foreach (var turn in isLater ? (int[])[0, 0, 0, 1, 1] : [0, 0]) rule.HearPresence(other, turn);
        Assert.That((rule.State, rule.Twin), Is.EqualTo((RunState.Running, (string?)null)));

        rule.HearPresence(other, 2);
        Assert.That((rule.State, rule.Twin), Is.EqualTo((isLater ? RunState.Held : RunState.Running, "in the control plane")));
    }

    [Test]
    public void A_beacon_is_read_only_whole_and_with_the_key_of_its_machine()
    {
        var (beacon, key) = (new Beacon(Early, RunState.Running, 5, 0x0900_0000_0002), new byte[32]);
        var frame = beacon.ToFrame(key);
        Assert.That(Beacon.Read(frame, key), Is.EqualTo(beacon));
        Assert.That(Beacon.Read(frame, [1]), Is.Null);
        for (var at = 0; at < frame.Length; at++)
        {
            Assert.That(Beacon.Read(frame.AsSpan(0, at), key), Is.Null);
            Assert.That(Beacon.Read([.. frame[..at], (byte)(frame[at] ^ 1), .. frame[(at + 1)..]], key), Is.Null);
        }
    }

    private static void Ask(TwinRule asking, TwinRule answering)
    {
        Assert.That(answering.Hear(new Beacon(asking.Run, asking.State, 0, 0)));
        Assert.That(asking.Hear(new Beacon(answering.Run, answering.State, asking.Run.Id, 0x0900_0000_0002)), Is.False);
    }

    private TwinRule Start(MachineRun run, bool runs)
    {
        var rule = new TwinRule(run, isHeld: false, _time);
        if (runs) rule.TryRun();
        return rule;
    }

    private sealed class Clock : TimeProvider
    {
        public long Now { get; set; }

        public override long GetTimestamp() => Now;
    }
}
