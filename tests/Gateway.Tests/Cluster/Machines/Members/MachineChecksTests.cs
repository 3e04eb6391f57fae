using Gateway.Cluster.Machines.Members;

namespace Gateway.Tests.Cluster.Machines.Members;

/// <summary>The notation is that of <see cref="Sketch"/>.</summary>
public sealed class MachineChecksTests
{
    private const string Two = "2 machines: the loss of a or b makes files unavailable. Add a third; a small one will do.";

    [TestCase("a1 b c d", "n1 b c", "a b c", "c", "Volume files will be stored on a, b, d. 3 machines: tolerates 1 failure.")]
    [TestCase("a1 b c! w", "n1 b c", "a b c", "c", "Volume files will be stored on a, b. 3 machines: tolerates 1 failure.")]
    [TestCase("a1 b c", "n1 b c", "a b c", "c", $"Volume files will be stored on a, b. {Two}")]
    [TestCase("a1 b c!", "n1 b c", "a b c", "c", $"Volume files will be stored on a, b. {Two}")]
    [TestCase("a2 b", "n1 n2 b", "a", "a", $"Volume files will be stored on b only. {MachineTolerance.Alone}")]
    [TestCase("a2 b!", "n1 n2 b", "a", "b", $"Volume files will be stored on a only. {MachineTolerance.Alone}")]
    [TestCase(
        "a1 b! w", "n1 b w", "a b w", "b",
        "Volume files will be stored on a only. 2 machines: the loss of a makes files unavailable. Add a machine that is not a witness.")]
    [TestCase("a1 b c d!", "n1 b c", "a b c", "d", "3 machines: tolerates 1 failure.")]
    [TestCase("a3 b+!", "n1 n2 n3", "a", "b", MachineTolerance.Alone)]
    [TestCase("a3", "n1 n2 n3", "a", "a", "cannot remove a: no other machine stores files")]
    [TestCase("a2 w", "n1 n2 w", "a", "a", "cannot remove a: no other machine stores files")]
    [TestCase("a1 b- w", "n1 b w", "a b w", "a", "cannot remove a: no other machine stores files")]
    [TestCase("a1 b! w", "n1 b w", "a b w", "a", "cannot remove a: no other gateway is running")]
    [TestCase("a1 b! c", "n1 b c", "a b c", "c", "cannot remove c: machine b is offline")]
    [TestCase("a1 b c d!", "n1 b c", "a b c", "c", "cannot remove c: machine d, which is to take a copy, is offline")]
    [TestCase("a1 b!", "n1 b", "a", "b", "cannot remove b: volume files is not being served")]
    [TestCase("a1 b c d! e", "n1 b c", "a d e", "e", "cannot remove e: etcd would have no majority without it")]
    public void A_removal_is_planned_or_refused(string machines, string members, string voters, string name, string expected) =>
        Assert.That(Plan(new SketchedCluster(machines, members, voters), name), Is.EqualTo(expected));

    [Test]
    public void A_removal_does_not_interfere_with_a_manual_change()
    {
        var volume = Sketch.Volume("n1 b c") with { WantedMembers = Sketch.Members("n1 b c d") };
        Assert.That(
            Plan(new SketchedCluster("a1 b c d", "n1 b c", "a b c") { Volume = volume }, "c"),
            Is.EqualTo("cannot remove c: the nodes of volume files are being changed"));
    }

    [TestCase("a1 b c", "n1 b c", "a b c", "a", "")]
    [TestCase("a1 b w", "n1 b w", "a b w", "w", "")]
    [TestCase("a1 b c!", "n1 b c", "a b c", "c", "")]
    [TestCase("a2 b", "n1 n2 b", "a", "b", "")]
    [TestCase("a1 b c d~", "n1 b c", "a b c", "a", "")]
    [TestCase("a2 b", "n1 n2 b", "a", "a", "volume files would have no majority of its nodes")]
    [TestCase("a1 b c!", "n1 b c", "a b c", "a", "volume files would have no majority of its nodes")]
    [TestCase("a1 b c~", "n1 b c", "a b c", "a", "volume files would have no majority of its nodes")]
    [TestCase("a1 b c", "n1 b c", "a", "a", "etcd would have no majority")]
    [TestCase("a3", "n1 n2 n3", "a", "a", "no gateway would be left")]
    public void Maintenance_needs_the_rest_to_survive(string machines, string members, string voters, string name, string stop)
    {
        var survey = new SketchedCluster(machines, members, voters).Survey();
        Assert.That(
            () => new MachineChecks(survey).RequireSurvivalWithout(survey.View.Find(name)!),
            stop.Length == 0 ? Throws.Nothing : Throws.Exception.With.Message.EqualTo($"files would be unavailable without {name}: {stop}"));
    }

    private static string Plan(SketchedCluster cluster, string name)
    {
        var survey = cluster.Survey();
        try
        {
            var plan = new MachineChecks(survey).PlanRemoval(survey.View.Find(name)!);
            return string.Join(' ', plan.Moves.Append(plan.Afterwards));
        }
        catch (OperationException refusal)
        {
            return refusal.Message;
        }
    }
}
