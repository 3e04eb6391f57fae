using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.SmbClient;
using Gateway.Tests.Cli;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Administration.Api.Access;

/// <summary>Users without a role, their passwords, and second factors.</summary>
public sealed class AccountTests : CommandFixture
{
    private static readonly string[] OfEnrolment = ["GET session", "DELETE session", "POST account/keys", "PUT account/second-factor"];

    [TearDown]
    public Task RequireNoFactor() => RequireAsync("off");

    [Test]
    public async Task A_user_without_a_role_reaches_only_these_routes()
    {
        var token = await AddPersonAsync("plain", "none");
        foreach (var route in new[] { "GET health", "GET health/probe" })
            Assert.That($"{await (await SendAsync(route, null, token)).Content.ReadAsStringAsync()}", Does.Not.Match("\"(summary|reason)\":\"[^\"]"));

        // These take no token. They are on loopback only, and a token opens none that needs the secret.
        foreach (var route in new[] { "GET ../status", "POST ../verify", "POST ../heal", "POST ../users", "POST ../nodes", "POST ../volumes" })
            Assert.That(await StatusAsync(route, null, token), Is.EqualTo(await StatusAsync(route, null, "")), route);

        string[] personal =
        [
            "PUT account/password", "POST account/second-factor/removal", "GET account/folders", "GET volumes/{volume}/files", "GET volumes/{volume}/content",
            "GET volumes/{volume}/jobs", "POST volumes/{volume}/tickets", "GET volumes/{volume}/deleted", "POST volumes/{volume}/restore", "POST volumes/{volume}/restore/preview",
            "GET volumes/{volume}/entries", "GET volumes/{volume}/usage", "POST volumes/{volume}/selections", "GET volumes/{volume}/archive",
        ];
        Assert.That(await ListAnsweringAsync(token), Is.EquivalentTo(personal.Concat(OfEnrolment)));
    }

    [Test]
    public async Task A_script_has_no_account_and_needs_its_role()
    {
        var token = (string)(await AskAsync("POST tokens", new { name = "nas", role = "viewer" }))["token"]!;
        Assert.That(await StatusAsync("PUT account/password", new { password = Password, newPassword = Password }, token), Is.EqualTo(409));
        Assert.That(await StatusAsync("POST volumes/files/restore", new { path = "/", at = "0s" }, token), Is.EqualTo(403));
    }

    [Test]
    public async Task A_new_password_needs_the_old_one_and_ends_the_other_sessions()
    {
        var (token, other) = (await AddPersonAsync("mover", "none"), await LogOnAsync("mover"));
        Assert.That(await StatusAsync("PUT account/password", new { password = "wrong", newPassword = "long enough" }, token), Is.EqualTo(403));
        Assert.That(await StatusAsync("PUT account/password", new { password = Password, newPassword = "short" }, token), Is.EqualTo(400));

        var next = (string)(await AskAsync("PUT account/password", new { password = Password, newPassword = "long enough" }, token))["token"]!;

        Assert.That((await StatusAsync("GET session", null, next), await StatusAsync("GET session", null, token), await StatusAsync("GET session", null, other)), Is.EqualTo((200, 401, 401)));
        Assert.That(await StatusAsync("POST session", new { name = "mover", password = "long enough" }, ""), Is.EqualTo(200));
        Assert.Throws<SmbStatusException>(() => OpenSmb("mover").Dispose());
    }

    [Test]
    public async Task A_requirement_leaves_running_sessions_nothing_but_to_enrol()
    {
        var (chief, clerk) = (await AddPersonAsync("chief", "administrator"), await AddPersonAsync("clerk", "operator"));
        await RequireAsync("administrators");

        Assert.That(await ListAnsweringAsync(chief), Is.EquivalentTo(OfEnrolment));
        Assert.That(await StatusAsync("GET users", null, clerk), Is.EqualTo(200));
        await AskAsync("PATCH users/clerk", new { role = "administrator" });
        Assert.That(await NeedsAsync("GET users", null, clerk), Is.EqualTo((403, "enrolment")));

        var (_, enrolled) = await EnrolAsync(await LogOnAsync("clerk"));
        Assert.That((await StatusAsync("GET settings", null, enrolled), await StatusAsync("GET session", null, clerk)), Is.EqualTo((200, 401)));
        Assert.That(File.ReadAllText(Path.Combine(ClusterControl.DirectoryIn(Options.Process.DataDirectory), "control.json")), Does.Match($@"format\W+{FormatNeed.Newest}"));
    }

    [Test]
    public async Task A_code_is_needed_works_once_and_an_administrator_can_remove_the_factor()
    {
        var (key, token) = await EnrolAsync(await AddPersonAsync("careful", "none"));
        var logon = new { name = "careful", password = Password, otp = AuthenticatorApp.CodeOf(key, 1) };

        Assert.That(await NeedsAsync("POST session", logon with { otp = "" }, ""), Is.EqualTo((401, "otp")));
        Assert.That(await NeedsAsync("POST session", logon with { password = "wrong" }, ""), Is.EqualTo((401, "")));
        Assert.That((await StatusAsync("POST session", logon, ""), await StatusAsync("POST session", logon, "")), Is.EqualTo((200, 401)));
        Assert.That(await StatusAsync("PUT account/second-factor", new { password = Password, key, logon.otp }, token), Is.EqualTo(409));
        Assert.That(await StatusAsync("POST account/second-factor/removal", new { password = Password, logon.otp }, token), Is.EqualTo(403));
        Assert.That($"{await AskAsync("GET audit")}{await AskAsync("GET users")}", Does.Contain("wrong code").And.Contain("hasSecondFactor").And.Not.Contain(key));
        OpenSmb("careful").Dispose();

        await RunAsync("user unenrol careful");
        Assert.That(await StatusAsync("GET session", null, token), Is.EqualTo(401));
        await LogOnAsync("careful");
    }

    [Test]
    public async Task The_link_of_the_machine_needs_no_code()
    {
        await RunAsync("setting set second-factor everybody");
        var code = (await RunAsync("console")).Split("#code=")[1];
        var token = (string)(await AskAsync("POST session", new { code }, ""))["token"]!;
        Assert.That($"{(await AskAsync("GET settings", null, token))["secondFactor"]}", Is.EqualTo("everybody"));
    }

    [Test]
    public async Task Commands_log_in_with_a_code_and_keep_their_session_over_a_new_password()
    {
        var (key, _) = await EnrolAsync(await AddPersonAsync("remote", "none"));
        var file = Path.Combine(Options.Process.DataDirectory, "login.json");
        string? Environment(string name) => name == "NASGATE_LOGIN" ? file : null;
        var login = $"login https://127.0.0.1:{Options.HttpPort} --user remote --password-stdin --fingerprint {ClusterKey.FingerprintOf(Secret)}";

        await RunAsync(login, Environment, $"{Password}\n", code: 2);
        await RunAsync(login, Environment, $"{Password}\n{AuthenticatorApp.CodeOf(key, 1)}\n");
        await RunAsync("account passwd --password-stdin", Environment, $"{Password}\nlong enough\n");

        Assert.That(await RunAsync("account folders", Environment), Does.Match("files +files +/"));
        await RunAsync("user list", Environment, code: 1);
    }

    private Task<JsonNode> RequireAsync(string requiredFor) => AskAsync("PUT settings/second-factor", new { requiredFor });

    private async Task<(string Key, string Token)> EnrolAsync(string token)
    {
        var key = (string)(await AskAsync("POST account/keys", null, token))["key"]!;
        var wanted = new { password = Password, key, otp = AuthenticatorApp.CodeOf(key) };
        Assert.That(await StatusAsync("PUT account/second-factor", wanted with { password = "wrong" }, token), Is.EqualTo(403));
        Assert.That(await StatusAsync("PUT account/second-factor", wanted with { otp = "" }, token), Is.EqualTo(400));
        return (key, (string)(await AskAsync("PUT account/second-factor", wanted with { otp = AuthenticatorApp.CodeOf(key) }, token))["token"]!);
    }

    private async Task<(int Status, string Needs)> NeedsAsync(string operation, object? body, string token)
    {
        JsonNode problem = null!;
        await UntilAsync(async () => (int)(problem = (await (await SendAsync(operation, body, token)).Content.ReadFromJsonAsync<JsonNode>())!)["status"]! != 429);
        return ((int)problem["status"]!, $"{problem["needs"]}");
    }

    /// <summary>Of all routes that need a token, those that do not refuse this one. It is logged out in the end.</summary>
    private async Task<List<string>> ListAnsweringAsync(string token)
    {
        var answering = new List<string>();
        foreach (var route in Routes.All.Where(route => route.Role > Role.None).OrderBy(route => route.Form == "DELETE session"))
        {
            var status = await StatusAsync($"{route.Method} {Regex.Replace(route.Path, "{.*?}", "files")}", null, token);
            if (status != 403) answering.Add($"{route.Method} {route.Path}");
        }

        return answering;
    }
}
