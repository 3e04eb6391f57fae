namespace Gateway.Lab.Faults;

/// <summary>Virtual machines are copied and restored from snapshots. Machine 5 is a copy of machine 2, with its address.</summary>
[TestFixture, Category("Faults")]
public sealed class CopiedMachineTests : JoinedClusterFixture
{
    private const int Copy = 5;
    private const string Held = "nasgate: this machine is a copy";

    [Test]
    public async Task A_copy_beside_its_original_neither_votes_nor_serves_and_an_alert_says_so()
    {
        await CreateWithCopyAsync();
        await Machines.RunAsync(1, "volume", "move", "files", "--to", "m2");
        Assert.That((await Machines.TryAsync(2, "up")).Output, Does.Contain("is used by another process"));
        await Machines.PowerOn(Copy).LineAsync(Held, LabMachines.StepMax);

        Assert.That(HostCommand.Run("ip", [.. Machines.PrefixOf(Copy).Skip(1), "ss", "-Htuna"]), Is.Empty);
        Assert.That((await Machines.TryAsync(Copy, "check")).Output, Does.Contain("is a copy"));
        await Machines.AwaitAlertAsync(1, "A copy of machine m2 is running");
        await PutAsync(1, "beside");
        Assert.That(await Machines.OwnerAsync(), Is.EqualTo(2));

        // It is outdated by now, so it does not take the place of the original either.
        Machines.PowerOff(Copy);
        Machines.PowerOff(2);
        await Machines.PowerOn(Copy).LineAsync(Held, LabMachines.StepMax);
        Machines.PowerOff(Copy);
        await Machines.UpAsync(2);
        await Machines.SettleAsync(1, 2, 3);
        await CompareFilesAsync(2, "before", "beside");
    }

    [Test]
    public async Task Two_histories_are_both_kept_and_recover_goes_on_with_one()
    {
        await CreateWithCopyAsync();
        await Machines.RunAsync(1, "volume", "move", "files", "--to", "m2");
        Machines.PowerOff(3);
        await PutAsync(1, "left");
        Machines.Separate(3, Copy);
        Machines.PowerOn(3);
        await Machines.UpAsync(Copy);
        await Machines.AwaitAsync(3, ["file", "list", "/"], _ => true);
        await PutAsync(3, "right");

        Machines.Reunite(Copy);
        Assert.That(await Machines[Copy].EndAsync(LabMachines.StepMax), Is.EqualTo(1), () => Machines.Tails);
        Assert.That(Machines[Copy].Tail, Does.Contain("another copy of this machine"));
        Machines.PowerOff(Copy);

        // After a restart, only its disk tells a node what was committed.
        foreach (var machine in (int[])[1, 2, 3]) Machines.PowerOff(machine);
        Machines.Reunite(3);
        foreach (var machine in (int[])[1, 2, 3]) Machines.PowerOn(machine);
        await Machines.AwaitAlertAsync(1, "another history", "two histories");
        foreach (var machine in (int[])[1, 2, 3]) Machines.PowerOff(machine);

        foreach (var (machine, file) in new[] { (1, "left"), (2, "left"), (3, "right") })
        {
            var target = Machines.Directory[$"extracted{machine}"];
            await Machines.ShellAsync(machine, $"nasgate extract $data/node1 {target}; for f in before {file}; do cmp {target}/$f <({ContentOf("$f")}); done");
        }

        await Machines.RunAsync(3, "recover", "--from", "m3", "--yes");
        await Machines.UpAsync(3);
        await PutAsync(3, "after");
        await CompareFilesAsync(3, "before", "right", "after");
    }

    [Test]
    public async Task A_machine_that_is_restored_from_a_snapshot_gets_the_journal_again()
    {
        await CreateWithCopyAsync();
        await Machines.RunAsync(1, "volume", "move", "files", "--to", "m1");
        await PutAsync(1, "forgotten");
        await Machines.AwaitAsync(1, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
        var epoch = await EpochAsync();
        Machines.PowerOff(2);
        await Machines.UpAsync(Copy);

        await Machines.AwaitAsync(1, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
        Assert.That(await EpochAsync(), Is.EqualTo(epoch), "A new owner would not know what the node has acknowledged.");
        await Machines.SettleAsync(1, 2, 3);
        Machines.PowerOff(3);
        await PutAsync(1, "after");
        await CompareFilesAsync(1, "before", "forgotten", "after");

        async Task<ulong> EpochAsync() => (await Machines.AskAsync(1, "volume", "show", "files")).GetProperty("epoch").GetUInt64();
    }

    // Large enough for a slice.
    private static string ContentOf(string file) => $"seq -f {file}%g 30000";

    private async Task CreateWithCopyAsync()
    {
        await Machines.CreateAsync();
        await PutAsync(1, "before");

        // The restart also shows that a power loss is not taken for a twin.
        Machines.PowerOff(2);
        Machines.Clone(2, Copy);
        await Machines.UpAsync(2);
        await Machines.SettleAsync(1, 2, 3);
    }

    private Task PutAsync(int machine, string file) => Machines.ShellAsync(machine, $"{ContentOf(file)} | nasgate file put /{file}");

    private Task CompareFilesAsync(int machine, params string[] files) =>
        Machines.ShellAsync(machine, $"for f in {string.Join(' ', files)}; do nasgate file get /$f | cmp - <({ContentOf("$f")}); done");
}
