using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Gateway.Protocol.Nfs3;
using Gateway.Tests.Cli;

namespace Gateway.Tests.Administration.Api.Files;

/// <summary>Sorted pages, searches, sizes and archives, for an administrator and for a user who may not see everything.</summary>
public sealed class BrowsingTests : CommandFixture
{
    private const string Volume = "volumes/files/";
    private const string Report = "NOT-IN-THIS-ARCHIVE.txt";

    private string _eve = "";

    [OneTimeSetUp]
    public async Task MakeFiles()
    {
        _eve = await AddPersonAsync("eve", "viewer");
        await RunAsync("history on");
        using var nfs = Mount();
        Nfs3Handle Folder(Nfs3Handle above, string name, uint mode = 0b111_101_101) => nfs.MkDir(above, name, mode).Handle!.Value;
        Nfs3Handle File(Nfs3Handle above, string name, int bytes, uint mode = 0b110_100_100)
        {
            var file = nfs.Create(above, name, mode).Handle!.Value;
            nfs.Write(file, 0, Enumerable.Repeat((byte)name[0], bytes).ToArray(), Nfs3Stability.FileSync);
            return file;
        }

        var team = Folder(nfs.Root, "team");
        File(team, "plan10.txt", 1);
        File(team, "Plan9.txt", 20);
        File(team, "unreadable", 300, 0b110_000_001);
        var open = Folder(team, "open");
        nfs.Link(File(Folder(open, "deep"), "plan.pdf", 4000), open, "twin");
        Folder(team, "empty");
        File(Folder(team, "closed", 0b111_000_000), "plan-secret", 50_000);
        File(Folder(team, "unlisted", 0b111_001_001), "plan-secret", 50_000);
        var listed = Folder(team, "listed", 0b111_100_100);
        File(listed, "plan-named", 50_000);
        File(Folder(listed, "inner"), "plan-secret", 50_000);
        nfs.SymLink(team, "link", "closed");

        var then = Folder(nfs.Root, "then");
        var locked = Folder(then, "locked");
        File(locked, "secret", 100);
        var hidden = File(then, "hidden", 10);
        foreach (var name in new[] { "changed", "deleted", "same" }) File(then, name, 1);
        await RunAsync("snapshot add before");
        await AskAsync($"PUT {Volume}content?path=/then/changed&replace=true", new StringContent("longer"));
        nfs.Remove(then, "deleted");
        File(then, "added", 1);
        nfs.SetAttributes(locked, new Nfs3SetAttributes { Mode = 0b111_000_000 });
        nfs.SetAttributes(hidden, new Nfs3SetAttributes { Mode = 0b110_000_000 });
    }

    [TestCase("", "closed empty listed open unlisted link Plan9.txt plan10.txt unreadable")]
    [TestCase("&descending=true", "unlisted open listed empty closed unreadable plan10.txt Plan9.txt link")]
    [TestCase("&sort=size&descending=true&find=N", "unlisted open unreadable Plan9.txt plan10.txt link")]
    [TestCase("&directories=true&find=*ed", "closed listed unlisted")]
    [TestCase("&find=PLAN%3F.*", "Plan9.txt")]
    [TestCase("&find=.pdf&below=true", "open/deep/plan.pdf")]
    public async Task Pages_of_any_size_give_the_same_list(string query, string expected)
    {
        foreach (var limit in new[] { 1, 4, 200 }) Assert.That(await ListAsync($"/team{query}&limit={limit}"), Is.EqualTo(expected.Split(' ')));
    }

    [Test]
    public async Task Files_sort_by_time()
    {
        using var nfs = Mount();
        var folder = nfs.MkDir(nfs.Root, "times").Handle!.Value;
        foreach (var (name, second) in new[] { ("a", 2000u), ("b", 3000u), ("c", 1000u) })
            nfs.SetAttributes(nfs.Create(folder, name).Handle!.Value, new Nfs3SetAttributes { ModifyTime = new(Nfs3TimeHow.SetToClientTime, new(second, 0)) });
        Assert.That(await ListAsync("/times&sort=time&limit=2"), Is.EqualTo(["c", "a", "b"]));
    }

    [Test]
    public async Task A_tree_that_takes_many_steps_is_read_once()
    {
        await AskAsync($"POST {Volume}directories?path=/wide");
        using (var nfs = Mount())
        {
            var wide = nfs.Lookup(nfs.Root, "wide").Handle;
            var file = nfs.Create(wide, "f0").Handle!.Value;
            for (var i = 1; i < 1100; i++) nfs.Link(file, wide, $"f{i}");
            for (var i = 0; i < 70; i++) nfs.Write(nfs.Create(nfs.MkDir(wide, $"d{i}").Handle!.Value, "x").Handle!.Value, 0, new byte[i], Nfs3Stability.FileSync);
        }

        Assert.That(await ListAsync("/wide&find=f&limit=500"), Is.EqualTo(Enumerable.Range(0, 1100).Select(i => $"f{i}")));
        Assert.That(await ListAsync("/wide&find=x&below=true&sort=size&limit=50"), Is.EqualTo(Enumerable.Range(0, 70).Select(i => $"d{i}/x")));
        Assert.That(await UsageAsync("/wide&limit=2"), Is.EqualTo("2415 in 71, 0 skipped: d69 69, d68 68"));
        Assert.That(await UnpackAsync("/wide"), Has.Count.EqualTo(1100 + 140));
    }

    [Test]
    public async Task A_search_finds_only_what_the_caller_may_list()
    {
        Assert.That(await ListAsync("/team&find=secret&below=true"), Has.Count.EqualTo(3));

        var page = await AskAsync($"GET {Volume}entries?path=/team&find=plan&below=true&sort=size", null, _eve);
        Assert.That(
            page["items"]!.AsArray().Select(one => $"{one!["name"]} {one["bytes"]}"),
            Is.EqualTo(["listed/plan-named 0", "plan10.txt 1", "Plan9.txt 20", "open/deep/plan.pdf 4000"]));
        Assert.That(((int)page["total"]!, (int)page["skipped"]!), Is.EqualTo((4, 3)));
    }

    [Test]
    public async Task A_directory_that_may_not_be_entered_shows_only_names([Values("files", "entries")] string route) => Assert.That(
        (await AskAsync($"GET {Volume}{route}?path=/team/listed", null, _eve))["items"]!.AsArray().Select(one => $"{one!["owner"]}{one["bytes"]}"),
        Is.EqualTo(["0", "0"]));

    [Test]
    public async Task Closed_directories_are_refused(
        [Values("entries", "usage", "archive")] string route,
        [Values("/team/closed", "/team/unlisted", "/team/listed/inner", "/then/locked&at=before")] string path) =>
        Assert.That(await StatusAsync($"GET {Volume}{route}?path={path}", null, _eve), Is.EqualTo(403));

    [TestCase("entries?path=/team&sort=1", 400)]
    [TestCase("entries?path=/team&cursor=*", 400)]
    [TestCase("entries?path=/team&limit=1001", 400)]
    [TestCase("entries?path=/team/..", 400)]
    [TestCase("entries?path=/team/link", 409)]
    [TestCase("usage?path=/none", 404)]
    [TestCase("archive?path=/team/plan10.txt", 409)]
    [TestCase("archive?path=/team&selection=guess", 404)]
    public async Task Wrong_requests_are_refused(string target, int status) => Assert.That(await StatusAsync($"GET {Volume}{target}"), Is.EqualTo(status));

    [Test]
    public async Task Sizes_count_each_file_once_and_only_what_the_caller_may_list()
    {
        Assert.That(await UsageAsync("/team&limit=3"), Is.EqualTo("204321 in 8, 0 skipped: listed 100000, closed 50000, unlisted 50000"));
        Assert.That(await UsageAsync("/team", _eve), Is.EqualTo("4321 in 4, 4 skipped: open 4000, unreadable 300, Plan9.txt 20, plan10.txt 1"));
    }

    [Test]
    public async Task An_archive_has_what_the_caller_may_read_and_names_the_rest()
    {
        var archive = await UnpackAsync("/team", _eve);
        Assert.That(
            archive.Keys,
            Is.EquivalentTo(["plan10.txt", "Plan9.txt", "open/", "open/twin", "open/deep/", "open/deep/plan.pdf", "empty/", "closed/", "unlisted/", "listed/", Report]));
        Assert.That(archive["open/deep/plan.pdf"], Is.EqualTo(new string('p', 4000)));
        Assert.That(
            archive[Report].Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(':')[0]),
            Is.EquivalentTo(["unreadable", "link", "closed/", "unlisted/", "listed/plan-named", "listed/inner/"]));
    }

    [Test]
    public async Task A_selection_is_downloaded_once_and_only_by_its_user()
    {
        string[] names = ["open/deep", "Plan9.txt", "closed", .. Enumerable.Repeat("Plan9.txt", 3000)];
        var id = (await AskAsync($"POST {Volume}selections?path=/team", new { names }, _eve))["id"];

        Assert.That(await StatusAsync($"GET {Volume}archive?path=/team&selection={id}"), Is.EqualTo(404));
        Assert.That((await UnpackAsync($"/team&selection={id}", _eve)).Keys, Is.EquivalentTo(["open/deep/", "open/deep/plan.pdf", "Plan9.txt", "closed/", Report]));
        Assert.That(await StatusAsync($"GET {Volume}archive?path=/team&selection={id}", null, _eve), Is.EqualTo(404));
    }

    [TestCase("../then", 400)]
    [TestCase("/", 400)]
    [TestCase(null, 400)]
    [TestCase("none", 404)]
    [TestCase("closed/plan-secret", 403)]
    public async Task A_wrong_selection_is_refused(string? name, int status) =>
        Assert.That(await StatusAsync($"POST {Volume}selections?path=/team", new { names = new[] { name } }, _eve), Is.EqualTo(status));

    [Test]
    public async Task No_name_leaves_the_folder_that_an_archive_is_unpacked_in()
    {
        using var nfs = Mount();
        var odd = nfs.MkDir(nfs.Root, "odd").Handle!.Value;
        foreach (var name in new[] { @"..\..\evil", "C:evil", "two\nlines", "Bär 12:00" }) nfs.Create(odd, name);
        Assert.That((await UnpackAsync("/odd")).Keys, Is.EquivalentTo(["..\uF026..\uF026evil", "C\uF022evil", "two\uF00Alines", "Bär 12:00"]));
    }

    [Test]
    public async Task Each_file_has_its_own_entry_in_an_archive([Values] bool isAdministrator)
    {
        byte[][] names =
        [
            [0xEC, 0xE0, 0xE9], [0xEC, 0xE8, 0xF0], [0xED, 0xA0, 0x80], [0xE2, 0x82], [0xE2, 0x83],
            .. new[] { @"a\b", "a_b", "a\uF026b", "a\u007Fb", "a\uF77Fb", "a\u0085b", "\uFFFD", "\uF7EC\uF7E0\uF7E9", Report }.Select(Encoding.UTF8.GetBytes),
        ];
        using var nfs = Mount();
        var top = nfs.MkDir(nfs.Root, $"bytes{isAdministrator}", 0b111_101_101).Handle!.Value;
        foreach (var directory in new[] { top, nfs.MkDir(top, [0xE4], 0b111_101_101).Handle!.Value, nfs.MkDir(top, [0xF6], 0b111_101_101).Handle!.Value })
        {
            foreach (var name in names) nfs.Write(nfs.Create(directory, name, 0b110_100_100).Handle!.Value, 0, "content"u8.ToArray(), Nfs3Stability.FileSync);
        }

        nfs.SymLink(top, "link", "elsewhere");

        var archive = await UnpackAsync($"/bytes{isAdministrator}", isAdministrator ? null : _eve);

        Assert.That(archive.Values.Count(content => content == "content"), Is.EqualTo(3 * names.Length));
        Assert.That(archive["NOT-IN-THIS-ARCHIVE-2.txt"], Is.EqualTo("link: it is a symbolic link or a special file\n"));
    }

    [Test]
    public async Task The_temporary_name_of_an_upload_is_not_among_the_deleted_files()
    {
        using var nfs = Mount();
        var folder = nfs.MkDir(nfs.Root, "uploaded").Handle!.Value;
        string[] names = [".nasgate-upload-0123456789abcdef", ".nasgate-upload-notes"];
        foreach (var name in names) nfs.Create(folder, name);
        await RunAsync("snapshot add uploaded");
        foreach (var name in names) nfs.Remove(folder, name);

        Assert.That(await RunAsync("deleted /uploaded"), Does.Contain(names[1]).And.Not.Contain(names[0]));
    }

    [Test]
    public async Task An_earlier_version_is_compared_with_the_present()
    {
        var items = (await AskAsync($"GET {Volume}entries?path=/then&at=before"))["items"]!.AsArray().Skip(1);
        Assert.That(items.Select(one => $"{one!["name"]} {one["fate"]}"), Is.EqualTo(["added new", "changed changed", "deleted deleted", "hidden same", "same same"]));
        Assert.That((await UnpackAsync("/then&at=before"))["changed"], Is.EqualTo("c"));
    }

    [Test]
    public async Task A_restored_directory_is_listed_at_every_time()
    {
        await RunAsync("file mkdir /undone");
        await RunAsync("file mkdir /undone/first");
        await RunAsync("snapshot add one");
        foreach (var name in new[] { "second", "third", "fourth" }) await RunAsync($"file mkdir /undone/{name}");
        await RunAsync("snapshot add four");
        await RunAsync("file remove /undone --recursive");
        await RunAsync("restore /undone --at one");
        await RunAsync("file mkdir /undone/added");

        Assert.That(await ListAsync("/undone&at=four"), Is.EqualTo(["added", "first", "fourth", "second", "third"]));
    }

    [Test]
    public async Task What_is_closed_today_is_closed_in_the_past()
    {
        Assert.That(await ListAsync("/then&at=before&find=secret&below=true"), Is.EqualTo(["locked/secret"]));
        Assert.That(await ListAsync("/then&at=before&find=secret&below=true", _eve), Is.Empty);
        Assert.That(await UsageAsync("/then&at=before&limit=1", _eve), Is.EqualTo("13 in 4, 1 skipped: hidden 10"));
        Assert.That((await UnpackAsync("/then&at=before", _eve)).Keys, Is.EquivalentTo(["locked/", "changed", "deleted", "same", Report]));
    }

    [Test]
    public async Task Commands_sort_search_and_count()
    {
        Assert.That(await RunAsync("file list /team --sort size --reverse"), Does.Match(@"(?s)closed/.*unreadable.*Plan9\.txt.*plan10\.txt"));
        Assert.That(await RunAsync("file find plan* --in /team/open"), Does.EndWith("deep/plan.pdf"));
        Assert.That(await RunAsync("file find secret --in /team --limit 1"), Does.Contain("/plan-secret"));
        Assert.That(Errors, Does.Contain("first 1 of 3"));
        Assert.That(await RunAsync("file usage /team"), Does.Match(@"(?s)listed/.*open/.*8 +\(total\)"));
        Assert.That(await RunAsync("audit --find PLAN9 --did create"), Does.Contain("/team/Plan9.txt").And.Not.Contain("plan10"));
    }

    private async Task<List<string>> ListAsync(string query, string? token = null)
    {
        var names = new List<string>();
        for (var cursor = ""; ;)
        {
            var page = await AskAsync($"GET {Volume}entries?path={query}&cursor={cursor}", null, token);
            Assert.That(((int)page["offset"]!, (bool)page["isComplete"]!), Is.EqualTo((names.Count, true)));
            names.AddRange(page["items"]!.AsArray().Select(one => (string)one!["name"]!));
            if ((cursor = (string?)page["next"]) is not null) continue;

            Assert.That((int)page["total"]!, Is.EqualTo(names.Count));
            return names;
        }
    }

    private async Task<string> UsageAsync(string query, string? token = null)
    {
        var report = await AskAsync($"GET {Volume}usage?path={query}", null, token);
        var items = ((JsonArray)report["items"]!).Select(one => $"{one!["name"]} {one["bytes"]}");
        return $"{report["bytes"]} in {report["files"]}, {report["skipped"]} skipped: {string.Join(", ", items)}";
    }

    private async Task<Dictionary<string, string>> UnpackAsync(string query, string? token = null)
    {
        using var response = await SendAsync($"GET {Volume}archive?path={query}", null, token);
        await using var archive = new ZipArchive(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
        return archive.Entries.ToDictionary(entry => entry.FullName, entry => new StreamReader(entry.Open()).ReadToEnd());
    }
}
