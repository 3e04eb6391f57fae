using System.Text.Json.Nodes;
using Gateway.EtcdServer;
using Gateway.Tests.Cli;

namespace Gateway.Tests.Administration.Api;

/// <summary>Who may do what with a backup, and what the status and the audit trail say of it.</summary>
public sealed class BackupRoutesTests : CommandFixture
{
    private string _disk = "";

    [SetUp]
    public void MakeDisk() => _disk = Directory.CreateTempSubdirectory("nasgate-usb").FullName;

    [TearDown]
    public async Task RemoveBackup()
    {
        await StatusAsync("DELETE backups/usb");
        Directory.Delete(_disk, recursive: true);
    }

    [TestCase("none", "403 403 403 403 403 403 403 403 403 403 403")]
    [TestCase("viewer", "200 403 403 403 403 403 403 403 403 403 403")]
    [TestCase("operator", "200 200 200 403 403 403 403 403 403 403 403")]
    [TestCase("administrator", "200 200 200 200 204 409 409 409 404 404 204")]
    public async Task Each_role_may_do_its_part(string role, string expected)
    {
        await AddAsync();
        var (token, statuses) = (await AddPersonAsync($"a-{role}", role), new List<int>());
        (string Operation, object? Body)[] requests =
        [
            ("GET backups", null), ("POST volumes/files/backups/usb/sync", null), ("POST volumes/files/backups/usb/verify?all=true", null), ("GET backup-key", null),
            ("PATCH backups/usb", new { monthly = 1 }), ("POST backups", new { location = $"{_disk}/usb" }), ("POST restored-site/resume", null),
            ("PUT restored-site/source", new { location = $"{_disk}/usb" }), ("POST volumes/files/backups/usb/retrieve", new { path = "/none" }),
            ("POST volumes/files/backups/usb/retrieve/preview", new { path = "/none" }), ("DELETE backups/usb", null),
        ];
        foreach (var (operation, body) in requests) statuses.Add(await StatusAsync(operation, body, token));
        Assert.That(string.Join(' ', statuses), Is.EqualTo(expected));
    }

    [TestCase("none", "403 403 403")]
    [TestCase("operator", "200 403 403")]
    [TestCase("administrator", "200 204 204")]
    public async Task Only_an_administrator_leaves_a_directory_out(string role, string expected)
    {
        const string route = "volumes/files/backup-exclusions";
        var (token, statuses) = (await AddPersonAsync($"b-{role}", role), new List<int>());
        foreach (var operation in (string[])[$"GET {route}", $"PUT {route}?path=/", $"DELETE {route}?path=/"]) statuses.Add(await StatusAsync(operation, null, token));
        Assert.That(string.Join(' ', statuses), Is.EqualTo(expected));
        Assert.That(await StatusAsync($"PUT {route}"), Is.EqualTo(400));
    }

    [Test]
    public async Task The_status_and_the_overview_follow_a_backup()
    {
        Assert.That(await RunAsync("status"), Does.Contain("no backup"));
        Assert.That((await AskAsync("GET overview"))["backups"]!.AsArray(), Is.Empty);
        await AddAsync();
        await RunAsync("backup sync");

        Assert.That(await RunAsync("status"), Does.Match(@"\nbackup usb: complete as of \S+, .*not locked\n").And.Not.Contain("no backup"));
        var status = JsonNode.Parse(await RunAsync("status --json"))!;
        foreach (var report in new[] { status, status["cluster"]!, await AskAsync("GET overview") })
        {
            var backup = report["backups"]!.AsArray().Single()!;
            Assert.That($"{backup["name"]} {backup["volumes"]![0]!["volume"]} {backup["volumes"]![0]!["isLate"]}", Is.EqualTo("usb files false"));
            Assert.That(backup["completeAt"], Is.Not.Null);
            Assert.That(report["restoredSite"], Is.Null);
        }
    }

    [Test]
    public async Task A_change_keeps_what_it_does_not_name()
    {
        await AddAsync();
        await AskAsync("PATCH backups/usb", new { keepSeconds = "6w", bytesPerSecond = "2M" });
        await RunAsync("backup set --monthly 3 --lock 0");
        var backup = (await AskAsync("GET backups"))["items"]![0]!;
        Assert.That($"{backup["keepSeconds"]} {backup["monthly"]} {backup["bytesPerSecond"]} {backup["lockSeconds"]}", Is.EqualTo("3628800 3 2097152 0"));
    }

    [Test]
    public async Task The_key_and_credentials_are_in_no_report_and_not_in_the_audit_trail()
    {
        var key = (string)(await AddAsync())["recoveryKey"]!;
        Assert.That((string)(await AskAsync("GET backup-key"))["recoveryKey"]!, Is.EqualTo(key));
        var endpoint = $"http://ann:hunter2@127.0.0.1:{FreePort.Find()}";
        Assert.That(await StatusAsync("POST backups", new { location = "s3://bucket/office", endpoint, credentials = "id:hunter2" }), Is.EqualTo(400));
        Assert.That(await StatusAsync("PATCH backups/usb", new { keepSeconds = 60, endpoint, credentials = "id:hunter2" }), Is.EqualTo(400));

        var trail = "";
        await UntilAsync(async () => (trail = await RunAsync("audit --did administer --json")).Contains("PATCH backups/usb keepSeconds=60 endpoint credentials"));
        Assert.That(trail, Does.Contain($"POST backups usb at {_disk}/usb").And.Contain("GET backup-key"));
        foreach (var operation in new[] { "GET backups", "GET overview", "GET events" }) trail += await AskAsync(operation);
        Assert.That(trail, Does.Not.Contain(key[..13]).And.Not.Contain("hunter2"));
    }

    private Task<JsonNode> AddAsync() => AskAsync("POST backups", new { location = $"{_disk}/usb" });
}
