using Gateway.Cluster.Extraction;
using Gateway.Released;
using static Gateway.Tests.Cluster.Extraction.StoppedCluster;

namespace Gateway.Tests.Cluster.Extraction;

/// <summary>Nodes that lack something, and nodes of earlier formats.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class DamagedNodeTests : IDisposable
{
    private readonly StoppedCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Test]
    public async Task Format_1_is_read([Values("aae9440", "9cc0faa")] string commit)
    {
        ReleasedDirectory.Extract(commit, _cluster.Data, "node1");

        AssertFormat1(await _cluster.ExtractAsync(1));
    }

    [Test]
    public async Task Format_2_is_read()
    {
        ReleasedDirectory.Extract("f38f6cf", _cluster.Data, "node1");

        var report = await _cluster.ExtractAsync(1);

        Assert.That((report.Complete, report.Files), Is.EqualTo((true, 2L)));
        Assert.That(report.NotCopied.Snapshots, Is.Positive);
        Assert.That(await File.ReadAllTextAsync(_cluster["out/docs/plan"]), Is.EqualTo("third\n"));
        Assert.That(await File.ReadAllTextAsync(_cluster["out/team/note"]), Is.EqualTo(new string('q', 3000)));
    }

    [Test]
    public async Task The_older_checkpoint_replaces_a_damaged_one()
    {
        ReleasedDirectory.Extract("9cc0faa", _cluster.Data, "node1");
        _cluster.Damage(1, "slices-*", "NCPK"u8, offset: 20);
        File.Delete(Path.Join(_cluster.Copy(1), "superblock"));

        var report = await _cluster.ExtractAsync(1);

        AssertFormat1(report);
        Assert.That(report.Warnings, Has.One.Contains("checkpoint").And.One.Contains("superblock"));
    }

    [Test]
    public async Task A_trimmed_journal_without_checkpoints_gives_nothing()
    {
        ReleasedDirectory.Extract("9cc0faa", _cluster.Data, "node1");
        foreach (var file in Directory.GetFiles(_cluster.Copy(1), "slices-*")) await File.WriteAllBytesAsync(file, []);

        var refusal = (await Assert.ThrowsAsync<OperationException>(() => _cluster.ExtractAsync(1)))!;

        Assert.That((refusal.Code, refusal.Message.Contains("witness", StringComparison.Ordinal)), Is.EqualTo((ErrorCode.DataLoss, true)));
        Assert.That(Directory.GetFileSystemEntries(_cluster["out"]), Is.Empty);
    }

    [Test]
    public async Task Damage_costs_one_block_of_a_file_or_the_rest_of_the_journal()
    {
        var content = Noise(200_000);
        await _cluster.RunAsync(_ => { });
        _cluster.FailDevice(3);
        await _cluster.RunAsync(share =>
        {
            share.Link(Put(share, share.Root, "file", content), share.Root, new string('n', 255));
            Put(share, share.Root, "file.incomplete", Noise(5));
            share.MkDir(share.Root, "~~~");
            share.MkDir(share.Root, "later");
        });
        _cluster.Damage(1, "slices-*", content.AsSpan(70_000, 32));
        _cluster.Damage(2, "journal-*", "~~~"u8);

        var report = await _cluster.ExtractAsync(1);
        var cut = await _cluster.ExtractAsync(2, "cut");

        Assert.That((cut.Complete, cut.JournalDamaged, cut.ProblemCount, cut.Directories), Is.EqualTo((false, true, 0L, 0L)));
        Assert.That(await File.ReadAllBytesAsync(_cluster["cut/file"]), Is.EqualTo(content));

        content.AsSpan(65_536, 32_768).Clear();
        Assert.That((report.Complete, report.Files, report.ProblemCount, File.Exists(_cluster["out/file"])), Is.EqualTo((false, 1L, 2L, false)));
        Assert.That(await File.ReadAllBytesAsync(_cluster["out/file.incomplete"]), Is.EqualTo(Noise(5)));
        foreach (var problem in report.Problems)
        {
            Assert.That(problem.Missing!.Ranges, Is.EqualTo([new MissingRange(65_536, 32_768)]));
            Assert.That(problem.SavedAs, Does.EndWith(".incomplete"));
            Assert.That(await File.ReadAllBytesAsync(_cluster[$"out/{problem.SavedAs}"]), Is.EqualTo(content));
        }
    }

    [Test]
    public async Task A_witness_has_inline_and_spilled_data_only()
    {
        await _cluster.RunAsync(share => Put(share, share.Root, "sliced", Noise(100_000)), witness: true);
        _cluster.FailDevice(2);
        await _cluster.RunAsync(
            share =>
            {
                Put(share, share.Root, "spilled", Noise(500_000));
                Put(share, share.Root, "inline", Noise(100));
            },
            witness: true);

        var report = await _cluster.ExtractAsync(3);

        Assert.That(report.Problems.Select(one => (one.Path, one.SavedAs, one.Missing!.Bytes)), Is.EqualTo([("/sliced", "sliced.incomplete", 100_000L)]));
        Assert.That(report.Warnings, Has.One.Contains("witness"));
        Assert.That(await File.ReadAllBytesAsync(_cluster["out/spilled"]), Is.EqualTo(Noise(500_000)));
        Assert.That(await File.ReadAllBytesAsync(_cluster["out/inline"]), Is.EqualTo(Noise(100)));
    }

    [Test]
    public Task A_running_node_is_refused() => _cluster.RunAsync(_ =>
    {
        Assert.That(() => _cluster.ExtractAsync(1), Throws.TypeOf<OperationException>().With.Message.Contains("running node"));
        Assert.That(Path.Exists(_cluster["out"]), Is.False);
    });

    private void AssertFormat1(ExtractReport report)
    {
        Assert.That((report.Complete, report.Files), Is.EqualTo((true, 103L)));
        Assert.That(File.ReadAllText(_cluster["out/docs/readme.txt"]), Is.EqualTo("written by the release\n"));
        Assert.That(File.ReadAllText(_cluster["out/log"]), Is.EqualTo(new string('z', 32_000)));
        Assert.That(File.ReadAllBytes(_cluster["out/pattern"]).SequenceEqual(Enumerable.Range(0, 1_348_576).Select(at => (byte)(at % (1 << 20) % 251))));
    }
}
