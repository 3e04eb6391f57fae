using System.Text.Json.Nodes;
using Gateway.Cluster.Records;

namespace Gateway.Tests.Cli;

/// <summary><c>show</c>, the reports, logins, and failures as JSON.</summary>
public sealed class ReadingCommandsTests : CommandFixture
{
    [TestCase("user add Ann --uid 1500 --password-stdin", "user show ann", "uid", "1500")]
    [TestCase("group add Staff --gid 500", "group show staff", "gid", "500")]
    [TestCase("group add crew --gid 501", "group show 501", "name", "crew")]
    [TestCase("token add backup --role viewer", "token show backup", "role", "viewer")]
    [TestCase("share add Team --comment ours", "share show team", "comment", "ours")]
    [TestCase("export add /team --client 10.0.0.1", "export show /team/", "path", "/team")]
    [TestCase("quota set user 0 --hard 1G", "quota show user 0", "name", "root")]
    [TestCase("quota set directory / --hard 1T", "quota show directory /", "kind", "directory")]
    [TestCase("snapshot add first", "snapshot show first", "name", "first")]
    [TestCase("setting set majority-reads on", "setting show majority-reads", "on", "true")]
    [TestCase("setting set balance on", "setting show balance", "on", "true")]
    [TestCase("setting set audit-reads on", "setting show audit-reads", "on", "true")]
    public async Task Show_finds_one_object(string change, string show, string field, string value)
    {
        await RunAsync("history on");
        await RunAsync(change, Password);
        Assert.That($"{JsonNode.Parse(await RunAsync($"{show} --json"))![field]}", Is.EqualTo(value));
        Assert.That(await RunAsync(show), Does.Contain(value == "true" ? "is on" : value));
    }

    [Test]
    public async Task A_single_machine_is_listed_and_points_to_invite()
    {
        Assert.That(await RunAsync("machines"), Does.Match("up +\\S+ +data +none +files +1 caught up").And.EndWith("nasgate invite"));
        Assert.That(JsonNode.Parse(await RunAsync("status --json"))!.AsObject().Select(field => field.Key), Has.None.StartWith("machine"));
        await RunAsync("machine remove other --yes", code: 1);
        Assert.That(Errors, Does.Contain("no machine has joined this one"));
        await RunAsync("machine maintenance other maybe", code: 2);
    }

    [Test]
    public async Task The_status_suggests_no_export_that_this_machine_may_not_mount()
    {
        await RunAsync("export add /remote --client 10.0.0.9");

        Assert.That(await RunAsync("status"), Does.Contain(":/files /mnt").And.Not.Contain(":/remote /mnt"));
        Assert.That(await RunAsync("volume mounts files"), Does.Contain(":/files /mnt").And.Not.Contain(":/remote /mnt"));
    }

    [Test]
    public async Task A_list_of_names_does_not_take_the_next_option_for_one([Values("--write", "--read --yes")] string words)
    {
        await RunAsync($"share add Nobodys {words}", code: ExitCode.Usage);

        Assert.That(Errors, Does.Contain($"{words.Split(' ')[0]} needs a value"));
    }

    [Test]
    public async Task Nodes_are_listed_with_their_volumes()
    {
        var member = JsonNode.Parse(await RunAsync("nodes --json"))!.AsArray().Single()!;
        Assert.That($"{member["volume"]} {member["node"]!["id"]}", Is.EqualTo("files node1"));
        Assert.That(await RunAsync("node show node1 --volume files"), Does.Match("volume: +files").And.Match("role: +member"));
    }

    [TestCase("user show none", "notFound", 1)]
    [TestCase("group show none", "notFound", 1)]
    [TestCase("token show none", "notFound", 1)]
    [TestCase("share show none", "notFound", 1)]
    [TestCase("export show /none", "notFound", 1)]
    [TestCase("quota show user none", "notFound", 1)]
    [TestCase("snapshot show none", "notFound", 1)]
    [TestCase("setting show none", "notFound", 1)]
    [TestCase("volume show none", "notFound", 1)]
    [TestCase("node show none", "notFound", 1)]
    [TestCase("file get /none", "notFound", 1)]
    [TestCase("verify /files/none", "notFound", 2)]
    [TestCase("user set nas --groups none", "notFound", 2)]
    [TestCase("group add 12", "invalid", 1)]
    [TestCase("user add", "invalid", 2)]
    public async Task A_failure_ends_with_its_code(string line, string code, int exitCode)
    {
        Assert.That(await RunAsync($"{line} --json", code: exitCode), Is.Empty);
        var lines = Errors.TrimEnd().Split('\n');
        var failure = JsonNode.Parse(lines[1])!;
        Assert.That(lines[1], Does.Not.Contain(@"\u0027"));
        Assert.That($"{failure["code"]} {failure["exitCode"]} nasgate: {failure["detail"]}", Is.EqualTo($"{code} {exitCode} {lines[0]}"));

        await RunAsync($"{line} --json=false", code: exitCode);
        Assert.That(Errors, Is.EqualTo(lines[0] + "\n"));
    }

    [Test]
    public async Task The_view_of_the_cluster_is_the_last_field_of_the_status() =>
        Assert.That(JsonNode.Parse(await RunAsync("status --json"))!.AsObject().Last().Key, Is.EqualTo("cluster"));

    [Test]
    public async Task Reports_about_files_are_audited([Values("verify", "heal")] string command)
    {
        await RunAsync(command);
        await UntilAsync(async () => (await RunAsync("audit --did administer")).Contains($"volumes/files/{command}"));
    }

    [Test]
    public async Task Without_credentials_there_is_no_report([Values("missing", "damaged", "foreign")] string secret)
    {
        var file = Path.Combine(Options.Process.DataDirectory, secret);
        if (secret != "missing") SharedSecret.LoadOrCreate(file);
        if (secret == "damaged") await File.WriteAllTextAsync(file, "x");
        foreach (var line in (string[])["status", "verify /files", "heal", "volume list", "volume show files", "history show", "user list"])
        {
            var printed = await RunAsync($"{line} --json --http-port {Options.HttpPort}", name => name == "NASGATE_SECRET_FILE" ? file : null, code: 1);
            Assert.That((printed, Errors.Contains("\"code\":\"unauthenticated\"", StringComparison.Ordinal)), Is.EqualTo(("", true)), line);
        }
    }

    [Test]
    public async Task No_route_answers_without_a_version(
        [Values("GET", "POST")] string method, [Values("status", "verify?path=/files", "heal", "users", "nodes", "volumes")] string route)
    {
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), $"http://127.0.0.1:{Options.HttpPort}/api/{route}");
        using var answer = await client.SendAsync(request);
        Assert.That((int)answer.StatusCode, Is.EqualTo(404));
        Assert.That(await answer.Content.ReadAsStringAsync(), Does.Contain("/api/v1/openapi.json"));
    }

    [Test]
    public async Task A_login_trusts_the_key_of_a_data_directory_and_never_prints_its_token()
    {
        var (data, token) = (Options.Process.DataDirectory, await RunAsync("token add login --role viewer"));
        Func<string, string?> environment = name => name == "NASGATE_LOGIN" ? Path.Combine(data, "login.json") : null;
        var login = $"login https://127.0.0.1:{Options.HttpPort} --token-stdin --json --data {data}";

        await RunAsync($"{login} --fingerprint 00", environment, token, code: 1);
        Assert.That(await RunAsync(login, environment, token), Does.Contain("\"role\": \"viewer\"").And.Not.Contain(token));
        Assert.That(await RunAsync("status", environment), Does.Contain("volume files: "));
        Assert.That((bool)JsonNode.Parse(await RunAsync($"logout --json --data {data}", environment))!["done"]!);
        Assert.That(await RunAsync("logout", environment), Is.EqualTo("Not logged in."));
    }
}
