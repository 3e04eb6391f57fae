using System.Text.Json;
using System.Text.RegularExpressions;

namespace Gateway.Lab.Faults;

/// <summary>What joined machines say about the failures that they tolerate, while something is wrong.</summary>
[TestFixture, Category("Faults")]
public sealed class ToleranceTests
{
    private const int Mebibyte = 1 << 20;

    [Test]
    public async Task A_nearly_full_machine_is_no_spare_and_every_machine_shows_the_layout()
    {
        using var machines = new LabMachines();
        machines.Directory.MountSmall("m3", 1024);
        await machines.CreateAsync();
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "2+1", "--yes");
        await machines.ShellAsync(1, "seq 1 300000 | nasgate file put /first");
        await machines.SettleAsync(2, 1, 3);
        Assert.That(
            await machines.RunAsync(2, "volume", "show", "files"),
            Does.Contain("gateway m2 is a standby").And.Contain("protection 2+1").And.Contain("survives 1 host").And.Contain("3 machines: tolerates 1 failure."));
        Assert.That(await machines.RunAsync(2, "status"), Does.Contain("survives 1 host"));
        await RequireSameStatusAsync(machines);
        Assert.That((await machines.AskAsync(2, "volume", "show", "files")).GetProperty("layout").GetProperty("protection").GetString(), Is.EqualTo("2+1"));

        var filler = Fill(machines, 3, leftBytes: 80 * Mebibyte);
        foreach (var machine in (int[])[1, 2, 3]) await SaysAsync(machines, machine, "3 machines: the loss of m1 or m2 makes files unavailable. The data disk of m3 is nearly full.");
        await AwaitAlertsAsync(machines, 2, "LittleRoom:files/m3");

        machines.PowerOff(2);
        await machines.AwaitAsync(1, ["volume", "show", "files"], volume => volume.GetProperty("availableBytes").GetInt64() < 80 * Mebibyte);

        File.Delete(filler);
        await machines.UpAsync(2);
        await machines.SettleAsync(1, 2, 3);
        HostCommand.Run("fsfreeze", "-f", machines.DataOf(3));
        try
        {
            await SaysAsync(machines, 2, $"3 machines: the loss of m1 or m2 makes files unavailable. On m3, the disk {machines.DataOf(3)} ");
        }
        finally
        {
            HostCommand.Run("fsfreeze", "-u", machines.DataOf(3));
        }

        await machines.SettleAsync(1, 2, 3);
        machines.PowerOff(1);
        await machines.AwaitAsync(2, ["machine", "list"], list => SummaryOf(list).StartsWith(
            "3 machines, m1 offline: the loss of m2 or m3 makes files unavailable. Start m1 again.", StringComparison.Ordinal));
        await machines.ShellAsync(2, "seq 1 300000 | nasgate file put /second");
    }

    [Test]
    public async Task Standbys_that_cannot_take_over_are_no_spares()
    {
        using var machines = new LabMachines();
        await machines.CreateAsync();
        Assert.That(await machines.OwnerAsync(), Is.EqualTo(1));
        await machines.SettleAsync(1, 2, 3);

        // Packets vanish, as in a broken switch, and the connections stay open.
        await machines.ShellAsync(2, $"ip neigh replace {LabMachines.AddressOf(3)} lladdr 02:00:00:00:00:ff dev eth0");
        await machines.ShellAsync(3, $"ip neigh replace {LabMachines.AddressOf(2)} lladdr 02:00:00:00:00:ff dev eth0");
        foreach (var machine in (int[])[1, 2, 3]) await SaysAsync(machines, machine, "3 machines: the loss of m1 ", "m2 cannot reach m3: check the network between them.");
        await AwaitAlertsAsync(machines, 1, "LinkCut:m2/m3", "LinkCut:m3/m2");
        Assert.That(await machines.RunAsync(2, "status"), Does.Contain("gateway m2 cannot reach node m3").And.Not.Contain("is stopped"));
        await machines.ShellAsync(2, $"ip neigh del {LabMachines.AddressOf(3)} dev eth0");
        await machines.ShellAsync(3, $"ip neigh del {LabMachines.AddressOf(2)} dev eth0");
        await machines.SettleAsync(1, 2, 3);

        foreach (var machine in (int[])[1, 2, 3])
            await machines.ShellAsync(machine, $"ip link add front type veth peer name port; ip addr add 10.79.0.{machine}/24 dev front; ip link set front up; ip link set port up");
        await machines.RunAsync(1, "address", "add", "10.79.0.50");
        foreach (var machine in (int[])[2, 3]) await machines.ShellAsync(machine, "ip link set port down");
        await SaysAsync(machines, 3, "3 machines: the loss of m1 makes files unavailable. Gateway m2 cannot hold the service address.");
    }

    [Test]
    public async Task The_survivor_of_two_does_not_say_that_the_dead_owner_serves()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.JoinAsync(2, await machines.InviteAsync(1, "--name", "m1"));
        await SaysAsync(machines, 2, "2 machines: the loss of m1 makes files unavailable.");

        machines.PowerOff(1);
        await SaysAsync(machines, 2, "2 machines, m1 offline: files are unavailable", "run nasgate recover");
        await AwaitAlertsAsync(machines, 2, "NobodyServes:files", "Unreachable:m1");
        Assert.That(await machines.RunAsync(2, "status"), Does.Contain("not served").And.Not.Contain("serves it"));
        Assert.That((await machines.AskAsync(2, "machine", "list")).GetProperty("machines")[0].GetProperty("serves").GetArrayLength(), Is.Zero);
    }

    [Test]
    public async Task A_full_witness_waits_for_the_data_machine_and_shrinks_under_a_light_writer()
    {
        using var machines = new LabMachines();
        machines.Directory.MountSmall("m3", 420);
        await machines.CreateAsync(withWitness: true);
        Assert.That(File.ReadAllText(Path.Combine(machines.DataOf(1), "machine", "machine.json")), Does.Contain("certificatesEnd"), "the others know when it must join again");
        Fill(machines, 3, leftBytes: 160 * Mebibyte);
        machines.PowerOff(2);
        await machines.ShellAsync(1, "if head -c 200000000 /dev/urandom | nasgate file put /large; then false; fi");
        await AwaitAlertsAsync(machines, 1, "Unreachable:m2", "LittleRoom:files");
        Assert.That((await machines.TryAsync(1, "check")).Output, Does.Contain("Start m2").And.Not.Contain("remove m3"));

        using var writer = new HostProcess(
            [.. machines.PrefixOf(1), "bash", "-c", "while :; do date | \"$0\" file put /light$((n++)) --data \"$1\"; sleep 1; done", LabRun.Program, machines.DataOf(1)]);
        await machines.UpAsync(2);
        await machines.SettleAsync(1, 2, 3);
        machines.PowerOff(2);
        await machines.ShellAsync(1, "head -c 30000000 /dev/urandom | nasgate file put /after");
    }

    private static string Fill(LabMachines machines, int machine, long leftBytes)
    {
        var file = Path.Combine(machines.DataOf(machine), "filler");
        HostCommand.Run("fallocate", "-l", $"{new DriveInfo(machines.DataOf(machine)).AvailableFreeSpace - leftBytes}", file);
        return file;
    }

    private static string SummaryOf(JsonElement list) => list.GetProperty("summary").GetString()!;

    private static Task SaysAsync(LabMachines machines, int machine, string start, string end = "") => machines.AwaitAsync(machine, ["machine", "list"], list =>
        list.GetProperty("tolerates").GetInt32() == 0 && SummaryOf(list).StartsWith(start, StringComparison.Ordinal) && SummaryOf(list).EndsWith(end, StringComparison.Ordinal));

    private static Task AwaitAlertsAsync(LabMachines machines, int machine, params string[] ids) =>
        machines.AwaitAlertsAsync(machine, alerts => ids.All(alerts.Contains));

    // Counters and times move on between the calls.
    private static async Task RequireSameStatusAsync(LabMachines machines)
    {
        string[] texts = [];
        await Poll.UntilAsync(async () => (texts = await Task.WhenAll(ReadAsync(1), ReadAsync(2), ReadAsync(3))).Distinct().Count() == 1, LabMachines.StepMax);
        Assert.That(texts, Is.All.EqualTo(texts[0]).And.All.Contain("gateway m1 serves it"));

        var json = await machines.AskAsync(2, "status");
        Assert.That(new[] { json, json.GetProperty("cluster") }.Select(one => $"{one.GetProperty("volumes")[0].GetProperty("role")}"), Is.EqualTo(["standby", "owner"]));

        async Task<string> ReadAsync(int machine) => Regex.Replace(await machines.RunAsync(machine, "status"), @" +[0-9.,:]+ *", " # ");
    }
}
