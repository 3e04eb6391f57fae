namespace Gateway.Lab.Faults;

/// <summary>The life of a cluster that was built with <c>invite</c> and <c>join</c>, while a kernel client writes without a pause.</summary>
[TestFixture, Category("Faults")]
public sealed partial class JoinedClusterTests
{
    private LabMachines _machines = null!;
    private GuestKernel? _client;

    [SetUp]
    public void SetUp() => _machines = new LabMachines();

    [TearDown]
    public void TearDown()
    {
        _client?.Dispose();
        _client = null;
        _machines.Dispose();
    }

    [Test]
    public async Task Any_machine_loses_power_and_one_is_replaced([Values] bool withWitness)
    {
        await GrowUnderLoadAsync(withWitness);
        int[] all = [1, 2, 3];
        foreach (var machine in all)
        {
            _machines.PowerOff(machine);
            await ProgressAsync();
            await _machines.UpAsync(machine);
            await _machines.SettleAsync(all);
        }

        // The first machine, which has founded the cluster, is not needed afterwards. With a witness it is removed while it is dead.
        if (withWitness) _machines.PowerOff(1);
        await ProgressAsync();
        await _machines.RunAsync(2, "machine", "remove", "m1", "--yes");
        await _machines.JoinAsync(4, await _machines.InviteAsync(2), inviter: 2);
        await _machines.SettleAsync(2, 3, 4);
        if (withWitness) _machines.PowerOn(1);
        Assert.That(await _machines[1].EndAsync(LabMachines.StepMax), Is.Zero, () => _machines.Tails);
        Assert.That(_machines[1].Tail, Does.Contain("was removed from its cluster"));

        _machines.PowerOff(2);
        await ProgressAsync();
        await _machines.UpAsync(2);
        await _machines.SettleAsync(2, 3, 4);
        await CompareAsync(4);
    }

    [Test]
    public async Task All_machines_lose_power_and_come_back_in_any_order()
    {
        await GrowUnderLoadAsync(withWitness: false);
        foreach (var order in (int[][])[[3, 2, 1], [1, 3, 2], [2, 1, 3]])
        {
            foreach (var machine in order) _machines.PowerOff(machine);
            _machines.PowerOn(order[0]);
            await _machines.AwaitPortAsync(order[0]);
            _machines.PowerOn(order[1]);
            await ProgressAsync();
            await _machines.UpAsync(order[2]);
            await _machines.SettleAsync(1, 2, 3);
        }

        await CompareAsync(1);
    }

    [Test]
    public async Task Maintenance_with_a_small_witness_keeps_the_history()
    {
        var witness = _machines.Directory.MountSmall(LabMachines.NameOf(3), 600);
        await _machines.CreateAsync(withWitness: true);
        var (small, large) = (_machines.Directory["small"], _machines.Directory["large"]);
        await _machines.ShellAsync(1, $"""
            head -c 5M /dev/urandom > {small}
            head -c 150M /dev/urandom > {large}
            nasgate file put /deleted < {small}
            nasgate file put /large < {large}
            """);
        var before = $"{TimeProvider.System.GetUtcNow():yyyy-MM-ddTHH:mm:ssZ}";
        await _machines.RunAsync(1, "file", "remove", "/deleted");

        // Less than a ninth of the files.
        var nodes = (await _machines.AskAsync(1, "history"))[0].GetProperty("nodes").EnumerateArray();
        var available = nodes.Single(node => node.GetProperty("role").GetString() == "witness").GetProperty("availableBytes").GetInt64();
        await _machines.RunAsync(1, "machine", "maintenance", "m2", "on");
        HostCommand.Run("fallocate", "-l", $"{available - (8 << 20)}", Path.Combine(witness, "filler"));
        _machines.PowerOff(2);
        await _machines.AwaitAsync(1, ["history"], volumes => volumes[0].GetProperty("availableBytes").GetInt64() <= 8 << 20);

        // The history is asked for space before a change is refused.
        var (code, output) = await _machines.TryAsync(1, "file", "put", "/more", "--from", large);
        Assert.That(code, Is.Not.Zero, output);
        Assert.That(output, Does.Match("space|full"));
        await _machines.ShellAsync(1, $"nasgate file get /deleted --at {before} | cmp - {small}");
    }

    private async Task GrowUnderLoadAsync(bool withWitness)
    {
        await _machines.UpAsync(1, "--listen", "0.0.0.0");
        await _machines.RunAsync(1, "address", "add", LabMachines.ServiceAddress);
        await _machines.OwnerAsync();
        _client = await _machines.BootClientAsync("steady.sh");
        await ProgressAsync();
        await _machines.GrowAsync(withWitness);
        await ProgressAsync();

        var hasOneCopy = await Poll.UntilAsync(() => Directory.GetDirectories(_machines.DataOf(1), "node*").Length == 1, LabMachines.StepMax);
        Assert.That(hasOneCopy, Is.True, () => _machines.Tails);
        Assert.That(File.Exists(Path.Combine(_machines.DataOf(3), "secret")), Is.EqualTo(!withWitness));
        Assert.That(File.Exists(Path.Combine(_machines.DataOf(3), "machine/authority.key")), Is.EqualTo(!withWitness));
        Assert.That((await _machines.TryAsync(3, "check")).Output, Does.Not.Contain("is missing"));
    }

    /// <summary>Waits until the client has written files of every size.</summary>
    private async Task ProgressAsync()
    {
        var (wanted, ended) = (_client!.Count("written") + 5, Path.Combine(_client.Work, "mark.ended"));
        await Poll.UntilAsync(() => _client.Count("written") >= wanted || File.Exists(ended), LabMachines.StepMax);
        Assert.That(
            _client.Count("written"), Is.AtLeast(wanted),
            () => string.Concat(Directory.GetFiles(_client.Work, "*.log").Select(File.ReadAllText)) + _machines.Tails);
    }

    private async Task CompareAsync(int machine)
    {
        _client!.Go("stop");
        var report = await _client.ReportAsync(LabMachines.StepMax);
        report.AssertPassed("write");
        report.AssertPassed("compare");
        await _machines.RunAsync(machine, "heal", "--now");
        await _machines.RunAsync(machine, "verify");
    }
}
