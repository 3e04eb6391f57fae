using System.Text.Json;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Reports;
using Gateway.Protocol.Nfs3;

namespace Gateway.Tests.Cli;

/// <summary>The last node of a spread volume is in the directory <c>node1</c>, and the layout has another node of that name.</summary>
[Category("Slow")]
public sealed class RecoverSpreadTests : DisasterFixture
{
    [Test]
    public async Task The_last_machine_serves_its_copy_under_the_name_of_its_node([Values] bool hasIdentity)
    {
        await using (Up())
        {
            await WriteFilesAsync();
            await CodeAsync();

            // Copies that are made from pieces have a number of their own on each node.
            await CallAsync("volume set files --protect 3");
            await AwaitSettledAsync(layout => layout is { Protection: "3", CodedBytes: 0, Survives: 2 });
        }

        LeaveOnly("node2");
        if (hasIdentity) BecomeMachine("node2");
        var report = await RunAsync(ExitCode.Success, $"recover --from {(hasIdentity ? "b" : "node2")} --yes");
        Assert.That(report, Does.Contain("continues with only node2").And.Contain("All file content"));

        await using (Up())
        {
            await CompareFilesAsync();
            using var share = await MountAsync();
            var written = share.Write(share.Create(share.Root, "new").Handle!.Value, 0, Content("new", 300_000), Nfs3Stability.FileSync);
            Assert.That(written.Status, Is.EqualTo(Nfs3Status.Ok));
            var layout = (await AwaitStatusAsync(volume => volume.Layout is { IsCurrent: true })).Layout!;
            Assert.That(layout.Nodes.Where(node => node.Id != "node2").Select(node => node.State), Is.All.EqualTo(hasIdentity ? "lost" : "active"));
        }

        // The name outlasts a further recovery.
        Lose("gateway");
        Assert.That(await RunAsync(ExitCode.Success, "recover"), Does.Contain("with the nodes node2."));
        await using var again = Up();
        await CompareFilesAsync();
    }

    [Test]
    public async Task Coded_content_is_reported_as_missing_until_the_directory_of_a_second_node_is_there()
    {
        await using (Up())
        {
            await WriteFilesAsync();
            await CodeAsync();
        }

        Move("node3", "elsewhere");
        Assert.That(await RunAsync(ExitCode.Success, "recover --dry-run"), Does.Contain("Missing nodes: node3."));
        LeaveOnly("node2");
        BecomeMachine("node2");
        var files = ListFiles();
        var plan = await RunAsync(ExitCode.Usage, "recover --from b", "no\n");
        Assert.That(plan, Does.Contain("of file content is missing").And.Contain("pieces from node1, node3").And.Not.Contain("All file content"));
        using (var json = JsonDocument.Parse(await RunAsync(ExitCode.Success, "recover --from b --dry-run --json")))
            Assert.That(json.RootElement.GetProperty("volumes")[0].GetProperty("missingBytes").GetInt64(), Is.EqualTo(700_000));
        Assert.That(ListFiles(), Is.EqualTo(files));

        Move("elsewhere", "node2");
        Assert.That(await RunAsync(ExitCode.Success, "recover --from b --yes"), Does.Contain("only node2, node3").And.Contain("All file content"));
        await using var again = Up();
        await CompareFilesAsync();
    }

    [Test]
    public void A_new_disk_does_not_get_the_name_of_a_kept_node()
    {
        MachineNode[] kept = [new("node2", 0)];
        Assert.That(MachineNode.Slots.Take(3).Select(node => KeptNodes.Named(node, kept).Name), Is.EqualTo((string[])["node2", "node2-2", "node3"]));
    }

    private async Task CodeAsync()
    {
        await CallAsync("volume set files --protect 2+1 --cold-after 1s --yes");
        await AwaitSettledAsync(layout => layout is { CodedBytes: >= 700_000, Survives: 1 });
    }

    private Task<VolumeReport> AwaitSettledAsync(Func<LayoutReport, bool> holds) => AwaitStatusAsync(volume =>
        volume.Layout is { IsCurrent: true, Work: null } layout && holds(layout)
        && volume.Nodes.All(node => node.MatchIndex >= volume.CommittedIndex));

    private void LeaveOnly(string node)
    {
        foreach (var other in Directory.GetDirectories(Data, "node*").Select(Path.GetFileName).Except([node])) Lose(other!);
        Move(node, "node1");
    }

    private void BecomeMachine(string node) => new MachineDirectory(Data).WriteIdentity(new MachineIdentity
    {
        Cluster = Guid.Empty,
        Own = new MachineRecord { Name = "b", Address = "127.0.0.1", Port = 7440, Nodes = [new(node, 0)], State = MachineState.Member, Key = "" },
        Peers = [],
    });
}
