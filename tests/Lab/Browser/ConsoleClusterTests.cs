using Gateway.SmbClient;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>The console and remote commands at two gateways.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleClusterTests
{
    private LabDirectory _directory = null!;
    private LabGateways _cluster = null!;
    private LabBrowser _browser = null!;
    private SmbUser _admin = null!;
    private HostProcess? _spare;

    [OneTimeSetUp]
    public async Task Start()
    {
        (_directory, _cluster) = (new LabDirectory(), new LabGateways(withSmb: true));
        await _cluster.StartAsync();
        await OwnerAsync();
        for (var gateway = 0; gateway < LabGateways.Count; gateway++) await _cluster[gateway].LineAsync("nasgate: ready", Nasgate.StartMax);
        _admin = await _cluster.Nasgate.AddUserAsync("admin", "--role", "administrator");
        _browser = await LabBrowser.StartAsync(_cluster.Network, _directory);
    }

    [OneTimeTearDown]
    public async Task Stop()
    {
        await _browser.DisposeAsync();
        _spare?.Dispose();
        _cluster.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Commands_from_elsewhere_reach_the_owner_through_the_standby()
    {
        var owner = await OwnerAsync();
        using var smb = new SmbTarget(_cluster.Network, _admin, LabGateways.SmbPortOf(owner)).Open();
        smb.CreateFile("held");
        var said = await _cluster.Nasgate.ShellAsync(
            $$"""
            key=$(nasgate console 2>&1 | grep -oE '[0-9a-f]{64}')
            unset NASGATE_SECRET_FILE
            login() { echo {{_admin.Password}} | nasgate login {{LabGateways.ConsoleOf(1 - owner)}} --user admin --password-stdin "$@"; }
            if login || login --fingerprint "00$key"; then exit 1; fi
            login --fingerprint "$key"
            [ "$(stat -c %a "$NASGATE_LOGIN")" = 600 ]
            head -c 40M /dev/urandom >content
            nasgate file put /content <content
            nasgate file get /content | cmp - content
            if nasgate file put /content <content; then exit 1; fi
            head -c 100K content >small
            nasgate file put /small --from small
            nasgate file get /small | cmp - small
            [ "$(nasgate file get / --zip | wc -c)" -gt $((40 << 20)) ]
            nasgate status
            nasgate verify /files/content
            nasgate heal
            nasgate top
            nasgate opens close "$(nasgate opens | awk '/held/ { print $1 }')"
            nasgate audit --path /held
            cp "$NASGATE_LOGIN" copy
            nasgate logout
            if NASGATE_LOGIN=copy nasgate clients; then exit 1; fi
            """);

        foreach (var part in new[] { "/content already exists", "volume files: serving", "equal on all nodes", "SMB 3.1.1", "SMB +create +ok +files +/held", "not logged in" })
            Assert.That(said, Does.Match(part));
    }

    [Test, DependsOnTest(nameof(Commands_from_elsewhere_reach_the_owner_through_the_standby), AllowFailure = true)]
    public async Task A_dead_node_is_named_and_replaced_and_others_are_added_and_drained()
    {
        await using var page = await OpenAsync(1 - await OwnerAsync());
        var dead = LabCluster.IdOf(2);
        await _cluster.KillNodeAsync(2);
        await Expect(page.Main).ToContainTextAsync($"cannot tolerate another node failure. Bring the node back online, or replace it: nasgate node replace {dead}");
        await page.InspectAsync("Warning");

        await page.GoAsync("Nodes");
        await page.DoAsync(page.Main, "Add node", "New node name=absent", "Address=127.0.0.1:7009");
        await page.DoAsync(page.Card("Changing members to"), "Abort");
        await Expect(page.Card("Changing members to")).ToHaveCountAsync(0);

        _spare = await _cluster.Nasgate.NodeAsync("spare", _directory["spare"], 7008, LabEtcd.Options);
        await page.DoAsync(page.Row("Nodes of", dead), "Replace", "New node name=spare", "Rate limit (MiB/s)=1");
        await Expect(page.Row("Nodes of", dead)).ToHaveCountAsync(0);
        await Expect(page.Card("Changing members to")).ToHaveCountAsync(0);
        await Expect(page.Row("Nodes of", "spare")).ToContainTextAsync("to check or copy");

        // The two old nodes were enough to end that change. This one has to wait for the content of the new node.
        var drained = LabCluster.IdOf(0);
        await page.DoAsync(page.Row("Nodes of", drained), "Drain");
        await Expect(page.Card("Changing members to")).ToContainTextAsync(" left");
        await page.InspectAsync("Draining");
        await _cluster.Nasgate.ShellAsync("nasgate heal --now");
        await Expect(page.Row("Nodes of", drained)).ToHaveCountAsync(0);
        await Expect(page.Card("Changing members to")).ToHaveCountAsync(0);
        await Expect(page.Row("Nodes of", "spare")).ToContainTextAsync("caught up");
    }

    [Test, DependsOnTest(nameof(A_dead_node_is_named_and_replaced_and_others_are_added_and_drained), AllowFailure = true)]
    public async Task A_volume_is_moved_and_drilled()
    {
        var owner = await OwnerAsync();
        await using var page = await OpenAsync(owner);
        await page.GoAsync("Nodes");
        await page.DoAsync(page.Row("Gateways", $"gw{1 - owner}"), "Move here");
        await Expect(page.Row("Gateways", $"gw{1 - owner}")).ToContainTextAsync("files");
        Assert.That(await page.TryAsync(page.Main, "Failover drill"), Does.Contain("No data was lost"));
    }

    [Test, DependsOnTest(nameof(A_volume_is_moved_and_drilled), AllowFailure = true)]
    public async Task An_open_page_goes_on_when_its_gateway_is_killed()
    {
        var owner = await OwnerAsync();
        await using var page = await OpenAsync(owner);
        var (content, offsets) = (System.Security.Cryptography.RandomNumberGenerator.GetBytes(5 << 20), new List<string>());
        await File.WriteAllBytesAsync(_directory["film"], content);
        page.Page.Request += (_, request) => offsets.AddRange(request.Method == "PUT" ? request.Url.Split("offset=")[1..] : []);

        // The first gateway gets only the first piece of an upload.
        await page.Page.RouteAsync(
            address => address.StartsWith(LabGateways.ConsoleOf(owner)) && address.Contains("offset=") && !address.EndsWith("offset=0"), route => route.AbortAsync());
        await page.GoAsync("Files");
        await page.UploadAsync(_directory["film"]);
        await Expect(page.Card("Uploads")).ToContainTextAsync("Waiting for the gateway");
        await page.GoAsync("Overview");
        await _cluster[owner].KillAsync();

        await Expect(page.Main).ToContainTextAsync($"Now connected to gateway gw{1 - owner}");
        await Expect(page.Main).ToContainTextAsync($"Gateway gw{owner} is offline");
        await page.InspectAsync("Failover");
        await page.GoAsync("Files");
        await Expect(page.Row("Current files", "film")).ToContainTextAsync("5 MiB");
        var film = await page.Page.RunAndWaitForDownloadAsync(() => ConsolePage.PressAsync(page.Row("Current files", "film"), "Download"));
        Assert.That((await File.ReadAllBytesAsync(await film.PathAsync())).SequenceEqual(content));
        Assert.That(offsets, Has.One.EqualTo("0"));
        await page.DoAsync(page.Main, "New folder", "Name=afterwards");
        using var smb = new SmbTarget(_cluster.Network, _admin, LabGateways.SmbPortOf(1 - owner)).Open();
        smb.WriteAll(@"afterwards\note", "written"u8);
        await page.FollowAsync("afterwards");
        var download = await page.Page.RunAndWaitForDownloadAsync(() => ConsolePage.PressAsync(page.Row("Current files", "note"), "Download"));
        Assert.That(await File.ReadAllTextAsync(await download.PathAsync()), Is.EqualTo("written"));
    }

    private Task<int> OwnerAsync() => _cluster.OwnerAsync("files", Nasgate.StartMax);

    private async Task<ConsolePage> OpenAsync(int gateway)
    {
        var page = await _browser.OpenAsync(LabGateways.ConsoleOf(gateway));
        await page.LogInAsync(_admin);
        return page;
    }
}
