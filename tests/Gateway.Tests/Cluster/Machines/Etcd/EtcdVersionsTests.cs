using Gateway.Cluster.Machines.Etcd;

namespace Gateway.Tests.Cluster.Machines.Etcd;

/// <summary>With real members. Other versions are stand-ins: the installed etcd behind a script that reports another number.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Slow")]
public sealed class EtcdVersionsTests
{
    private static readonly Version Installed = EtcdProgram.Find().Version;
    private static readonly Version Next = new(Installed.Major, Installed.Minor + 1, 0);
    private static readonly Version TooNew = new(Installed.Major, Installed.Minor + 2, 13);

    [TestCase("3.4.23", "3.4.0", true)]
    [TestCase("3.5.16", "3.4.0", true)]
    [TestCase("3.6.13", "3.4.0", false)]
    [TestCase("3.4.23", "3.5.0", false)]
    [TestCase("3.6.13", "3.5.0", true)]
    [TestCase("4.5.0", "3.5.0", false)]
    public void A_program_fits_its_own_minor_version_and_the_one_before(string program, string cluster, bool fits) => Assert.That(
        EtcdVersions.FindMismatch(Version.Parse(program), Version.Parse(cluster)),
        fits ? Is.Null : Does.Contain($"has etcd {program}").And.Contain($"runs etcd {cluster[..3]}"));

    [Test]
    public async Task A_voter_with_a_program_that_does_not_fit_keeps_its_seat_and_its_data_until_it_has_another()
    {
        await using var machines = await EtcdMachines.ThreeAsync();
        await machines.UntilAsync(async () => await machines["a"].ClusterVersionAsync(default) == new Version(Installed.Major, Installed.Minor, 0));
        await machines.StopAsync("c");
        machines.ReplaceProgram("c", TooNew);
        await machines.StartAsync("c");
        await UntilFaultAsync(machines, "c", $"has etcd {TooNew}, but the cluster runs etcd {Installed.ToString(2)}");
        await machines.UntilPlacesAsync("a", "AB?");
        Assert.That(machines["c"].Problem, Does.Contain($"has etcd {TooNew}"));

        machines.ReplaceProgram("c", Installed);
        await machines.UntilPlacesAsync("a", "ABC");
        await machines.UntilAsync(() => Task.FromResult(machines["a"].Report.Faults.Count == 0));
        Assert.That(machines.Site("c").Files.ListAside(), Is.Empty);
    }

    [Test]
    public async Task The_only_member_knows_the_version_from_its_data()
    {
        await using var machines = new EtcdMachines();
        await machines.FoundAsync("a");
        await machines.UntilAsync(async () => await machines["a"].ClusterVersionAsync(default) is not null);
        await machines.UntilAsync(async () => await machines.ReadCopyAsync("a", Replication.Control.Etcd.EtcdFile.ReadClusterVersion) is not null);
        await machines.StopAsync("a");
        machines.ReplaceProgram("a", TooNew);
        await machines.StartAsync("a");
        await machines.UntilAsync(() => Task.FromResult(machines["a"].Problem?.Contains($"{Next.ToString(2)} here", StringComparison.Ordinal) == true));
        Assert.That((await machines["a"].ReportAsync(default)).HasQuorum, Is.False);
    }

    [Test]
    public async Task A_machine_with_a_program_that_does_not_fit_adds_no_member_and_gets_no_second_one_promoted()
    {
        await using var machines = new EtcdMachines();
        await machines.FoundAsync("a");
        await machines.JoinAsync("b");
        await machines.UntilPlacesAsync("a", "Ab");
        machines.ReplaceProgram("c", TooNew);
        await machines.JoinAsync("c");
        await UntilFaultAsync(machines, "c", $"has etcd {TooNew}");
        Assert.That((await machines["a"].ReportAsync(default)).Places.Select(place => place.Role), Is.EquivalentTo([EtcdRole.Voter, EtcdRole.Learner]));

        machines.ReplaceProgram("c", Installed);
        await machines.UntilPlacesAsync("a", "ABC");
    }

    [Test]
    public async Task A_member_that_never_starts_is_reported_with_its_error_and_leaves_no_data_behind()
    {
        await using var machines = new EtcdMachines();
        await machines.FoundAsync("a");
        machines.ReplaceProgram("b", Installed, """
            for option; do case $option in --data-dir=*) mkdir -p "${option#*=}/member/snap"; : >"${option#*=}/member/snap/db" ;; esac; done
            echo '{"level":"fatal","msg":"discovery failed","error":"membership: too many learner members in cluster"}'; exit 1
            """);
        await machines.JoinAsync("b");
        await UntilFaultAsync(machines, "b", "too many learner members in cluster (exit code 1): etcd 3.5.1 to 3.5.19");
        Assert.That(machines.Lines, Has.None.Contains("its data is missing"));
        Assert.That(machines.Site("b").Files.ListAside(), Is.Empty);
    }

    private static Task UntilFaultAsync(EtcdMachines machines, string machine, string text) => machines.UntilAsync(
        () => Task.FromResult(machines["a"].Report.Faults.GetValueOrDefault(machine)?.Contains(text, StringComparison.Ordinal) == true));
}
