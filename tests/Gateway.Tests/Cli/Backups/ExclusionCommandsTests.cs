using System.Security.Cryptography;
using Gateway.Protocol.Nfs3;

namespace Gateway.Tests.Cli.Backups;

/// <summary>Directories that a backup leaves out.</summary>
[Category("Slow")]
public sealed class ExclusionCommandsTests : FireFixture
{
    private const int ClipBytes = 1 << 20;

    private readonly Dictionary<string, string> _contents = [];
    private int _extractions;

    [Test]
    public async Task Content_is_sent_only_once_it_has_left_the_directory()
    {
        await using (await StartAsync())
        {
            await CallAsync("history on");
            foreach (var directory in (string[])["camera", "camera/day", "camera/night", "docs"]) await CallAsync($"file mkdir /{directory}");
            await WriteAsync("camera/before", "docs/plan");
            await CallAsync("backup exclude /camera");
            Assert.That(await FailAsync("backup exclude /camera/day"), Does.Contain("is left out with /camera"));
            await AddBackupAsync();
            await CallAsync("backup sync");
            var bytes = SumObjects();
            await WriteAsync("camera/day/moved", "camera/night/clip", "camera/linked", "camera/copied", "camera/deleted");
            await CallAsync("snapshot add evening");
            await CallAsync("file remove /camera/deleted");
            await CallAsync("file move /camera /video");
            Assert.That(await CallAsync("backup sync"), Does.Contain("complete as of").And.Contain("without 1 directory"));
            Assert.That(await CallAsync("backup exclusions"), Does.Contain("/video"));
            Assert.That(SumObjects() - bytes, Is.LessThan(ClipBytes / 4));
            Assert.That(await ExtractAsync("The content of /video in volume files was left out"), Is.EqualTo(["plan"]));
            Assert.That(await FailAsync("backup retrieve /video --to /again"), Does.Contain("absent   /again/night/clip"));
        }

        // Another owner has only the backup to tell it what was left out.
        Lose("gateway/backups");
        await using var site = await StartAsync();
        var before = SumObjects();
        await CallAsync("backup sync");
        Assert.That(SumObjects() - before, Is.LessThan(ClipBytes / 4));

        await CallAsync("file move /video/day /docs/day");
        await CallAsync("restore /camera/copied --at evening --to /docs/copied --yes");
        using (var share = await MountAsync())
            Assert.That(share.Link(Find(share, "video/linked"), Find(share, "docs"), "linked").Status, Is.EqualTo(Nfs3Status.Ok));
        await CallAsync("backup verify --all");
        Assert.That(await ExtractAsync("2 files left out"), Is.EqualTo(["copied", "copied", "linked", "linked", "moved", "plan"]));

        await CallAsync("backup include /video");
        Assert.That(await ExtractAsync("No file is incomplete"), Has.Count.EqualTo(8));
        Assert.That(await CallAsync("backup verify --all"), Does.Contain("no damage found").And.Contain("was rebuilt"));
    }

    [Test]
    public async Task A_restored_site_lacks_the_files_and_does_not_wait_for_them()
    {
        await using (await StartAsync())
        {
            await CallAsync("history on");
            await CallAsync("file mkdir /camera");
            await AddBackupAsync();
            await WriteAsync("camera/sent", "plan");
            await CallAsync("backup sync");
            await CallAsync("backup exclude /camera");
            await WriteAsync("camera/clip");
            await CallAsync("snapshot add evening");
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore"), Does.Contain("/camera in volume files was left out").And.Contain("lacks 1 file"));
        await using var restored = await StartAsync();
        await AwaitCopiedBackAsync();

        Assert.That(await GetAsync("plan") + await GetAsync("camera/sent"), Is.EqualTo(_contents["plan"] + _contents["sent"]));
        using var share = await MountAsync();
        Assert.That(share.Lookup(Find(share, "camera"), "clip").Status, Is.EqualTo(Nfs3Status.NoEntry));
        Assert.That(share.Read(Find(share, ".snapshots/evening/camera/clip"), 0, 4096).Status, Is.EqualTo(Nfs3Status.IO));
        await CallAsync("verify");
        await CallAsync("backup resume --yes");
        Assert.That(await CallAsync("backup sync"), Does.Contain("complete as of").And.Not.Contain("lost"));
    }

    private long SumObjects() => ListObjects().Sum(file => file.Length);

    private async Task WriteAsync(params string[] paths)
    {
        foreach (var path in paths) await PutAsync($"/{path}", _contents[Path.GetFileName(path)] = RandomNumberGenerator.GetHexString(ClipBytes));
    }

    /// <summary>The names of the files of the present state, each of which must have its content.</summary>
    private async Task<List<string>> ExtractAsync(string words)
    {
        var target = Path.Join(Outside, $"extracted-{++_extractions}");
        await CallAsync("backup sync");
        Assert.That(await ReadAsync("extract", target), Does.Contain(words));
        var files = Directory.GetFiles(target, "*", SearchOption.AllDirectories);
        foreach (var file in files) Assert.That(await File.ReadAllTextAsync(file) == _contents[Path.GetFileName(file)], Is.True, file);
        return [.. files.Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)];
    }
}
