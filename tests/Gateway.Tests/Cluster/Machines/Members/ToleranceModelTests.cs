using Gateway.Cluster.Machines.Members;

namespace Gateway.Tests.Cluster.Machines.Members;

/// <summary>Compares the list of machines with a <see cref="ModelCluster"/> in which every set of machines is lost.</summary>
public sealed class ToleranceModelTests
{
    private const int Seeds = 1000;

    [Test]
    public void The_list_never_promises_too_much_and_is_exact_where_the_reports_are()
    {
        var (promised, plain) = (new int[3], 0);
        for (var seed = 0; seed < Seeds; seed++)
        {
            var cluster = new ModelCluster(seed);
            var list = new MachineListing(cluster.Survey()).List("m0");
            var stopping = Enumerable.Range(0, 8).SelectMany(count => ModelCluster.Subsets([.. cluster.Running], count)).First(lost => !cluster.GoesOn(lost));
            var tolerated = Math.Max(0, stopping.Count - 1);
            var vital = cluster.Running.Where(machine => !cluster.GoesOn([machine])).ToList();
            var offline = list.Machines.Where(machine => !machine.IsUp).Select(machine => machine.Name).ToList();

            Assert.That(list.Tolerates, cluster.IsPlain ? Is.EqualTo(tolerated) : Is.AtMost(tolerated), $"seed {seed}: {list.Summary}");
            if (cluster.IsPlain) Assert.That(list.Vital, Is.EquivalentTo(vital), $"seed {seed}: {list.Summary}");
            else Assert.That(vital.Except(offline), Is.SubsetOf(list.Vital!), $"seed {seed}: {list.Summary}");
            promised[list.Tolerates]++;
            plain += cluster.IsPlain ? 1 : 0;
        }

        Assert.That(promised.Append(plain), Is.All.AtLeast(Seeds / 100), "each answer occurs, and so do plain clusters");
    }
}
