using System.Text.Json.Nodes;
using Gateway.Cli;
using Gateway.Released;
using Gateway.Tests.Cluster.Extraction;

namespace Gateway.Tests.Cli;

/// <summary>The output and the exit codes of <c>extract</c>.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ExtractCommandTests : IDisposable
{
    private readonly StoppedCluster _cluster = new();

    [SetUp]
    public void Unpack() => ReleasedDirectory.Extract("aae9440", _cluster.Data, "node1");

    public void Dispose() => _cluster.Dispose();

    [Test]
    public async Task One_of_several_volumes_is_chosen_by_its_id()
    {
        var id = Path.GetFileName(_cluster.Copy(1));
        var other = Directory.CreateDirectory(Path.Join(_cluster.Node(1), "volumes", Guid.Empty.ToString())).FullName;
        await File.WriteAllBytesAsync(Path.Join(other, "journal-0000000000000001.segment"), []);

        Assert.That(await RunAsync(1, _cluster.Data, _cluster["out"]), Does.Contain($"did you mean {_cluster.Node(1)}?"));
        Assert.That(await RunAsync(1, _cluster.Node(1), _cluster["out"]), Does.Contain("several volumes").And.Contain(id));
        Assert.That(await RunAsync(1, _cluster.Node(1), _cluster["out"], "--volume", "files"), Does.Contain("no volume 'files'"));
        Assert.That(await RunAsync(1, _cluster.Node(1), _cluster["out"], "--volume", "00000000"), Does.Contain("its journal is empty or damaged"));
        Assert.That(
            await RunAsync(0, _cluster.Node(1), _cluster["out"], "--volume", id[..8], "--data", "unused"),
            Does.Contain("103 files, 2 directories").And.Contain("No file is incomplete."));
    }

    [Test]
    public async Task An_incomplete_file_is_listed_and_fails_the_command()
    {
        _cluster.Damage(1, "slices-*", [.. Enumerable.Range(0, 251).Select(at => (byte)at)]);

        var report = JsonNode.Parse(await RunAsync(1, _cluster.Node(1), _cluster["out"], "--json"))!;

        Assert.That($"{report["complete"]} {report["problems"]![0]!["path"]} {report["problems"]![0]!["savedAs"]}", Is.EqualTo("false /pattern pattern.incomplete"));
        Assert.That(await RunAsync(1, _cluster.Node(1), _cluster["text"]), Does.StartWith("incomplete: /pattern: ").And.Contain("INCOMPLETE: 1 file"));
    }

    private static async Task<string> RunAsync(int code, params string[] arguments)
    {
        using var output = new StringWriter();
        var exit = await TestConsole.RunAsync(() => CommandLine.RunAsync(["extract", .. arguments], _ => null), output);
        Assert.That(exit, Is.EqualTo(code), output.ToString());
        return output.ToString();
    }
}
