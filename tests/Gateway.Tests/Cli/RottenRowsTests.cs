using System.Text;
using System.Text.Json.Nodes;
using Gateway.Cluster.Extraction;
using Gateway.Released;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli;

/// <summary>A volume of an earlier version, whose gateway has copied a rotten row into both checkpoints.</summary>
[Category("Slow")]
public sealed class RottenRowsTests : DisasterFixture
{
    private int _tokens;

    private string Rows => Directory.GetDirectories(Path.Combine(Data, "gateway", "rows")).Single();

    [SetUp]
    public void Extract() => ReleasedDirectory.Extract("8dbc575-rotten", Data);

    [Test]
    public async Task The_rows_of_the_earlier_version_are_the_last_copy_and_go_on_serving()
    {
        await using (Up())
        {
            await CheckServedAsync();
            Assert.That((await AwaitStatusAsync(_ => true)).RowDamage?.IsKept, Is.True);
            await Eventually.HoldsAsync(async () => (await CallAsync("alert list --json")).Contains("RowsDamaged", StringComparison.Ordinal));
        }

        await CheckRebuildAsync();
    }

    [Test]
    public async Task After_a_power_cut_recover_accepts_the_checkpoint([Values("recover", "recover --from node2 --yes")] string command)
    {
        await File.WriteAllTextAsync(Path.Combine(Rows, "mark"), "another boot");
        await using (Up()) await AwaitStatusAsync(volume => volume.Waits.Contains("run nasgate recover", StringComparison.Ordinal));
        Assert.That(File.Exists(Path.Combine(Rows, "former", "data.mdb")));
        if (command != "recover") Array.ForEach(["node1", "node3"], Lose);

        Assert.That(await RunAsync(ExitCode.Success, command), Does.Contain("do not match their hash"));
        Assert.That(await RunAsync(ExitCode.Success, "recover"), Does.Contain("Nothing was changed"));
        await using (Up()) await CheckServedAsync();
        await CheckRebuildAsync();
    }

    [Test]
    public async Task Extract_uses_the_checkpoint_and_says_so()
    {
        var target = Path.Combine(Data, "out");
        var report = await new Extractor(Path.Combine(Data, "node1"), target).RunAsync(default);

        Assert.That(report.Warnings, Has.One.Contains("only fault is its hash"));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(target, "order")), Is.EqualTo("pay 9000\n"));
    }

    // "pay 1000" is nowhere any more. The volume is clean once both checkpoints are replaced.
    private async Task CheckServedAsync()
    {
        using var share = await MountAsync();
        Assert.That(Encoding.UTF8.GetString(share.Read(share.Lookup(share.Root, "order").Handle, 0, 100).Content), Is.EqualTo("pay 9000\n"));

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Authorization = new("Bearer", (await CallAsync($"token add t{_tokens++} --role admin --days 1")).Split('\n')[0].Trim());
        await Eventually.HoldsAsync(async () =>
        {
            using var reply = await http.PostAsync(new Uri($"http://127.0.0.1:{HttpPort}/api/v1/volumes/files/verify"), null);
            return JsonNode.Parse(await reply.Content.ReadAsStringAsync())!["differences"]!.AsArray().Count == 0;
        });
    }

    private async Task CheckRebuildAsync()
    {
        Assert.That(Directory.Exists(Path.Combine(Rows, "former")), Is.False);
        Lose("gateway/rows");
        await using (Up()) await CheckServedAsync();
    }
}
