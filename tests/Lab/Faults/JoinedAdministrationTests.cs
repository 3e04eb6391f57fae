using System.Text.Json;

namespace Gateway.Lab.Faults;

/// <summary>What an administrator is told by the machines of a joined cluster, and the ways out that they name.</summary>
[TestFixture, Category("Faults")]
public sealed class JoinedAdministrationTests : JoinedClusterFixture
{
    private const string Content = "seq 1 30000";

    [Test]
    public async Task Every_machine_reports_every_volume()
    {
        await Machines.UpAsync(1, "--listen", "0.0.0.0");
        await Machines.GrowAsync();
        await Machines.RunAsync(1, "volume", "add", "more");
        await Machines.MoveAsync("files", 1);
        await Machines.MoveAsync("more", 2);
        await Machines.ShellAsync(1, "for volume in files more; do head -c 8M /dev/urandom | nasgate file put /one --volume $volume; done");
        await Machines.AwaitAsync(3, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
        Assert.That((await Machines.AskAsync(3, "verify")).GetProperty("bytesRead").GetInt64(), Is.AtLeast(2 * 3 * (8 << 20)));
        Assert.That(await Machines.RunAsync(1, "verify"), Does.Contain("left out, as other gateways own them: more"));

        foreach (var machine in (int[])[1, 2, 3])
        {
            await Machines.AwaitAsync(machine, ["history"], volumes => volumes.EnumerateArray().Count(one => one.TryGetProperty("history", out _)) == 2);
            Assert.That(await Machines.RunAsync(machine, "history"), Does.Contain("files: every second").And.Contain("more: every second"));
            Assert.That(await Machines.RunAsync(machine, "volume", "list"), Does.Match(@"files +m1 +serving +\d").And.Match(@"more +m2 +serving +\d"));

            var shown = await Machines.AskAsync(machine, "volume", "show", "files");
            Assert.That(shown.GetProperty("totalBytes").GetInt64(), Is.Positive);
            Assert.That(shown.GetProperty("role").GetString() == "owner", Is.EqualTo(machine == 1));
        }
    }

    [Test]
    public async Task A_machine_with_the_only_copies_is_installed_again_and_the_protection_returns()
    {
        await Machines.UpAsync(1, "--listen", "0.0.0.0");
        await Machines.GrowAsync();
        await Machines.ShellAsync(1, $"{Content} | nasgate file put /before");
        await Machines.RunAsync(1, "volume", "set", "files", "--protect", "1", "--voters", "1", "--yes");
        await AwaitLayoutAsync(1, layout => NodesOf(layout, votes: true).Count == 1 && layout.GetProperty("work").ValueKind == JsonValueKind.Null);

        // Until a machine without a vote has content.
        var (dead, files) = (0, 0);
        while (dead == 0)
        {
            Assert.That(files, Is.LessThan(40), () => Machines.Tails);
            await Machines.ShellAsync(1, $"head -c 20M /dev/urandom | nasgate file put /large{files++}");
            var layout = (await Machines.AskAsync(1, "volume", "show", "files")).GetProperty("layout");
            dead = NodesOf(layout, votes: false).Where(node => node.GetProperty("usedBytes").GetInt64() >= 4 << 20)
                .Select(node => node.GetProperty("id").GetString() switch { "m2" => 2, "m3" => 3, _ => 1 }).FirstOrDefault();
        }

        var other = (dead % 3) + 1;
        Machines.PowerOff(dead);
        Directory.Delete(Machines.DataOf(dead), recursive: true);
        await Machines.AwaitAsync(other, ["file", "list", "/"], _ => true);
        await AwaitLayoutAsync(other, layout => layout.GetProperty("survives").GetInt32() < 0);
        var join = $"nasgate join {LabMachines.AddressOf(other)} {await Machines.InviteAsync(other)} --name m{dead} --no-start";
        await Machines.ShellAsync(dead, $"""
            {join} 2>&1 | grep -e --accept-loss
            echo no | {join} --accept-loss 2>&1 | grep 'nothing was changed'
            echo m{dead} | {join} --accept-loss
            """);
        await Machines.UpAsync(dead);

        var verified = (await Machines.TryAsync(other, "verify")).Output;
        Assert.That(verified, Does.Contain("/files/large"));
        await Machines.ShellAsync(other, $"""
            nasgate history off
            for file in before $(seq -f large%g 0 {files - 1}); do nasgate file remove /$file; done
            {Content} | nasgate file put /after
            nasgate volume set files --protect 3
            """);
        await AwaitLayoutAsync(other, layout => layout.GetProperty("survives").GetInt32() == 2 && layout.GetProperty("journalSurvives").GetInt32() == 1);
        await Machines.SettleAsync(other, dead, 6 - other - dead);
        await Machines.ShellAsync(dead, $"nasgate file get /after | cmp - <({Content})");
    }

    private static List<JsonElement> NodesOf(JsonElement layout, bool votes) =>
        [.. layout.GetProperty("nodes").EnumerateArray().Where(node => node.GetProperty("votes").GetBoolean() == votes)];

    private Task AwaitLayoutAsync(int machine, Func<JsonElement, bool> holds) => Machines.AwaitAsync(
        machine, ["volume", "show", "files"], volume => volume.TryGetProperty("layout", out var layout) && layout.GetProperty("isCurrent").GetBoolean() && holds(layout));
}
