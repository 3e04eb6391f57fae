namespace Gateway.Lab.Guides;

/// <summary>Clients that name no port mount and share their locks, whenever the server's rpcbind comes and goes.</summary>
[TestFixture, Category("Lab")]
public sealed class PortMapperTests
{
    private const string StartRpcbind = "rpcbind -f > /run/rpcbind.log 2>&1 & echo $! > /run/rpcbind.id; until rpcinfo; do sleep 0.1; done\n";
    private const string StopRpcbind = "kill $(cat /run/rpcbind.id); while kill -0 $(cat /run/rpcbind.id) && rpcinfo; do sleep 0.1; done\n";

    private GuideSite _site = null!;
    private GuideComputer _client = null!;

    [SetUp]
    public async Task CreateAsync()
    {
        _site = new GuideSite();
        _client = await _site.AddClientAsync(9);
    }

    [TearDown]
    public void Remove() => _site.Dispose();

    [Test]
    public async Task TheGatewayAnswersOnAFreePortAndKeepsItBesideALaterRpcbind()
    {
        var server = await StartAsync("");
        await AssertFoundAsync(server, "dotnet");

        await server.RunAsync("rpcbind");
        await AssertFoundAsync(server, "dotnet");

        // That rpcbind has only its local socket.
        await server.RunAsync("systemctl restart nasgate");
        await AssertFoundAsync(server, "dotnet");
    }

    [Test]
    public async Task TheGatewayRegistersWithRpcbindAndTakesThePortWhenThatHasGone()
    {
        var server = await StartAsync(StartRpcbind);
        await AssertFoundAsync(server, "rpcbind");

        await server.RunAsync(StopRpcbind);
        await AssertFoundAsync(server, "dotnet");
    }

    [Test]
    public async Task AGatewayThatMayNotTakeThePortRegistersWithEachNewRpcbind()
    {
        var server = await StartAsync("export NASGATE_PORTMAP=false\n");
        await _client.FailAsync("showmount -e 10.0.0.1");

        await server.RunAsync(StartRpcbind);
        await AssertFoundAsync(server, "rpcbind");

        await server.RunAsync(StopRpcbind + "flock /run/rpcbind.lock true\n" + StartRpcbind);
        await AssertFoundAsync(server, "rpcbind");

        await server.RunAsync("systemctl stop nasgate");
        Assert.That(await _client.RunAsync("rpcinfo -p 10.0.0.1"), Does.Not.Contain("2049"));
    }

    [Test]
    public async Task TheServerMountsItselfAndKeepsTheLocksOfItsClients()
    {
        var machine = await _site.AddClientAsync(1);
        await machine.WriteAsync("/usr/local/sbin/nasgate", $"exec {LabRun.Program} \"$@\"\n");
        await machine.RunAsync("chmod +x /usr/local/sbin/nasgate; nasgate up --nodes 1 --listen 0.0.0.0 > $LAB_WORK/up.log 2>&1 &");

        // Each process that polls takes time from the guest's one processor.
        await machine.RunAsync("until grep '^nasgate: ready' $LAB_WORK/up.log; do sleep 2; done");
        await machine.RunAsync(new GuidePage("use/nfs-clients.md")["mount-on-server"] + "flock /mnt/files/shared true; umount /mnt/files");

        // The kernel registers its own lock manager at the mount, and removes whichever is listed at the unmount.
        foreach (var change in new[] { "mount 127.0.0.1:/files /mnt/files", "umount /mnt/files; while pgrep -x lockd; do sleep 0.1; done" })
        {
            await machine.RunAsync(change);
            await machine.RepeatAsync("rpcinfo -p | grep -E '100021 +4 +tcp +2049'");
            await _client.RunAsync("mount 10.0.0.1:/files /mnt/nas");
            Assert.That(await machine.SeesLockAsync(_client, "/mnt/nas"), Is.True, change);
            await _client.RunAsync("umount /mnt/nas");
        }
    }

    private async Task<GuideComputer> StartAsync(string before)
    {
        var server = await _site.AddServerAsync(1);
        await server.WriteAsync("/etc/nasgate/nasgate.json", """{ "listen": "0.0.0.0" }""");
        await server.RunAsync(before + "systemctl enable --now nasgate");
        await server.AwaitLineAsync("nasgate", "nasgate: ready");
        await server.RunAsync("echo content | nasgate file put /shared");
        return server;
    }

    /// <param name="program">The one that must have port 111.</param>
    private async Task AssertFoundAsync(GuideComputer server, string program)
    {
        await _client.RepeatAsync("for program in nfs mountd nlockmgr status nfs_acl rquotad; do rpcinfo -p 10.0.0.1 | grep -w $program; done");
        Assert.That(await server.RunAsync("ss -4Htlnp 'sport = :111'"), Does.Contain(program));
        Assert.That(await _client.RunAsync("showmount --no-headers --exports 10.0.0.1"), Does.StartWith("/files "));
        Assert.That(await _client.RunAsync("nfs-cat nfs://10.0.0.1/files/shared"), Is.EqualTo("content\n"));
        await _client.RunAsync("mount 10.0.0.1:/files /mnt/nas");
        Assert.That(await server.SeesLockAsync(_client, "/mnt/nas"), Is.True);
        await _client.RunAsync("umount /mnt/nas");
    }
}
