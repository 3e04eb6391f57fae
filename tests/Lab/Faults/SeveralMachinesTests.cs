namespace Gateway.Lab.Faults;

/// <summary>Several machines of a spread volume continue without the others.</summary>
[TestFixture, Category("Faults")]
public sealed class SeveralMachinesTests : SpreadMachinesFixture
{
    [TestCase(false, TestName = "Two_of_four_machines_continue_with_most_voters_of_the_volume")]
    [TestCase(true, TestName = "Two_of_four_machines_continue_with_one_voter_of_the_volume")]
    public async Task Two_of_four_machines_continue(bool isForced)
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "3", "--yes");
        await machines.JoinAsync(4, await InviteAsync(machines, 1));
        await AwaitLayoutAsync(machines, 1, survives: 2, nodes: 4, isCoded: false);
        await machines.ShellAsync(1, $"for file in a b c d; do {Content} | nasgate file put /$file; done");
        await machines.AwaitAsync(1, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
        foreach (var machine in (int[])[1, 2, 3, 4]) machines.PowerOff(machine);

        var other = isForced ? 4 : 2;
        string[] recover = ["recover", "--from", $"m3,m{other}", "--yes"];
        Assert.That((await machines.TryAsync(3, recover)).Output, Does.Contain($"machine m{other} does not answer"));
        machines.PowerOn(other);
        await machines.AwaitAsync(3, [.. recover, "--dry-run"], _ => true);
        Assert.That(await machines.RunAsync(3, recover), Does.Contain(isForced ? "All file content" : "No acknowledged write").And.Contain("gives up m1"));
        await machines.UpAsync(3);
        Assert.That(await machines[other].EndAsync(LabMachines.StepMax), Is.EqualTo(1), () => machines.Tails);
        await machines.UpAsync(other);
        await CompareAsync(machines, other, "a b c d");
        await machines.AwaitAsync(3, ["machine", "list"], list => list.GetProperty("machines").GetArrayLength() == 2);
        Assert.That((await machines.TryAsync(1, "up")).Output, Does.Contain("was removed from its cluster"));

        Erase(machines, 1);
        await machines.JoinAsync(1, await InviteAsync(machines, 3), inviter: 3);
        await machines.SettleAsync(3, other, 1);
        await machines.AwaitAsync(3, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
    }
}
