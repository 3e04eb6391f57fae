using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Gateway.Administration.Api.Client;
using Gateway.Cluster.Records;
using Gateway.Protocol.Nfs3;
using Gateway.SmbClient;

namespace Gateway.Tests.Administration.Api;

public sealed class ApiServerTests : ApiFixture
{
    [TestCase("GET nothing", "", 404)]
    [TestCase("PUT users", "{}", 405)]
    [TestCase("POST users", "", 400)]
    [TestCase("POST users", "null", 400)]
    [TestCase("POST users", """{"name":"x"}""", 400)]
    [TestCase("POST users", """{"name":null,"password":"x"}""", 400)]
    [TestCase("POST users", """{"name":"\ud800","password":"x"}""", 400)]
    [TestCase("POST users", """{"name":"x","password":"x","rolle":"viewer"}""", 400)]
    [TestCase("POST users", """{"name":"x","password":"x","role":7}""", 400)]
    [TestCase("POST users", """{"name":"<script>","password":"x"}""", 409)]
    [TestCase("GET audit?did=delete", "", 400)]
    [TestCase("GET audit?since=soon", "", 400)]
    [TestCase("GET audit?limit=10001", "", 400)]
    [TestCase("GET audit?pth=/team", "", 400)]
    [TestCase("GET volumes/other/files", "", 404)]
    [TestCase("GET volumes/files/files?path=/../x", "", 400)]
    [TestCase("GET volumes/files/files?at=never", "", 404)]
    [TestCase("GET volumes/files/content?path=/", "", 409)]
    [TestCase("DELETE volumes/files/files?recursive=true", "", 400)]
    [TestCase("POST volumes/files/restore", """{"path":"","at":"never"}""", 400)]
    [TestCase("PUT volumes/files/quotas/user?name=1", """{"hardBytes":-1}""", 400)]
    [TestCase("PUT volumes/files/quotas/user?name=1", """{"hardBytes":1,"softBytes":2}""", 400)]
    [TestCase("PUT volumes/files/quotas/user?name=missing", """{"hardBytes":1}""", 404)]
    [TestCase("PUT shares/x", """{"directory":"../y"}""", 409)]
    [TestCase("PUT shares/x", """{"hide":[null]}""", 409)]
    [TestCase("PUT exports?path=/x", """{"clients":[{"match":"nonsense"}]}""", 409)]
    [TestCase("PUT exports?path=/x", """{"clients":[null]}""", 409)]
    [TestCase("DELETE exports?path=/files", "", 409)]
    [TestCase("PUT settings/mail", """{"server":"m","from":"a@example.org","to":"b@example.org\r\nBcc: c@example.org"}""", 400)]
    [TestCase("PUT settings/webhook", """{"url":"file:///etc/passwd"}""", 400)]
    [TestCase("PUT settings/syslog", """{"server":"s","authority":"nonsense"}""", 400)]
    [TestCase("PUT settings/syslog", """{"server":"s","key":"alone"}""", 400)]
    [TestCase("PUT settings/syslog", """{"server":"s","certificate":"nonsense","key":"nonsense"}""", 400)]
    [TestCase("PUT settings/webhook", """{"url":"http://127.0.0.1:1","format":"fax"}""", 400)]
    [TestCase("DELETE clients/gateway:1", "", 404)]
    public async Task A_mistake_gets_a_problem(string operation, string body, int status)
    {
        using var response = await SendAsync(operation, new StringContent(body, Encoding.UTF8, "application/json"));
        Assert.That(
            ((int)response.StatusCode, response.Content.Headers.ContentType?.MediaType), Is.EqualTo((status, "application/problem+json")),
            await response.Content.ReadAsStringAsync());
    }

    [Test]
    public async Task A_long_request_is_refused() => Assert.That(await StatusAsync("POST groups", new { name = new string('x', 20_000) }), Is.EqualTo(413));

    [Test]
    public async Task A_name_of_dots_never_reaches_another_operation([Values("", ".", "..")] string name)
    {
        using var client = new ApiClient(new HttpClient(), $"http://127.0.0.1:{Options.HttpPort}", () => null, "", "");
        await Assert.ThatAsync(() => client.SendAsync($"DELETE volumes/files/snapshots/{name}", null, default), Throws.Exception.Message.EndsWith("is not a valid name"));
        Assert.That(await StatusAsync($"DELETE volumes/files/snapshots/{name}"), Is.EqualTo(404));
    }

    [Test]
    public async Task Secrets_of_settings_are_neither_shown_nor_stored_in_clear()
    {
        await AskAsync("PUT settings/mail", new { server = "127.0.0.1:1", from = "a@example.org", to = "b@example.org", user = "u", password = "hidden" });
        await AskAsync("PUT settings/webhook", new { url = "http://127.0.0.1:1/hidden" });
        Assert.That(ReadControlFiles(), Does.Contain("b@example.org").And.Not.Contain("hidden"));
        Assert.That($"{await AskAsync("GET settings")}{await AskAsync("GET audit")}", Does.Contain("b@example.org").And.Not.Contain("hidden"));
    }

    [Test]
    public async Task A_syslog_key_is_kept_by_a_change_and_never_shown()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("CN=nas", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue);
        var (certificate, both) = (own.ExportCertificatePem(), $"{own.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        await AskAsync("PUT settings/syslog", new { server = "127.0.0.1:1", authority = certificate, certificate = both, key = both });

        var changed = await AskAsync("PATCH settings/syslog", new { server = "127.0.0.1:2" });

        Assert.That(changed.AsObject().Select(field => $"{field.Value}"), Is.EqualTo(["127.0.0.1:2", certificate, certificate]));
        Assert.That(ReadControlFiles() + await AskAsync("GET settings"), Does.Not.Contain("PRIVATE"));
        Assert.That((await AskAsync("PATCH settings/syslog", new { certificate = "" }))["certificate"], Is.Null);
        await AskAsync("DELETE settings/syslog");
    }

    [Test]
    public async Task An_operator_removes_nothing_by_trying_to_remove_a_shared_directory()
    {
        using var nfs = Mount();
        var shared = nfs.MkDir(nfs.MkDir(nfs.Root, "above", mode: 0x1FF).Handle!.Value, "shared", mode: 0x1FF).Handle!.Value;
        nfs.Create(shared, "kept");
        await AskAsync("PUT shares/inner", new { directory = "above/shared" });
        var token = await AddPersonAsync("sweeper", "operator");
        await UntilAsync(async () => await StatusAsync("POST volumes/files/rename", new { from = "/above/shared", to = "/above/shared" }, token) == 403);

        Assert.That(await StatusAsync("DELETE volumes/files/files?path=/above/shared&recursive=true", null, token), Is.EqualTo(403));
        Assert.That(nfs.Lookup(shared, "kept").Status, Is.EqualTo(Nfs3Status.Ok));
    }

    [Test]
    public async Task Permissions_bind_everybody_but_administrators_also_in_the_past()
    {
        using var nfs = Mount();
        nfs.Create(nfs.Root, "private", mode: 0x180);
        nfs.Create(nfs.MkDir(nfs.Root, "closed", mode: 0x1C0).Handle!.Value, "public");
        await AskAsync("PUT volumes/files/content?path=/private&replace=true", new StringContent("1"));
        await AskAsync("PUT volumes/files/snapshots/kept");
        var token = await AddPersonAsync("curious", "operator");

        foreach (var target in new[] { "content?path=/private", "content?path=/closed/public", "files?path=/closed" })
        {
            foreach (var operation in new[] { $"GET volumes/files/{target}", $"GET volumes/files/{target}&at=kept" })
                Assert.That((await StatusAsync(operation), await StatusAsync(operation, null, token)), Is.EqualTo((200, 403)), operation);
        }

        Assert.That(await StatusAsync("DELETE volumes/files/files?path=/closed&recursive=true", null, token), Is.EqualTo(403));
        Assert.That(await StatusAsync("POST volumes/files/restore", new { path = "/closed/public", at = "kept", to = "/mine" }, token), Is.EqualTo(403));
    }

    [Test]
    public async Task A_ticket_opens_one_file_once()
    {
        await AskAsync("PUT volumes/files/content?path=/ticketed", new StringContent("1"));
        var code = (await AskAsync("POST volumes/files/tickets?path=/ticketed"))["code"];
        Task<int> UseAsync(string method, string path) => StatusAsync($"{method} volumes/files/content?path={path}&ticket={code}", null, "");
        int[] statuses = [await UseAsync("GET", "/other"), await UseAsync("PUT", "/ticketed"), await UseAsync("GET", "/ticketed"), await UseAsync("GET", "/ticketed")];
        Assert.That(statuses, Is.EqualTo([401, 401, 200, 401]));
    }

    [Test]
    public async Task A_large_directory_is_listed_in_pages_and_removed_whole()
    {
        using var nfs = Mount();
        var many = nfs.MkDir(nfs.Root, "many").Handle!.Value;
        for (var i = 0; i < 70; i++) nfs.Create(nfs.MkDir(many, $"d{i}").Handle!.Value, "f");
        var first = await AskAsync("GET volumes/files/files?path=/many&limit=50");
        var second = await AskAsync($"GET volumes/files/files?path=/many&after={first["next"]}");
        Assert.That((first["items"]!.AsArray().Count, second["items"]!.AsArray().Count, second["next"] is null), Is.EqualTo((50, 20, true)));
        Assert.That(await StatusAsync("DELETE volumes/files/files?path=/many"), Is.EqualTo(409));
        await AskAsync("DELETE volumes/files/files?path=/many&recursive=true");
        Assert.That(nfs.Lookup(nfs.Root, "many").Status, Is.EqualTo(Nfs3Status.NoEntry));
    }

    [Test]
    public async Task The_audit_follows_renames_and_names_who_asked_for_a_deletion()
    {
        foreach (var name in new[] { "reader", "cleaner" }) await AddPersonAsync(name, "viewer");
        using var nfs = Mount();
        using SmbSession reader = OpenSmb("reader"), cleaner = OpenSmb("cleaner");
        var top = nfs.MkDir(nfs.Root, "audited").Handle!.Value;
        var old = nfs.MkDir(top, "old", mode: 0x1FF).Handle!.Value;
        var file = nfs.Create(old, "a", mode: 0x1B6).Handle!.Value;
        for (var i = 0; i < 3; i++) nfs.Write(file, 0, [1], Nfs3Stability.FileSync);
        nfs.Rename(top, "old", "new");
        nfs.Remove(old, "missing");

        var held = reader.CreateFile(@"audited\new\a");
        reader.ReadFile(held, 0, 1);
        cleaner.CloseFile(cleaner.CreateFile(@"audited\new\a", access: 0x10000, disposition: 1, options: 0x1000));
        reader.CloseFile(held);
        Assert.Throws<SmbStatusException>(() => cleaner.CreateFile(@"audited\b", disposition: 2));

        var records = (await AskAsync("GET audit?path=/audited"))["items"]!.AsArray().Reverse();
        Assert.That(
            records.Select(one => $"{one!["by"]} {one["user"]} {one["did"]} {one["result"]} {one["path"]}{one["to"]}"),
            Is.EqualTo(
            [
                "NFS root create ok /audited", "NFS root create ok /audited/old", "NFS root create ok /audited/old/a", "NFS root write ok /audited/old/a",
                "NFS root rename ok /audited/old/audited/new", "SMB cleaner remove ok /audited/new/a", "SMB cleaner create denied /audited/b",
            ]));
    }

    [Test]
    public async Task Reads_are_recorded_only_while_that_is_on()
    {
        await AskAsync("PUT volumes/files/content?path=/read", new StringContent("1"));
        await AskAsync("PUT settings/audit-reads", new { on = true });
        for (var i = 0; i < 2; i++) await AskAsync("GET volumes/files/content?path=/read");
        await AskAsync("PUT settings/audit-reads", new { on = false });
        Assert.That((await AskAsync("GET audit?did=read"))["items"]!.AsArray().Select(one => $"{one!["path"]}"), Is.EqualTo(["/read"]));
    }

    // The empty file is the lock, and the temporary one can be renamed at any moment.
    private string ReadControlFiles() => string.Concat(
        new DirectoryInfo(ClusterControl.DirectoryIn(Options.Process.DataDirectory)).GetFiles()
            .Where(file => file.Extension != ".new" && file.Length > 0).Select(file => File.ReadAllText(file.FullName)));
}
