using System.Text;
using System.Text.Json.Nodes;
using Gateway.Administration.Api;
using Gateway.Tests.Cli;

namespace Gateway.Tests.Administration.Api;

/// <summary>The code of each kind of failure, with the status and the exit code that were released.</summary>
public sealed class ErrorCodeTests : CommandFixture
{
    [OneTimeSetUp]
    public async Task CreateObjects()
    {
        await AskAsync("POST groups", new { name = "staff", gid = 500 });
        await AskAsync("POST users", new { name = "ann", password = Password, uid = 1500, gid = 500, role = "administrator" });
        await AskAsync("POST tokens", new { name = "backup", role = "viewer" });
        await AskAsync("POST volumes/files/directories?path=/a");
        await AskAsync("POST volumes/files/directories?path=/a/b");
        await AskAsync("PUT volumes/files/history", new { seconds = 3600 });
        await AskAsync("PUT volumes/files/snapshots/kept");
    }

    [TestCase("volume remove none --yes", "DELETE volumes/none", "", 409, "notFound", 1)]
    [TestCase("volume move none --to gw2", "POST volumes/none/move", "{'to':'gw2'}", 409, "notFound", 1)]
    [TestCase("volume move files --to none", "POST volumes/files/move", "{'to':'none'}", 409, "notFound", 1)]
    [TestCase("volume mounts none", "GET volumes/none/mounts", "", 404, "notFound", 1)]
    [TestCase("volume add Upper", "POST volumes", "{'name':'Upper'}", 409, "invalid", 1)]
    [TestCase("volume add files", "POST volumes", "{'name':'files'}", 409, "alreadyExists", 1)]
    [TestCase("volume remove files --yes", "DELETE volumes/files", "", 409, "conflict", 1)]
    [TestCase("drill failover --volume none", "POST volumes/none/drill", "{}", 404, "notFound", 1)]

    [TestCase("snapshot remove none", "DELETE volumes/files/snapshots/none", "", 409, "notFound", 1)]
    [TestCase("snapshot list --volume none", "GET volumes/none/snapshots", "", 409, "notFound", 1)]
    [TestCase("snapshot add _x", "PUT volumes/files/snapshots/_x", "", 409, "invalid", 1)]
    [TestCase("snapshot add kept", "PUT volumes/files/snapshots/kept", "", 409, "alreadyExists", 1)]
    [TestCase("snapshot schedule --daily 60000", "PATCH volumes/files/schedule", "{'daily':60000}", 409, "invalid", 1)]
    [TestCase("history off --volume none", "DELETE volumes/none/history", "", 409, "notFound", 1)]
    [TestCase("history off", "DELETE volumes/files/history", "", 409, "conflict", 1)]
    [TestCase("deleted /none", "GET volumes/files/deleted?path=/none", "", 409, "notFound", 1)]
    [TestCase("deleted --volume none", "GET volumes/none/deleted", "", 404, "notFound", 1)]
    [TestCase("restore /none --at kept", "POST volumes/files/restore", "{'path':'/none','at':'kept'}", 409, "notFound", 1)]
    [TestCase("restore / --at none", "POST volumes/files/restore", "{'path':'/','at':'none'}", 409, "notFound", 1)]
    [TestCase("restore /../x --at kept", "POST volumes/files/restore", "{'path':'/../x','at':'kept'}", 409, "invalid", 1)]
    [TestCase("restore /a/b --at kept --to /a", "POST volumes/files/restore", "{'path':'/a/b','at':'kept','to':'/a'}", 409, "alreadyExists", 1)]

    [TestCase("user remove none", "DELETE users/none", "", 409, "notFound", 1)]
    [TestCase("user disable none", "PATCH users/none", "{'disabled':true}", 409, "notFound", 1)]
    [TestCase("user add a*b --password-stdin", "POST users", "{'name':'a*b','password':'p'}", 409, "invalid", 1)]
    [TestCase("user add Ann --password-stdin", "POST users", "{'name':'Ann','password':'p'}", 409, "alreadyExists", 1)]
    [TestCase("user add bob --uid 1500 --password-stdin", "POST users", "{'name':'bob','password':'p','uid':1500}", 409, "conflict", 1)]
    [TestCase("user remove ann", "DELETE users/ann", "", 409, "conflict", 1)]
    [TestCase("group remove none", "DELETE groups/none", "", 404, "notFound", 1)]
    [TestCase("group add a*b", "POST groups", "{'name':'a*b'}", 400, "invalid", 1)]
    [TestCase("group add crew --gid 65534", "POST groups", "{'name':'crew','gid':65534}", 409, "invalid", 1)]
    [TestCase("group add Staff", "POST groups", "{'name':'Staff'}", 409, "alreadyExists", 1)]
    [TestCase("group add crew --gid 500", "POST groups", "{'name':'crew','gid':500}", 409, "conflict", 1)]
    [TestCase("group remove staff", "DELETE groups/staff", "", 409, "conflict", 1)]
    [TestCase("gateway remove none", "DELETE gateways/none", "", 404, "notFound", 1)]
    [TestCase("token remove none", "DELETE tokens/none", "", 404, "notFound", 1)]
    [TestCase("token add a*b --role viewer", "POST tokens", "{'name':'a*b','role':'viewer'}", 400, "invalid", 1)]
    [TestCase("token add backup --role viewer", "POST tokens", "{'name':'backup','role':'viewer'}", 409, "alreadyExists", 1)]

    [TestCase("share remove none", "DELETE shares/none", "", 404, "notFound", 1)]
    [TestCase("share add x --volume none", "POST shares", "{'name':'x','volume':'none'}", 404, "notFound", 1)]
    [TestCase("share add a*b", "POST shares", "{'name':'a*b'}", 409, "invalid", 1)]
    [TestCase("share add files", "POST shares", "{'name':'files'}", 409, "alreadyExists", 1)]
    [TestCase("share remove files", "DELETE shares/files", "", 409, "conflict", 1)]
    [TestCase("export remove /none", "DELETE exports?path=/none", "", 404, "notFound", 1)]
    [TestCase("export add /x --directory ../y", "POST exports", "{'path':'/x','directory':'../y'}", 409, "invalid", 1)]
    [TestCase("export add /files", "POST exports", "{'path':'/files'}", 409, "alreadyExists", 1)]
    [TestCase("export remove /files", "DELETE exports?path=/files", "", 409, "conflict", 1)]

    [TestCase("quota remove user none", "DELETE volumes/files/quotas/user?name=none", "", 404, "notFound", 1)]
    [TestCase("quota remove group none", "DELETE volumes/files/quotas/group?name=none", "", 404, "notFound", 1)]
    [TestCase("quota remove directory /none", "DELETE volumes/files/quotas/directory?name=/none", "", 404, "notFound", 1)]
    [TestCase("quota list --volume none", "GET volumes/none/quotas", "", 404, "notFound", 1)]
    [TestCase("quota set user ann --soft 2G --hard 1G", "PATCH volumes/files/quotas/user?name=ann", "{'softBytes':2,'hardBytes':1}", 400, "invalid", 1)]
    [TestCase("quota remove directory /..", "DELETE volumes/files/quotas/directory?name=/..", "", 400, "invalid", 1)]

    [TestCase("node remove none", "POST volumes/files/members", "{'leaves':'none'}", 409, "notFound", 1)]
    [TestCase("node add none", "POST volumes/files/members", "{'joins':'none'}", 409, "notFound", 1)]
    [TestCase("node cancel --volume none", "POST volumes/none/members", "{'cancels':true}", 409, "notFound", 1)]
    [TestCase("node add a*b", "POST volumes/files/members", "{'joins':'a*b'}", 400, "invalid", 2)]
    [TestCase("", "POST volumes/files/members", "{'joins':'n2','address':'nowhere'}", 409, "invalid", 1)]
    [TestCase("node add node1", "POST volumes/files/members", "{'joins':'node1'}", 409, "alreadyExists", 1)]
    [TestCase("node remove node1", "POST volumes/files/members", "{'leaves':'node1'}", 409, "conflict", 1)]
    [TestCase("node cancel", "POST volumes/files/members", "{'cancels':true}", 409, "conflict", 1)]

    [TestCase("verify /files/none", "POST volumes/files/verify?path=/none", "", 404, "notFound", 2)]
    [TestCase("heal /files/none", "POST volumes/files/heal?path=/none", "", 404, "notFound", 2)]
    [TestCase("file remove /none", "DELETE volumes/files/files?path=/none", "", 404, "notFound", 1)]
    [TestCase("file mkdir /a/..", "POST volumes/files/directories?path=/a/..", "", 400, "invalid", 1)]
    [TestCase("file mkdir /a", "POST volumes/files/directories?path=/a", "", 409, "alreadyExists", 1)]
    [TestCase("file remove /a", "DELETE volumes/files/files?path=/a", "", 409, "conflict", 1)]
    [TestCase("setting remove none", "DELETE settings/none", "", 404, "notFound", 1)]

    [TestCase("", "GET nothing", "", 404, "unsupported", 1)]
    [TestCase("", "PUT users", "", 405, "unsupported", 1)]
    [TestCase("", "DELETE users/", "", 404, "invalid", 1)]
    public async Task The_API_and_the_command_report_the_same_code(
        string command, string operation, string body, int status, string code, int exitCode)
    {
        using var response = await SendAsync(operation, new StringContent(body.Replace('\'', '"'), Encoding.UTF8, "application/json"));
        var problem = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.That($"{(int)response.StatusCode} {problem["code"]}", Is.EqualTo($"{status} {code}"), $"{problem}");
        if (command.Length == 0) return;

        await RunAsync($"{command} --json", Password, exitCode);
        Assert.That($"{JsonNode.Parse(Errors.TrimEnd().Split('\n')[^1])!["code"]}", Is.EqualTo(code), Errors);
    }

    [Test]
    public void Every_code_is_documented()
    {
        var page = File.ReadAllText(InRepository("docs/reference/api.md"));
        Assert.That(Enum.GetValues<ErrorCode>().Select(code => ApiJson.NameOf(code)).Where(name => !page.Contains($"\n| `{name}` |")), Is.Empty);
    }
}
