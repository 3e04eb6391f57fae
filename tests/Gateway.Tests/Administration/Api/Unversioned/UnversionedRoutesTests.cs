using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Gateway.Cluster.Reports;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Administration.Api.Unversioned;

/// <summary>The released JSON of the sealed routes, as text, so that a change of a type cannot alter it unnoticed.</summary>
public sealed class UnversionedRoutesTests : ApiFixture
{
    private const string Done = """{"problem":null}""";
    private const string Refused = """{"problem":"…"}""";

    [Test]
    public async Task Every_action_on_volumes_has_its_released_answer()
    {
        (string Action, string Fields, string Answer)[] steps =
        [
            ("Create", """ "volume":"more","gateway":"","owner":1500 """, Done),
            ("Create", """ "volume":"more","gateway":"" """, Refused),
            ("Move", """ "volume":"files","gateway":"none" """, Refused),
            ("Abandon", """ "volume":"none","gateway":"" """, Refused),
            ("Delete", """ "volume":"more","gateway":"","force":true """, Done),
            ("Delete", """ "volume":"more","gateway":"","force":true """, Refused),
            ("KeepHistory", """ "volume":"files","historySeconds":3600 """, Done),
            ("TakeSnapshot", """ "volume":"files","snapshot":"one" """, Done),
            ("ListSnapshots", """ "volume":"files" """, """{"problem":null,"snapshots":[{"name":"one","made":"…","bytes":0}]}"""),
            ("ListDeleted", """ "volume":"files","path":"/" """, """{"problem":null,"deleted":[]}"""),
            (
                "Restore", """ "volume":"files","restore":{"path":"/","at":null,"snapshot":"one","to":"/copy"} """,
                """{"problem":null,"restored":{"files":0,"at":…,"undo":…}}"""),
            ("Restore", """ "volume":"files" """, Refused),
            ("KeepHistory", """ "volume":"files" """, Refused),
            ("DeleteSnapshot", """ "volume":"files","snapshot":"one" """, Done),
            (
                "ScheduleSnapshots", """ "volume":"files","schedule":{"hourly":1,"daily":2,"weekly":3,"monthly":4} """,
                """{"problem":null,"schedule":{"hourly":1,"daily":2,"weekly":3,"monthly":4}}"""),
            ("ScheduleSnapshots", """ "volume":"files" """, """{"problem":null,"schedule":{"hourly":1,"daily":2,"weekly":3,"monthly":4}}"""),
        ];
        foreach (var (action, fields, answer) in steps)
            Assert.That(await CallAsync("volumes", "volumes", $"\"action\":\"{action}\",{fields}"), Does.Match(PatternOf(answer)), action);
    }

    [Test]
    public async Task Users_have_their_released_answer()
    {
        const string Add = """ "action":"Add","name":"ann","password":"p","uid":1500,"gid":100,"groups":[9] """;
        Assert.That(
            Regex.Replace(await CallAsync("users", "", Add), @"\s", ""),
            Is.EqualTo("""{"problem":null,"users":[{"name":"ann","uid":1500,"gid":100,"groups":[9],"disabled":false,"role":"None"}]}"""));
        Assert.That(Regex.Replace(await CallAsync("users", "", Add), @"\s", ""), Does.Match(PatternOf("""{"problem":"…","users":[]}""")));
    }

    [Test]
    public async Task Nodes_have_their_released_answer() => Assert.That(
        await CallAsync(
            "nodes", "members", """ "volume":"files","joins":"","address":null,"witness":false,"leaves":"n9","cancels":false,"bytesPerSecond":null """),
        Is.EqualTo("""{"problem":"n9 is not a member"}"""));

    [TestCase("volumes", "volumes", """ "action":"ListSnapshots","volume":"files" """)]
    [TestCase("nodes", "members", """ "volume":"files","joins":"","leaves":"","cancels":true """)]
    public async Task Only_a_request_that_is_sealed_for_the_route_is_answered_and_only_once(string route, string context, string fields)
    {
        var (text, own) = (Timed(fields), Encoding.UTF8.GetBytes(context));
        byte[][] wrong = [text, new AdminSeal(Secret).Seal(text, default), new AdminSeal(ControlDirectory.Secret(2)).Seal(text, own)];
        foreach (var message in wrong) Assert.That((await PostAsync(route, message)).StatusCode, Is.EqualTo(HttpStatusCode.Forbidden));

        var right = new AdminSeal(Secret).Seal(text, own);
        Assert.That((await PostAsync(route, right)).StatusCode, Is.EqualTo(HttpStatusCode.OK));
        Assert.That((await PostAsync(route, right)).StatusCode, Is.EqualTo(HttpStatusCode.Forbidden), "replayed");
    }

    private static string PatternOf(string json) => $"^{Regex.Escape(json).Replace("…", "[^\",]+(, [^\",]+)*")}$";

    private static byte[] Timed(string fields) =>
        Encoding.UTF8.GetBytes($"{{{fields},\"issuedAt\":{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()}}}");

    private Task<HttpResponseMessage> PostAsync(string route, byte[] message) => Http.PostAsync($"/api/{route}", new ByteArrayContent(message));

    private async Task<string> CallAsync(string route, string context, string fields)
    {
        var seal = new AdminSeal(Secret);
        var message = seal.Seal(Timed(fields), Encoding.UTF8.GetBytes(context));
        using var response = await PostAsync(route, message);
        Assert.That(seal.TryOpen(await response.Content.ReadAsByteArrayAsync(), message, out var text), $"{response.StatusCode}: {fields}");
        return Encoding.UTF8.GetString(text);
    }
}
