namespace Gateway.Lab.Faults;

/// <summary>The machines of a spread volume die, are installed again, and get new addresses.</summary>
[TestFixture, Category("Faults")]
public sealed class ReturningMachineTests : SpreadMachinesFixture
{
    [Test]
    public async Task A_dead_machine_is_installed_again_or_removed_and_the_protection_stays()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.ShellAsync(1, $"{Content} | nasgate file put /before");
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "2+1", "--cold-after", "1s", "--yes");
        await AwaitLayoutAsync(machines, 1, survives: 1, nodes: 3, isCoded: true);

        Erase(machines, 1);
        await machines.JoinAsync(1, await InviteAsync(machines, 2), inviter: 2);
        await AwaitWholeAsync(machines, 2, 1, 3);

        // The reinstalled machine is needed from now on.
        Erase(machines, 3);
        await machines.AwaitAsync(2, ["machine", "list"], list => !list.GetProperty("machines")[2].GetProperty("isUp").GetBoolean());
        await machines.AwaitAsync(2, ["machine", "remove", "m3", "--yes", "--no-wait"], _ => true);
        await machines.AwaitAsync(2, ["machine", "list"], list => list.GetProperty("machines").GetArrayLength() == 2);
        machines.PowerOff(1);
        machines.PowerOff(2);
        await Task.WhenAll(machines.UpAsync(1), machines.UpAsync(2));
        await machines.AwaitAsync(2, ["file", "list", "/"], _ => true);
        await machines.ShellAsync(2, $"{Content} | nasgate file put /fewer");
        await CompareAsync(machines, 2, "before fewer");

        await machines.JoinAsync(3, await InviteAsync(machines, 2), inviter: 2);
        await AwaitWholeAsync(machines, 2, 1, 3);
        machines.PowerOff(2);
        await CompareAsync(machines, 3, "before fewer");
    }

    [Test]
    public async Task A_machine_gets_a_new_address_and_then_all_do()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.RunAsync(1, "address", "add", LabMachines.ServiceAddress);
        await machines.ShellAsync(1, $"{Content} | nasgate file put /before; nasgate group add sales; nasgate snapshot add kept");
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "2+1", "--cold-after", "1s", "--yes");
        await AwaitWholeAsync(machines, 1, 2, 3);

        // One copy starts beside its original. The other stands for the machine as it was before its move.
        machines.PowerOff(3);
        machines.Clone(3, 4);
        machines.Clone(3, 5);
        await machines.UpAsync(3);
        await machines.SettleAsync(1, 2, 3);
        machines.Renumber(4, "10.77.0.24");
        Assert.That((await machines.TryAsync(4, "up")).Output, Does.Contain("is a copy of one that was running"));
        machines.PowerOff(4);

        machines.PowerOff(3);
        machines.Renumber(3, "10.77.0.23");
        await machines.UpAsync(3);
        await AwaitWholeAsync(machines, 3, 1, 2);
        machines.PowerOff(3);
        Assert.That((await machines.TryAsync(5, "up")).Output, Does.Contain("has moved to 10.77.0.23"));
        machines.PowerOff(5);

        foreach (var machine in (int[])[1, 2]) machines.PowerOff(machine);
        foreach (var machine in (int[])[1, 2, 3]) machines.Renumber(machine, $"10.88.0.{machine}");
        foreach (var machine in (int[])[1, 3]) await machines.PowerOn(machine).LineAsync("nasgate: waiting for the cluster", LabMachines.StepMax);
        var report = await machines.RunAsync(2, "recover", "--from", "m1=10.88.0.1,m2=10.88.0.2,m3=10.88.0.3");
        Assert.That(report, Does.Contain("No acknowledged write is lost").And.Not.Contain("gives up"));
        await machines.UpAsync(2);
        await machines.AwaitAsync(2, ["address", "remove", LabMachines.ServiceAddress], _ => true);
        await AwaitWholeAsync(machines, 2, 1, 3);
        machines.PowerOff(2);
        await CompareAsync(machines, 3, "before");
        await machines.ShellAsync(3, "nasgate group list | grep sales; nasgate snapshot list | grep kept");
    }
}
