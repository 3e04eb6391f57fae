using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Administration.Api.Files;

public sealed class PathMaskTests : ApiFixture
{
    private SmbSession _smb = null!;
    private string _owner = "";
    private string _stranger = "";

    [OneTimeSetUp]
    public async Task WorkInAClosedDirectory()
    {
        (_owner, _stranger) = (await AddPersonAsync("ann", "viewer"), await AddPersonAsync("eve", "operator"));
        using var nfs = Mount();
        nfs.MkDir(nfs.Root, "hr", mode: 0b111_011_011);
        _smb = OpenSmb("ann");
        _smb.CreateDirectory(@"hr\secret");
        var file = _smb.CreateFile(@"hr\secret\plan");
        _smb.Ask(Smb2Command.Lock, Bodies.Lock(file, (0UL, 100UL, 0x12u))).Require(NtStatus.Success);
        await AskAsync("PUT volumes/files/quotas/directory?name=/hr/secret", new { hardFiles = 1 });
        await UntilAsync(async () => $"{await AskAsync("GET alerts")}".Contains("OverQuota"));
    }

    [OneTimeTearDown]
    public void Disconnect() => _smb.Dispose();

    [Test]
    public async Task Names_in_a_directory_that_may_not_be_listed_are_hidden(
        [Values("opens", "locks", "alerts", "events", "overview", "gateways", "audit", "volumes/files/quotas")] string list)
    {
        Assert.That($"{await AskAsync($"GET {list}")}", Does.Contain("/hr/secret"));
        Assert.That($"{await AskAsync($"GET {list}", null, _stranger)}", Does.Contain(@"/hr/\u2026").And.Not.Contain("secret").And.Not.Contain("plan"));
    }

    [Test]
    public async Task People_see_the_names_of_their_own_files() =>
        Assert.That($"{await AskAsync("GET opens", null, _owner)}", Does.Contain("/hr/secret/plan"));

    [Test]
    public async Task A_search_does_not_confirm_a_guess([Values("opens?find=secret", "locks?find=secret", "audit?path=/hr/secret", "audit?find=secret")] string search)
    {
        Assert.That((await AskAsync($"GET {search}"))["items"]!.AsArray(), Is.Not.Empty);
        Assert.That((await AskAsync($"GET {search}", null, _stranger))["items"]!.AsArray(), Is.Empty);
    }

    [Test]
    public async Task Hidden_records_take_no_place_within_the_limit()
    {
        await AskAsync("POST volumes/files/directories?path=/bait-layoffs");
        await AskAsync("POST volumes/files/directories?path=/hr/layoffs");
        Assert.That($"{await AskAsync("GET audit?find=layoffs&limit=1", null, _stranger)}", Does.Contain("/bait-layoffs"));
    }

    [Test]
    public async Task A_closed_file_has_no_digest_for_strangers()
    {
        using var nfs = Mount();
        nfs.Create(nfs.Root, "pin", mode: 0b110_000_000);
        const string verify = "POST volumes/files/verify?path=/pin";
        Assert.That((await StatusAsync(verify), await StatusAsync(verify, null, _stranger)), Is.EqualTo((200, 403)));
    }
}
