using Gateway.Cluster.Records;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli;

/// <summary>The volume of <c>up</c> is spread and coded by commands, and is then extracted and recovered.</summary>
[Category("Slow")]
public sealed class SpreadVolumeTests : DisasterFixture
{
    private string ControlText => File.ReadAllText(Path.Combine(ClusterControl.DirectoryIn(Data), "control.json"));

    [Test]
    public async Task Nothing_is_spread_without_a_confirmation_or_against_the_rules()
    {
        await using var up = Up();
        await WriteFilesAsync();

        Assert.That(await RefuseAsync(ExitCode.Usage, "volume set files"), Does.Contain("nothing to change"));
        Assert.That(await RefuseAsync(ExitCode.Usage, "volume set files --protect raid5"), Does.Contain("k+m such as 4+2"));
        Assert.That(await RefuseAsync(ExitCode.Failure, "volume set files --protect 4+2"), Does.Contain("4+2 needs 6 nodes, and the volume has 3").And.Not.Contain("confirm"));
        Assert.That(await RefuseAsync(ExitCode.Usage, "volume set files --protect 2+1", "yes\n"), Does.Contain("1 node instead of 2").And.Contain("cannot be undone"));
        Assert.That(await RefuseAsync(ExitCode.Failure, "node drain node1"), Does.Contain("is not spread"));
        await RefuseAsync(ExitCode.Failure, "node replace none nowhere=127.0.0.1:1");
        await RefuseAsync(ExitCode.Usage, "node add nowhere=127.0.0.1:1 --for space", "no\n");
        Assert.That(await RefuseAsync(ExitCode.Failure, "node add nowhere --for space --yes"), Does.Contain("the address of nowhere is unknown"));
        Assert.That((await AwaitStatusAsync(_ => true)).Layout, Is.Null);

        Assert.That(await CallAsync("volume set files --protect 3", "files\n"), Does.Contain("with 3 copies"));
        Assert.That(await RefuseAsync(ExitCode.Failure, "node remove node1"), Does.Contain("node1 cannot leave: 3 copies need 3 nodes"));
        await AwaitStatusAsync(volume => volume.Layout is { IsCurrent: true });
        Assert.That(await CallAsync("status"), Does.Contain("does not survive the loss of that disk"));
        await CompareFilesAsync();
    }

    [Test]
    public async Task The_question_has_the_resulting_size()
    {
        await using var up = Up();
        await WriteFilesAsync();
        await AwaitStatusAsync(volume => volume.Nodes.All(node => node.AvailableBytes > 0));

        Assert.That(await RefuseAsync(ExitCode.Usage, "volume set files --protect 2", "no\n"), Does.Match(@"The size of volume files goes from [\d.]+ .iB to about [\d.]+ .iB"));

        // The third copy would have to go to the other host. Nothing connects to it: the answer is no.
        Assert.That(
            await RefuseAsync(ExitCode.Usage, "node add far=127.0.0.1:1 --for space --location elsewhere", "no\n"),
            Does.Contain("may shrink from").And.Contain("to at least 0 B: the space of far is not known yet"));
        Assert.That((await AwaitStatusAsync(_ => true)).Layout, Is.Null);
    }

    [Test]
    public async Task A_new_volume_gets_its_protection_and_says_so_if_it_cannot()
    {
        await using var up = Up();
        await AwaitStatusAsync(volume => volume.State == "serving");
        await CallAsync("volume add archive --protect 2+1");
        await WriteFilesAsync("archive");
        await CompareFilesAsync("archive");

        Assert.That(await CallAsync("volume show archive"), Does.Contain("protection 2+1 after 1 day"));
        Assert.That(await RefuseAsync(ExitCode.Failure, "volume add wide --protect 4+2"), Does.Contain("was created, but keeps a copy on each of its nodes"));
    }

    [Test]
    public async Task Coded_files_are_extracted_from_any_two_nodes()
    {
        await CodeAsync();

        var extract = $"extract {Data}/node1 {Data}/out";
        foreach (var other in new[] { 2, 3 })
        {
            await RunAsync(ExitCode.Success, $"{extract}{other} --with {Data}/node{other}");
            var files = Directory.GetFiles($"{Data}/out{other}", "f*");
            Assert.That(files, Is.Not.Empty);
            foreach (var file in files) Assert.That(await File.ReadAllBytesAsync(file), Is.EqualTo(Content("files", int.Parse(Path.GetFileName(file)[1..], null))));
        }
    }

    [Test]
    public async Task The_layout_is_recovered_from_the_nodes()
    {
        await CodeAsync();
        Lose("gateway");
        await RunAsync(ExitCode.Success, "recover --yes");

        await using var again = Up();
        await CompareFilesAsync();
        await AwaitStatusAsync(volume => volume.Layout is { Protection: "2+1", CodedBytes: > 0 });
        await AwaitAllCopiesAsync();
        await CallAsync("verify");
    }

    [Test]
    public async Task One_journal_and_the_pieces_of_two_nodes_are_enough()
    {
        await CodeAsync();
        Lose("node3");
        foreach (var journal in Directory.GetFiles(Path.Combine(Data, "node2"), "journal-*", SearchOption.AllDirectories)) File.Delete(journal);
        Assert.That(await RunAsync(ExitCode.Success, "recover --from node1", "files\n"), Does.Contain("All file content up to that change is there"));

        await using var again = Up();
        await CompareFilesAsync();
        await AwaitStatusAsync(volume => volume is { OwedSlices: 0, Layout: { Survives: 1, JournalSurvives: 1 } });
        await AwaitAllCopiesAsync();
        await CallAsync("verify");
    }

    private Task<string> RefuseAsync(int exitCode, string command, string input = "") => RunAsync(exitCode, $"{command} --http-port {HttpPort}", input);

    private async Task CodeAsync()
    {
        await using var up = Up();
        await WriteFilesAsync();
        await CallAsync("volume set files --protect 2+1 --cold-after 1s --yes --wait");
        Assert.That((await AwaitStatusAsync(_ => true)).Layout!.CodedBytes, Is.Positive);

        // A node that is slow for a moment is not counted.
        await Eventually.HoldsAsync(async () => (await CallAsync("status")).Contains("survives 1 node; its journal 1 (3 voters)", StringComparison.Ordinal));
        await AwaitAllCopiesAsync();
        Assert.That(ControlText, Does.Match($@"format\W+{FormatNeed.Newest}"), "Older versions refuse the directory.");
    }
}
