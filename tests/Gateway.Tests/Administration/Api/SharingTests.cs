using System.Text;
using System.Text.Json.Nodes;
using Gateway.Cli;
using Gateway.Protocol.Smb2;

namespace Gateway.Tests.Administration.Api;

/// <summary>Shares and exports are changed by commands and by the API.</summary>
public sealed class SharingTests : ApiFixture
{
    [Test]
    public async Task A_command_changes_only_what_it_names_of_a_share()
    {
        await RunAsync(0, "share", "set", "hr", "--directory", "hr", "--options", "ro:encrypt");
        var said = await RunAsync(0, "share", "set", "HR", "--comment", "Personnel", "--directory", "");
        Assert.That(said, Does.StartWith("share hr: directory /hr of the volume files\noptions: ro:encrypt\ncomment: Personnel\n"));
        Assert.That(said, Does.Not.Contain("removed").And.Contain("warning: the directory /hr of the volume files does not exist"));

        said = await RunAsync(0, "share", "set", "hr", "--options", "ro", "--directory", "/");
        Assert.That(said, Does.Contain("comment: Personnel\nremoved: the restriction to /hr of the volume files\nremoved: option encrypt\n"));
        Assert.That(await RunAsync(0, "share", "set", "hr", "--options", ""), Does.Contain("options: none").And.Contain("removed: option ro"));
        Assert.That(await RunAsync(1, "share", "add", "hr"), Does.Contain("already exists"));
    }

    [Test]
    public async Task A_command_changes_only_what_it_names_of_an_export()
    {
        await RunAsync(0, "file", "mkdir", "/media");
        await RunAsync(0, "export", "add", "/media", "--directory", "media", "--client", "192.168.1/24,ro");
        var said = await RunAsync(0, "export", "set", "/media/", "--client", "192.168.1.*");
        Assert.That(said, Does.StartWith("export /media: directory /media of the volume files\nclients: 192.168.1.0/24\nroot: trusted (no_root_squash)\nremoved: ro for 192.168.1.0/24\n"));
        Assert.That(said, Does.Not.Contain("does not exist"));
        Assert.That(await RunAsync(0, "export", "set", "/media", "--directory", "media"), Does.Contain("clients: 192.168.1.0/24\n"));
        Assert.That(await RunAsync(2, "export", "set", "/media", "--client", "*.lan"), Does.Contain("use an address"));

        said = await RunAsync(0, "export", "set", "/media", "--no-clients", "--json");
        var answer = JsonNode.Parse(said[..(said.LastIndexOf('}') + 1)])!;
        Assert.That(((string?)answer["result"]!["directory"], answer["result"]!["clients"]!.AsArray().Count), Is.EqualTo(("media", 0)));
        Assert.That((string?)answer["warnings"]![0], Does.Contain("cannot be mounted"));
    }

    [Test]
    public async Task A_change_is_in_force_when_it_is_answered()
    {
        await AddPersonAsync("ann", "viewer");
        using var session = OpenSmb("ann");
        for (var round = 0; round < 20; round++)
        {
            await AskAsync("PUT shares/brief", new { directory = "/" });
            Assert.That(session.Connect("brief").Status, Is.EqualTo(NtStatus.Success));
            await AskAsync("DELETE shares/brief");
            Assert.That(session.Connect("brief").Status, Is.EqualTo(NtStatus.BadNetworkName));
        }
    }

    [Test]
    public async Task A_mistyped_name_does_not_serve_the_whole_volume()
    {
        await RunAsync(0, "share", "add", "accounting", "--directory", "accounting");
        await RunAsync(0, "export", "add", "/films1", "--directory", "films", "--client", "10.0.0.1");

        Assert.That(await RunAsync(2, "share", "set", "acounting", "--comment", "x"), Does.Contain("did you mean accounting?"));
        Assert.That(await RunAsync(2, "export", "set", "/flims1", "--client", "10.0.0.2"), Does.Contain("did you mean /films1?"));
        Assert.That(await RunAsync(0, "share", "list"), Does.Not.Contain("acounting"));

        Assert.That(await RunAsync(0, "share", "set", "acounting", "--directory", "/"), Does.Contain("did not exist and was added"));
        Assert.That(await RunAsync(0, "export", "set", "/films2", "--client", "10.0.0.2"), Does.Contain("did not exist and was added"));
    }

    [Test]
    public async Task A_new_export_warns_of_the_share_above_it_and_of_a_lost_digit() => Assert.That(
        await RunAsync(0, "export", "add", "/backups", "--directory", "backups", "--client", "10.0.0.0/2"),
        Does.Contain("through the share files").And.Contain("10.0.0.0/2 includes a large part of the Internet"));

    [Test]
    public async Task Deleting_a_snapshot_names_what_served_it()
    {
        await RunAsync(0, "history", "on");
        await RunAsync(0, "snapshot", "create", "mon");
        await RunAsync(0, "snapshot", "create", "monday");
        await RunAsync(0, "share", "add", "backup", "--directory", ".snapshots/monday");

        Assert.That(await RunAsync(0, "snapshot", "delete", "mon"), Does.Not.Contain("warning"));
        Assert.That(await RunAsync(0, "snapshot", "delete", "monday"), Does.Contain("warning: the share backup served it"));
    }

    [Test]
    public async Task Patch_keeps_the_rest_and_put_replaces()
    {
        await AskAsync("PUT shares/team", new { directory = "team", readOnly = true, encrypt = true });
        var patched = (await AskAsync("PATCH shares/team", new { encrypt = false }))["result"]!;
        Assert.That(((string?)patched["directory"], (bool?)patched["readOnly"], (bool?)patched["encrypt"]), Is.EqualTo(("team", true, false)));

        Assert.That(await StatusAsync("PUT shares/team", new { comment = "all" }), Is.EqualTo(204));
        var put = (await AskAsync("GET shares")).AsArray().Single(share => (string?)share!["name"] == "team")!;
        Assert.That(((string?)put["directory"], (bool?)put["readOnly"]), Is.EqualTo(("", false)));
    }

    [Test]
    public async Task The_api_reads_clients_as_commands_do()
    {
        var added = await AskAsync("POST exports", new { path = "/classic", clients = new[] { new { match = "10.0.0.0/255.0.0.0(rw)" } } });
        var client = added["result"]!["clients"]![0]!;
        Assert.That(((string?)client["match"], (string?)client["squash"]), Is.EqualTo(("10.0.0.0/8", "root")));
    }

    [TestCase("PATCH shares/missing", "{}", 404)]
    [TestCase("PATCH shares/files", "[]", 400)]
    [TestCase("PATCH shares/files", "null", 400)]
    [TestCase("PATCH shares/files", """{"directory":null}""", 400)]
    [TestCase("PATCH shares/files", """{"readonly":true}""", 400)]
    [TestCase("PATCH shares/files", """{"name":"other"}""", 400)]
    [TestCase("PATCH shares/files", """{"volume":""}""", 404)]
    [TestCase("PATCH shares/files", """{"directory":"../x"}""", 409)]
    [TestCase("PATCH shares/files", """{"hide":[null]}""", 409)]
    [TestCase("PATCH exports?path=/files", """{"clients":[null]}""", 409)]
    [TestCase("PATCH exports?path=/files", """{"clients":[{"match":"192.168.1"}]}""", 409)]
    [TestCase("POST exports", """{"path":"//files/"}""", 409)]
    [TestCase("POST shares", "{}", 409)]
    [TestCase("GET folder-check?kind=other", "", 400)]
    public async Task A_mistake_is_refused(string operation, string body, int status) =>
        Assert.That(await StatusAsync(operation, new StringContent(body, Encoding.UTF8, "application/json")), Is.EqualTo(status));

    /// <returns>What the command has printed, warnings last.</returns>
    private async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        using var said = new StringWriter();
        string[] place = ["--data", Options.Process.DataDirectory, "--http-port", $"{Options.HttpPort}"];
        var exit = await TestConsole.RunAsync(() => CommandLine.RunAsync([.. arguments, .. place], _ => null), said);
        Assert.That(exit, Is.EqualTo(exitCode), said.ToString());
        return said.ToString();
    }
}
