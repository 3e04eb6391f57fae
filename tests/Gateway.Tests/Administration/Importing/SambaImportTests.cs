using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Gateway.Protocol.Nfs3;
using Gateway.SmbClient;
using Gateway.Tests.Cli;
using Gateway.Tests.Model;

namespace Gateway.Tests.Administration.Importing;

/// <summary>Who can use an imported share. Folders are copied first over NFS, as the manual says.</summary>
public sealed class SambaImportTests : OfficeFixture
{
    private static readonly Dictionary<string, string[]> NamesOf = new()
    {
        ["ann"] = ["ann", "@sales", "+sales"],
        ["bob"] = ["bob", "@sales", "+sales"],
        ["carl"] = ["carl", "@auditors"],
        ["dora"] = ["dora"],
        ["guests"] = ["nobody"],
    };

    private int _shares;

    // Each change would wait for the next second, to mark its undo.
    [OneTimeSetUp]
    public Task TurnHistoryOff() => RunAsync("history off");

    [TestCase("valid users = carl @auditors\nread list = @auditors\nwritable = yes", false, "ann none, bob none, carl read, dora none")]
    [TestCase("invalid users = bob;dora\nwritable = yes", false, "ann write, bob none, carl write, dora none")]
    [TestCase("valid users = @sales\nwrite list = ann", true, "ann write, bob read, carl none, dora none")]
    [TestCase("valid users = @sales, @auditors\nread list = @auditors\nread only = no", true, "ann write, bob write, carl read, dora none")]
    [TestCase("valid users = @users\nwritable = yes\ncomment = B\uFFFDro", true, "ann write, bob write, carl write, dora write")]
    public async Task The_users_of_a_share_get_what_they_had(string section, bool hasFiles, string expected)
    {
        var name = Copy(hasFiles);
        Assert.That($"{(await ImportAsync($"[{name}]\npath = /srv/{name}\n{section}"))[0]!["state"]}", Is.EqualTo("made"));
        if (!hasFiles) await AskAsync($"PUT volumes/files/content?path=/{name}/f", new StringContent("x"));

        Assert.That(Try(name, "f"), Is.EqualTo(expected));
    }

    [TestCase("[globals]\nhosts allow = 10.0.1.", "")]
    [TestCase("[global]\ncreate mask = 0600", "writable = yes")]
    [TestCase("", "hosts allow =\n[global]\nhosts deny = 10.0.1.")]
    [TestCase("", "writable = yes\nread list = @auditors")]
    [TestCase("", "vfs objects = fruit worm")]
    [TestCase("", "root preexec = /bin/gate\nroot preexec close = yes")]
    [TestCase("", "invalid users = CORP\\eve")]
    public async Task A_restriction_that_cannot_be_kept_stops_the_share(string before, string section)
    {
        var name = Copy(hasFiles: true);
        var step = (await ImportAsync($"{before}\n[{name}]\npath = /srv/{name}\n{section}")).Single()!;
        Assert.That(($"{step["state"]}", step["problems"]!.AsArray().Count), Is.EqualTo(("skipped", 1)), $"{step}");
    }

    [TestCase(false, "ann read")]
    [TestCase(true, "ann write")]
    public async Task The_files_of_a_read_only_share_are_written_only_if_another_share_allowed_that(bool hasOther, string expected)
    {
        var name = Copy(hasFiles: true);
        await ImportAsync($"[{name}]\npath = /srv/{name}\nvalid users = @sales\n" + (hasOther ? $"[{name}-rw]\npath = /srv/{name}\nwritable = yes" : ""));

        Assert.That(Try("files", $@"{name}\f", "ann"), Is.EqualTo(expected));
    }

    [Test]
    public async Task Guests_write_where_all_act_as_the_owner_of_the_folder()
    {
        var name = Copy(hasFiles: true, mode: "755", uid: 65534);
        await ImportAsync($"[{name}]\npath = /srv/{name}\nguest ok = yes\nwritable = yes\nforce user = nobody");

        using var guest = Open("guest", name);
        guest.WriteAll("scan", "x"u8);
        Assert.That(Try(name, "scan", "ann"), Is.EqualTo("ann write"));
    }

    [Test]
    public async Task Home_folders_stay_private_whatever_their_mode_was([Values("755", "770", "777")] string mode)
    {
        var (uid, name) = ((uint)(await AskAsync("GET users")).AsArray().Single(user => $"{user!["name"]}" == "ann")!["uid"]!, $"staff{mode}");
        using (var nfs = Mount())
        {
            var home = nfs.MkDir(nfs.MkDir(nfs.Root, name).Handle!.Value, "ann", Convert.ToUInt32(mode, 8)).Handle!.Value;
            var doc = nfs.Create(home, "doc").Handle!.Value;
            nfs.Write(doc, 0, "x"u8, Nfs3Stability.FileSync);
            foreach (var handle in new[] { doc, home }) nfs.SetAttributes(handle, new Nfs3SetAttributes { UserId = uid, GroupId = 200 });
        }

        await ImportAsync($"[{name}]\npath = /srv/{name}/%U\nvalid users = %U\nwritable = yes");

        Assert.That((Try("files", $@"{name}\ann\doc", "dora", "bob"), Try(name, "doc", "ann")), Is.EqualTo(("dora none, bob none", "ann write")));
        Assert.That(await StatusAsync($"GET volumes/files/content?path=/{name}/ann/doc", token: await LogOnAsync("dora")), Is.EqualTo(403));
    }

    [Test]
    public async Task A_share_within_another_keeps_its_users([Values("", "/%U")] string ending, [Values] bool exists)
    {
        var name = Copy(hasFiles: true);
        using (var nfs = Mount())
        {
            var inner = nfs.MkDir(nfs.Lookup(nfs.Root, name).Handle, "public", 0b111_111_111).Handle!.Value;
            nfs.Write(nfs.Create(inner, "f", 0b110_110_110).Handle!.Value, 0, "x"u8, Nfs3Stability.FileSync);
        }

        var section = $"[{name}-public]\npath = /srv/{name}/public\nwritable = yes\n";
        if (exists) await ImportAsync(section);
        await ImportAsync($"[{name}]\npath = /srv/{name}{ending}\nvalid users = @sales\nwritable = yes\n{(exists ? "" : section)}");

        Assert.That((Try($"{name}-public", "f", "dora"), Try("files", $@"{name}\f", "dora")), Is.EqualTo(("dora write", "dora none")));
    }

    [Test]
    public async Task A_limit_for_readers_names_the_shares_that_it_reaches()
    {
        var name = Copy(hasFiles: true);
        var steps = await ImportAsync($"[{name}]\npath = /srv/{name}\nvalid users = @sales\nwrite list = ann\n[{name}-in]\npath = /srv/{name}/in");

        Assert.That($"{steps[0]!["notes"]}", Does.Contain($"also limits /{name}/in"));
        Assert.That(Try(name, "f", "bob"), Is.EqualTo("bob read"));
    }

    [Test]
    public async Task Nobody_gets_more_than_by_what_testparm_reads([Range(1, 4)] int seed)
    {
        var (random, file) = (new Random(seed), Path.Join(Options.Process.DataDirectory, "smb.conf"));
        var names = Enumerable.Range(0, 12).Select(_ => Copy(hasFiles: random.Chance(50))).ToList();
        var text = MakeSection(random, random.Pick(["global", "Globals"])!, 1)
            + string.Concat(names.Select(name => MakeSection(random, name, 3) + $"path = /srv/{name}\n")) + MakeSection(random, "GLOBAL", seed % 2);
        await File.WriteAllTextAsync(file, text);

        var made = (await ImportAsync(text)).Where(step => $"{step!["state"]}" == "made").Select(step => $"{step!["name"]}").ToList();

        // The sections that testparm prints have only what differs from the global one.
        var sections = Regex.Split(await Peer.RunAsync("testparm", "-sv", file), @"^\[", RegexOptions.Multiline).ToLookup(one => one.Split(']')[0]);
        TestContext.Out.WriteLine($"{made.Count} of {names.Count} were made");
        foreach (var name in made)
        {
            string Value(string key) => sections[name].Concat(sections["global"]).Select(one => Regex.Match(one, $"\n\t{key} = (.*)")).First(match => match.Success).Groups[1].Value;
            foreach (var user in NamesOf.Keys)
            {
                var ways = (await AskAsync($"GET volumes/files/access?path=/{name}&user={user}"))["shares"]!.AsArray();
                var level = Array.IndexOf(["none", "read", "write"], $"{ways.Single(way => $"{way!["name"]}" == name)!["access"]}");
                Assert.That(level, Is.LessThanOrEqualTo(LevelOf(user, Value)), $"{user} in {name} of\n{text}");
            }

            var encrypts = (bool)(await AskAsync("GET shares")).AsArray().Single(share => $"{share!["name"]}" == name)!["encrypt"]!;
            var isRequired = Value("server smb encrypt") == "required" || sections["global"].Single().Contains("\tserver smb encrypt = required");
            Assert.That(encrypts || !isRequired, $"{name} of\n{text}");
        }

        Assert.That(made, Is.Not.Empty, text);
    }

    // The rules of smb.conf(5).
    private static int LevelOf(string user, Func<string, string> value)
    {
        bool IsIn(string key) => value(key).Split(' ').Intersect(NamesOf[user]).Any();
        return IsIn("invalid users") || (value("valid users").Length > 0 && !IsIn("valid users")) || (user == "guests" && value("guest ok") == "No") ? 0
            : IsIn("write list") || (value("read only") == "No" && !IsIn("read list")) ? 2
            : 1;
    }

    private static string MakeSection(Random random, string name, int lines)
    {
        string[] people = ["ann", "bob", "carl", "dora", "@sales", "+sales", "@auditors", "\"ann\""];
        Func<string>[] makers =
        [
            () => $"{random.Pick(["valid users", "Valid Users", "validusers"])} = {List(people)}", () => $"write list = {List(people)}",
            () => $"read list = {List([.. people, "nobody"])}", () => $"invalid users = {List(["bob", "dora", "nobody"])}",
            () => $"{random.Pick(["read only", "writable", "write ok", "writeable"])} = {Truth()}", () => "read only = no",
            () => $"{random.Pick(["guest ok", "public"])} = {Truth()}", () => $"{random.Pick(["smb encrypt", "server smb encrypt"])} = {random.Pick(["required", "desired", "mandatory"])}",
        ];
        return $"[{name}]\n" + string.Concat(Enumerable.Range(0, lines).Select(_ => $"  {random.Pick(makers)!()}\n"));

        string Truth() => random.Pick(["yes", "Yes", "true", "1", "no", "off"])!;
        string List(string[] names) => string.Join(random.Pick([" ", ",", ", ", ";", " \\\n "]), Enumerable.Range(0, random.Next(1, 3)).Select(_ => random.Pick(names)));
    }

    private async Task<JsonArray> ImportAsync(string smbConf) => (await AskAsync("POST volumes/files/import", new { smbConf, root = "/srv" }))["items"]!.AsArray();

    private string Copy(bool hasFiles, string mode = "777", uint uid = 0)
    {
        using var nfs = Mount();
        var name = $"share{++_shares}";
        var folder = nfs.MkDir(nfs.Root, name, Convert.ToUInt32(mode, 8)).Handle!.Value;
        nfs.SetAttributes(folder, new Nfs3SetAttributes { UserId = uid });
        if (hasFiles) nfs.Write(nfs.Create(folder, "f", 0b110_110_110).Handle!.Value, 0, "x"u8, Nfs3Stability.FileSync);
        return name;
    }
}
