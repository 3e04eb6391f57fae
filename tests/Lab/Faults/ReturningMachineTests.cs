using System.Text.Json;

namespace Gateway.Lab.Faults;

/// <summary>The machines of a spread volume die, are installed again, move, and become more and fewer.</summary>
[TestFixture, Category("Faults")]
public sealed class ReturningMachineTests
{
    /// <summary>Large enough for a slice.</summary>
    private const string Content = "seq 1 30000";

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
    public async Task Five_machines_survive_two_failures_and_become_one_again()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "3", "--yes");
        var token = await InviteAsync(machines, 1);
        await machines.JoinAsync(4, token);
        await machines.JoinAsync(5, token);
        await machines.AwaitAsync(1, ["volume", "set", "files", "--voters", "5"], _ => true);
        await machines.ShellAsync(1, $"{Content} | nasgate file put /before");
        await AwaitVotersAsync(machines, 1, 5);
        await machines.AwaitAsync(1, ["volume", "show", "files"], volume =>
            volume.TryGetProperty("layout", out var layout) && layout.GetProperty("journalSurvives").GetInt32() == 2 && layout.GetProperty("survives").GetInt32() == 2);

        machines.PowerOff(1);
        machines.PowerOff(2);
        await CompareAsync(machines, 5, "before");
        await machines.ShellAsync(5, $"{Content} | nasgate file put /after");

        await RemoveAsync(1);
        await RemoveAsync(2);
        await AwaitVotersAsync(machines, 5, 3);
        await machines.RunAsync(5, "volume", "set", "files", "--protect", "1", "--voters", "1", "--yes");
        await RemoveAsync(3);
        await RemoveAsync(4);
        foreach (var machine in (int[])[3, 4, 5]) machines.PowerOff(machine);
        await machines.UpAsync(5);
        await CompareAsync(machines, 5, "before after");

        async Task RemoveAsync(int machine)
        {
            await machines.AwaitAsync(5, ["machine", "remove", LabMachines.NameOf(machine), "--yes", "--no-wait"], _ => true);
            await machines.AwaitAsync(5, ["machine", "list"], list => list.GetProperty("machines").GetArrayLength() == 5 - machine);
        }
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

    private static void Erase(LabMachines machines, int machine)
    {
        machines.PowerOff(machine);
        Directory.Delete(machines.DataOf(machine), recursive: true);
    }

    private static async Task<string> InviteAsync(LabMachines machines, int machine)
    {
        await machines.AwaitAsync(machine, ["file", "list", "/"], _ => true);
        return await machines.InviteAsync(machine);
    }

    private static async Task CompareAsync(LabMachines machines, int machine, string files)
    {
        await machines.AwaitAsync(machine, ["file", "list", "/"], _ => true);
        await machines.ShellAsync(machine, $"for file in {files}; do nasgate file get /$file | cmp - <({Content}); done");
    }

    private static async Task AwaitWholeAsync(LabMachines machines, params int[] all)
    {
        await machines.SettleAsync(all);

        // Only the owner shows the layout.
        var list = (await machines.AskAsync(all[0], "machine", "list")).GetProperty("machines").EnumerateArray();
        var owner = list.Single(one => one.GetProperty("serves").GetArrayLength() > 0).GetProperty("name").GetString();
        await AwaitLayoutAsync(machines, all.Single(one => LabMachines.NameOf(one) == owner), survives: 1, nodes: all.Length, isCoded: true);
        await machines.AwaitAsync(all[0], ["verify"], verified => verified.GetProperty("clean").GetBoolean());
    }

    private static Task AwaitVotersAsync(LabMachines machines, int machine, int voters) => machines.AwaitAsync(machine, ["machine", "list"], list =>
        list.GetProperty("machines").EnumerateArray().Count(one => one.GetProperty("etcd").GetString() is "voter" or "leader") == voters);

    private static Task AwaitLayoutAsync(LabMachines machines, int machine, int survives, int nodes, bool isCoded) => machines.AwaitAsync(
        machine, ["volume", "show", "files"], volume => volume.TryGetProperty("layout", out var layout) && layout.ValueKind == JsonValueKind.Object
            && layout.GetProperty("isCurrent").GetBoolean() && layout.GetProperty("work").ValueKind == JsonValueKind.Null
            && layout.GetProperty("survives").GetInt32() == survives && layout.GetProperty("nodes").GetArrayLength() == nodes
            && layout.GetProperty("codedBytes").GetInt64() > 0 == isCoded);
}
