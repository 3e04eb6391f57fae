namespace Gateway.Lab.Faults;

/// <summary>Machines that were removed while they were switched off are started again, together.</summary>
[TestFixture, Category("Faults")]
public sealed class RemovedMachineTests : JoinedClusterFixture
{
    private const string Content = "seq 1 30000";

    /// <summary>Enough for an election and a takeover.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromSeconds(30);

    [Test]
    public async Task Two_of_five_stop_and_say_why()
    {
        await CreateAsync();
        var token = await Machines.InviteAsync(1);
        await Machines.JoinAsync(4, token);
        await Machines.JoinAsync(5, token);
        await Machines.AwaitAsync(3, ["machine", "list"], list =>
            list.GetProperty("machines").EnumerateArray().Count(one => one.GetProperty("etcd").GetString() is "voter" or "leader") == 5);

        // Of the volume's three nodes, one must stay.
        Machines.PowerOff(1);
        Machines.PowerOff(5);
        await RemoveAsync(1, left: 4);
        await RemoveAsync(5, left: 3);
        await Machines.SettleAsync(3, 2, 4);

        await AssertRefusedAsync(1, 5);
        await AssertServedAsync(2, 3, 4);
    }

    [Test]
    public async Task A_former_majority_serves_nothing_alone_and_stops_when_it_reaches_the_cluster()
    {
        await CreateAsync();
        await ReplaceBothAsync();

        Machines.Separate(1, 2);
        foreach (var machine in (int[])[1, 2]) Machines.PowerOn(machine);
        foreach (var machine in (int[])[1, 2]) await Machines.AwaitPortAsync(machine);
        Assert.That(await Poll.UntilAsync(() => Task.FromResult(Serves(1) || Serves(2)), Watch), Is.False, () => Machines.Tails);
        foreach (var machine in (int[])[1, 2])
        {
            Assert.That(Machines[machine].HasExited, Is.False, () => Machines.Tails);
            Machines.PowerOff(machine);
            Machines.Reunite(machine);
        }

        await AssertRefusedAsync(1, 2);
        await AssertServedAsync(3, 4, 5);
    }

    [Test]
    public async Task Copies_from_before_both_removals_stop_when_they_reach_the_cluster()
    {
        await CreateAsync();
        foreach (var machine in (int[])[1, 2]) Machines.PowerOff(machine);
        foreach (var machine in (int[])[1, 2]) Machines.Clone(machine, machine + 5);
        await Task.WhenAll(Machines.UpAsync(1), Machines.UpAsync(2));
        await Machines.SettleAsync(1, 2, 3);
        await ReplaceBothAsync();

        // Nothing on their disks tells them from a cluster whose third machine is off.
        Machines.Separate(6, 7);
        await Task.WhenAll(Machines.UpAsync(6), Machines.UpAsync(7));
        Assert.That(await Poll.UntilAsync(() => Task.FromResult(Serves(6) || Serves(7)), LabMachines.StepMax), Is.True, () => Machines.Tails);

        foreach (var machine in (int[])[6, 7]) Machines.Reunite(machine);
        foreach (var machine in (int[])[6, 7]) await AwaitRemovalAsync(machine);
        await AssertServedAsync(3, 4, 5);
    }

    private async Task CreateAsync()
    {
        await Machines.CreateAsync();
        await Machines.ShellAsync(1, $"{Content} | nasgate file put /before");
    }

    private async Task ReplaceBothAsync()
    {
        await Machines.JoinAsync(4, await Machines.InviteAsync(3), inviter: 3);
        Machines.PowerOff(1);
        await RemoveAsync(1, left: 3);
        await Machines.SettleAsync(3, 2, 4);

        await Machines.JoinAsync(5, await Machines.InviteAsync(3), inviter: 3);
        Machines.PowerOff(2);
        await RemoveAsync(2, left: 3);
        await Machines.SettleAsync(3, 4, 5);
    }

    private async Task RemoveAsync(int machine, int left)
    {
        await Machines.AwaitAsync(3, ["machine", "remove", LabMachines.NameOf(machine), "--yes", "--no-wait"], _ => true);
        await Machines.AwaitAsync(3, ["machine", "list"], list => list.GetProperty("machines").GetArrayLength() == left);
    }

    private async Task AssertRefusedAsync(params int[] removed)
    {
        foreach (var machine in removed) Machines.PowerOn(machine);
        await Poll.UntilAsync(() => Task.FromResult(removed.Any(Serves) || removed.All(machine => Machines[machine].HasExited)), LabMachines.StepMax);
        Assert.That(removed.Where(Serves), Is.Empty, () => Machines.Tails);
        foreach (var machine in removed) await AwaitRemovalAsync(machine);
    }

    private async Task AwaitRemovalAsync(int machine)
    {
        Assert.That(await Machines[machine].EndAsync(LabMachines.StepMax), Is.Zero, () => Machines.Tails);
        Assert.That(Machines[machine].Tail, Does.Contain("was removed from its cluster"));
        Assert.That(Serves(machine), Is.False);
        Assert.That((await Machines.TryAsync(machine, "up")).Output, Does.Contain("was removed from its cluster"));
    }

    private async Task AssertServedAsync(params int[] members)
    {
        Assert.That(await Machines.OwnerAsync(), Is.AnyOf(members));
        await Machines.SettleAsync(members);
        await Machines.ShellAsync(3, $"{Content} | nasgate file put /after; for file in before after; do nasgate file get /$file | cmp - <({Content}); done");
    }

    // The port of NFS is open only while a volume is served.
    private bool Serves(int machine)
    {
        return Run("ss", "-Htln", "sport = :2049").Length > 0 || Run("ip", "address").Contains($" {LabMachines.ServiceAddress}/", StringComparison.Ordinal);

        string Run(params string[] command) => HostCommand.Run("ip", [.. Machines.PrefixOf(machine).Skip(1), .. command]);
    }
}
