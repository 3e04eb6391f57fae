using System.Text.RegularExpressions;

namespace Gateway.Tests.Cli;

[Category("Slow")]
public sealed class JobCommandsTests : OfficeFixture
{
    private const string Jobs = "GET volumes/files/jobs";
    private const string Tag = "Nasgate-Job-Tag";

    [Test]
    public async Task The_undo_that_a_job_names_works()
    {
        await RunAsync("share add Open --write sales");
        await AskAsync("PUT volumes/files/content?path=/Open/f", new StringContent("old"));
        await RunAsync("snapshot add open");
        await AskAsync("PUT volumes/files/content?path=/Open/f&replace=true", new StringContent("new"));

        foreach (var line in new[] { "restore /Open --at open", "restore /Open/f --at open --to /Open/g", "permission set /Open --read carl --recursive" })
        {
            await RunAsync(line);
            var shown = await RunAsync($"job show {await FindNewestAsync()} --wait");
            await RunAsync(Regex.Match(shown, "Undo: nasgate (.*?) --(data|http-port)").Groups[1].Value);
        }

        Assert.That(await (await SendAsync("GET volumes/files/content?path=/Open/f")).Content.ReadAsStringAsync(), Is.EqualTo("new"));
        Assert.That((Try("Open", "f", "carl"), await StatusAsync("GET volumes/files/content?path=/Open/g")), Is.EqualTo(("carl none", 404)));
        Assert.That(await RunAsync("job list"), Does.Match("restore +done +2 items +/Open"));
    }

    [Test]
    public async Task The_undo_of_an_earlier_job_leaves_closed_what_was_closed_since()
    {
        await RunAsync("share add Later --write sales");
        await PutAsync("/Later/pay");
        await RunAsync("permission set /Later --read carl --recursive");
        var id = await FindNewestAsync();
        await RunAsync("permission set /Later/pay --write ann --replace");

        await RunAsync(Regex.Match(await RunAsync($"job show {id}"), "Undo: nasgate (.*?) --(data|http-port)").Groups[1].Value);

        Assert.That(Try("Later", "pay"), Is.EqualTo("ann write, bob none, carl none, dora none"));
    }

    [Test]
    public async Task A_restore_of_all_permissions_first_names_what_it_opens()
    {
        await RunAsync("share add Back --write sales");
        await PutAsync("/Back/always", "/Back/since", "/Back/never");
        await RunAsync("permission set /Back/always --write ann --replace");
        await RunAsync("snapshot add back");
        await PutAsync("/Back/new/", "/Back/new/f");
        foreach (var name in new[] { "since", "new" }) await RunAsync($"permission set /Back/{name} --write ann --replace");

        await RunAsync("permission restore /Back --at back --recursive");

        Assert.That(Regex.Matches(Errors, @"/Back/\w+").Select(path => path.Value), Is.EqualTo(["/Back/since"]));
        Assert.That(Try("Back", "since"), Is.EqualTo(SalesOnly));
        Assert.That((Try("Back", "always", "bob"), Try("Back", @"new\f", "bob")), Is.EqualTo(("bob none", "bob none")));
    }

    [TestCase("Below", " --recursive", "/Below/pay")]
    [TestCase("Itself", "/pay", "bob will be able to read and write")]
    public async Task A_restore_of_permissions_warns_that_a_private_file_returns_to_its_former_owner(string share, string target, string warning)
    {
        await RunAsync($"share add {share} --write sales");
        await PutAsync($"/{share}/pay");
        await RunAsync($"permission set /{share}/pay --write ann --replace --owner bob");
        await RunAsync($"snapshot add {share}");
        await RunAsync($"permission set /{share}/pay --owner ann");

        await RunAsync($"permission restore /{share}{target} --at {share}");

        Assert.That(Errors, Does.Contain(warning));
        Assert.That(Try(share, "pay", "bob"), Is.EqualTo("bob write"));
    }

    [TestCase("Only", "/pay", "bob will be able to read and write")]
    [TestCase("OnlyBelow", " --recursive", "/OnlyBelow/pay")]
    public async Task A_restore_of_some_entries_warns_that_a_file_returns_from_root_to_its_former_owner(string share, string target, string warning)
    {
        await RunAsync($"share add {share} --write sales");
        foreach (var name in new[] { "pay", "stays" })
        {
            await PutAsync($"/{share}/{name}");
            await RunAsync($"permission set /{share}/{name} --write ann --replace --owner bob");
        }

        await RunAsync($"snapshot add {share}");
        await RunAsync($"permission set /{share}/pay --owner 0");
        await RunAsync($"permission set /{share}/stays --owner ann");

        await RunAsync($"permission restore /{share}{target} --at {share} --only carl");

        Assert.That(Try(share, "pay", "bob"), Is.EqualTo("bob write"));
        Assert.That(Errors, Does.Contain(warning).And.Not.Contain($"  /{share}/stays"));
    }

    [Test]
    public async Task A_restore_names_who_gains_a_folder_that_was_closed_and_then_deleted()
    {
        await RunAsync("share add Gone --write sales");
        await PutAsync("/Gone/hr/");
        await RunAsync("snapshot add gone");
        await RunAsync("permission set /Gone/hr --write ann --replace");
        await RunAsync("file remove /Gone/hr --recursive");

        Assert.That(await RunAsync("restore /Gone/hr --at gone --dry-run"), Does.Contain("More access for: sales."));
    }

    [Test]
    public async Task A_verification_keeps_its_result_and_cannot_be_cancelled_afterwards()
    {
        await RunAsync("verify");
        var id = await FindNewestAsync();

        Assert.That(await RunAsync($"job show {id}"), Does.EndWith("clean"));
        await RunAsync($"job cancel {id}", code: ExitCode.Failure);
        Assert.That(Errors, Does.Contain("has ended already"));
        foreach (var wrong in new[] { "999", "last" }) await RunAsync($"job cancel {wrong}", code: ExitCode.Failure);
    }

    [Test]
    public async Task An_operator_learns_no_closed_names_or_digests_and_stops_no_change()
    {
        await RunAsync("share add Closed --write ann");
        await AskAsync("PUT volumes/files/content?path=/Closed/layoffs", new StringContent("secret"));
        await RunAsync("verify /Closed/layoffs");
        await RunAsync("share set Closed --read bob");
        var token = await AddPersonAsync("olga", "operator");

        Assert.That($"{await AskAsync(Jobs, token: token)}", Does.Contain("/Closed/").And.Not.Contain("layoffs").And.Not.Contain("sha256"));
        Assert.That(await StatusAsync($"POST volumes/files/jobs/{await FindNewestAsync()}/cancel", token: token), Is.EqualTo(403));
    }

    [Test]
    public async Task A_user_sees_only_the_job_of_their_tag()
    {
        await RunAsync("share add Own --write ann");
        await RunAsync("snapshot add own");
        var (token, tag) = (await LogOnAsync("ann"), new string('a', 16));
        Http.DefaultRequestHeaders.Add(Tag, tag);
        await AskAsync("POST volumes/files/restore", new { path = "/Own", at = "own" }, token);
        var own = await AskAsync(Jobs, token: token);
        Http.DefaultRequestHeaders.Remove(Tag);

        Assert.That(own["items"]!.AsArray().Select(job => (string?)job!["path"]), Is.EqualTo(["/Own"]));
        Assert.That((await AskAsync(Jobs, token: token))["items"]!.AsArray(), Is.Empty);
        Assert.That(await StatusAsync($"{Jobs}/{await FindNewestAsync()}", token: token), Is.EqualTo(403));
        Assert.That($"{await AskAsync(Jobs)}", Does.Not.Contain(tag));
    }

    private async Task<long> FindNewestAsync() => (long)(await AskAsync(Jobs))["items"]![0]!["id"]!;
}
