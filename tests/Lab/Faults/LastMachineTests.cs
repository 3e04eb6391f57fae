using System.Text.Json;

namespace Gateway.Lab.Faults;

/// <summary>Two of three machines are permanently lost, and <c>nasgate recover</c> continues on the third.</summary>
[TestFixture, Category("Faults")]
public sealed class LastMachineTests
{
    /// <summary>Large enough for a slice.</summary>
    private const string Content = "seq 1 30000";

    [Test]
    public async Task The_last_machine_continues_and_founds_a_new_cluster()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0", "--smb-port", "4445");
        Shell(machines, 1, $"{Content} | \"$@\" file put /before --data {machines.DataOf(1)}");
        await machines.GrowAsync();
        await machines.RunAsync(1, "group", "add", "sales");
        var credentials = machines.Directory["csi.json"];
        await machines.ShellAsync(1, $"""
            nasgate csi credentials {credentials} --secret-file "$data/secret"
            [ "$({AskAsDriver(credentials)})" = 200 ]
            nasgate claim machine set k1 10.77.0.7
            nasgate csi invalidate
            nasgate setting set balance off
            """);
        await machines.RunAsync(2, "setting", "set", "majority-reads", "on");
        Shell(machines, 1, $"{Content} | \"$@\" file put /after --data {machines.DataOf(1)}");
        await machines.RunAsync(1, "heal", "--now");
        await machines.RunAsync(1, "verify");

        machines.PowerOff(2);
        machines.PowerOff(3);
        Assert.That((await machines.TryAsync(2, "recover", "--from", "m2", "--yes")).Output, Does.Contain("machine m1 is running"));

        machines.PowerOff(1);
        await AssertMistakesAreExplainedAsync(machines, 2);
        Assert.That((await machines.TryAsync(2, "recover")).Output, Does.Contain("--from m2"));
        Assert.That(await machines.RunAsync(2, "recover", "--from", "m2", "--yes"), Does.Contain("leaves its cluster"));
        await machines.UpAsync(2);
        Assert.That(HostCommand.Run("ip", [.. machines.PrefixOf(2).Skip(1), "ss", "-Htln"]), Does.Contain("0.0.0.0:4445"));
        Assert.That(await machines.RunAsync(2, "group", "list"), Does.Contain("sales"));
        await machines.ShellAsync(2, $"""
            [ "$({AskAsDriver(credentials)})" = 401 ]
            nasgate claim machine show k1
            nasgate setting show balance | grep 'is off'
            nasgate setting show majority-reads | grep 'is on'
            """);

        // A lost machine comes back while a new one joins.
        machines.PowerOn(3);
        await machines.JoinAsync(4, await machines.InviteAsync(2, "--name", "m2"), inviter: 2);
        foreach (var file in (string[])["before", "after"])
            Shell(machines, 4, $"\"$@\" file get /{file} --data {machines.DataOf(4)} | cmp - <({Content})");
        Assert.That(await machines.RunAsync(2, "machine", "list"), Does.Contain("m4").And.Not.Contain("m3"));
    }

    [Test]
    public async Task The_last_machine_of_a_spread_volume_serves_its_copy_and_grows_again()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.ShellAsync(1, $"{Content} | nasgate file put /before");

        // Copies that are made from pieces have a number of their own on each node, as after a move or a rebuild.
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "2+1", "--cold-after", "1s", "--yes");
        await AwaitLayoutAsync(machines, 1, layout => layout.GetProperty("codedBytes").GetInt64() > 0);
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "3");
        await AwaitLayoutAsync(machines, 1, layout => layout.GetProperty("codedBytes").GetInt64() == 0 && Survives(layout) == 2);
        await machines.ShellAsync(1, $"{Content} | nasgate file put /spread");
        await machines.AwaitAsync(1, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
        foreach (var machine in (int[])[1, 2, 3]) machines.PowerOff(machine);

        Assert.That(await machines.RunAsync(3, "recover", "--from", "m3", "--yes"), Does.Contain("All file content"));
        await machines.UpAsync(3);
        await machines.ShellAsync(3, $"{Content} | nasgate file put /alone");
        await CompareAsync(3);

        // One of the new machines has the name of a lost one.
        Directory.Delete(machines.DataOf(2), recursive: true);
        var token = await machines.InviteAsync(3, "--name", "m3");
        await machines.JoinAsync(2, token, inviter: 3);
        await machines.JoinAsync(4, token, inviter: 3);
        await AwaitLayoutAsync(machines, 3, layout => Survives(layout) == 2 && layout.GetProperty("nodes").GetArrayLength() == 3);
        await machines.SettleAsync(3, 2, 4);
        await machines.AwaitAsync(3, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
        machines.PowerOff(3);
        await machines.AwaitAsync(4, ["file", "list", "/"], _ => true);
        await CompareAsync(4);

        Task CompareAsync(int machine) =>
            machines.ShellAsync(machine, $"for file in before spread alone; do nasgate file get /$file | cmp - <({Content}); done");

        static int Survives(JsonElement layout) => layout.GetProperty("survives").GetInt32();
    }

    private static Task AwaitLayoutAsync(LabMachines machines, int machine, Func<JsonElement, bool> holds) => machines.AwaitAsync(
        machine, ["volume", "show", "files"], volume => volume.TryGetProperty("layout", out var layout)
            && layout.GetProperty("isCurrent").GetBoolean() && layout.GetProperty("work").ValueKind == JsonValueKind.Null && holds(layout));

    private static async Task AssertMistakesAreExplainedAsync(LabMachines machines, int machine)
    {
        Assert.That((await machines.TryAsync(machine, "up", "--listen", "127.0.0.1")).Output, Does.Contain("must serve the network"));
        foreach (var name in (string[])["machine.key", "machine.json"])
        {
            var file = Path.Combine(machines.DataOf(machine), "machine", name);
            File.Move(file, file + ".lost");
            foreach (var command in (string[])["up", "check"])
                Assert.That((await machines.TryAsync(machine, command)).Output, Does.Contain($"{file} is missing"));
            Assert.That((await machines.TryAsync(machine, "recover")).Output, Does.Contain("While the others work"));
            File.Move(file + ".lost", file);
        }

        foreach (var name in (string[])["machine.crt", "machine.json"])
        {
            var file = Path.Combine(machines.DataOf(machine), "machine", name);
            var intact = FlipBit(file);
            Assert.That((await machines.TryAsync(machine, "up")).Output, Does.Contain($"{file} is damaged: restore it"));
            File.WriteAllBytes(file, intact);
        }

        var revocations = Path.Combine(machines.DataOf(machine), "machine/revoked.crl");
        var list = FlipBit(revocations);
        machines.PowerOn(machine);
        var isAdvised = await Poll.UntilAsync(
            async () => (await machines.TryAsync(machine, "status")).Output.Contains("start m1, m3", StringComparison.Ordinal), LabMachines.StepMax);
        Assert.That(isAdvised, Is.True, () => machines.Tails);
        machines.PowerOff(machine);
        Assert.That(File.ReadAllBytes(revocations), Is.EqualTo(list));
    }

    // Returns the bytes from before.
    private static byte[] FlipBit(string file)
    {
        var intact = File.ReadAllBytes(file);
        File.WriteAllBytes(file, [.. intact[..200], (byte)(intact[200] ^ 1), .. intact[201..]]);
        return intact;
    }

    /// <summary>A command that prints the HTTP status which the CSI driver's token gets.</summary>
    private static string AskAsDriver(string credentials) =>
        $"curl -so /dev/null -w '%{{http_code}}' -H \"Authorization: Bearer $(grep -o 'nasgate_[^\"]*' {credentials})\" http://127.0.0.1:8080/api/v1/claim-machines";

    private static void Shell(LabMachines machines, int machine, string script) =>
        HostCommand.Run("bash", ["-o", "pipefail", "-c", script, "-", .. machines.PrefixOf(machine), LabRun.Program]);
}
