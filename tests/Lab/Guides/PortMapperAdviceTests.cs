namespace Gateway.Lab.Guides;

/// <summary>What the commands say about the port mapper of a gateway that is not root.</summary>
[TestFixture, Category("Lab")]
public sealed class PortMapperAdviceTests
{
    // Registers a lock manager as root, as the kernel does at a mount.
    private const string TakeLocks = """
        rpcinfo -d 100021 4
        python3 -c 'import ctypes; assert ctypes.CDLL("libtirpc.so.3").pmap_set(100021, 4, 6, 4045)'
        """;

    private GuideSite _site = null!;
    private GuideComputer _server = null!;

    [SetUp]
    public async Task CreateAsync() => _server = await (_site = new GuideSite()).AddServerAsync(1);

    [TearDown]
    public void Remove() => _site.Dispose();

    [Test]
    public async Task AFreePortThatTheGatewayCannotBindIsNoPortMapper()
    {
        await StartAsync("");
        Assert.That(await _server.RunAsync("nasgate check || true"), Does.Match("warning +rpcbind"));
        Assert.That(await _server.RunAsync("nasgate status"), Does.Contain("nolock"));

        await _server.RunAsync("rpcbind");
        await _server.RepeatAsync("{ nasgate check || true; } | grep -E 'ok +rpcbind'");
        Assert.That(await _server.RunAsync("nasgate status"), Does.Contain("-o vers=3 10.0.0.1:/files"));
        Assert.That(await _server.RunAsync("nasgate volume add more"), Does.Contain("-o vers=3 10.0.0.1:/more"));
    }

    [Test]
    public async Task ALockManagerThatRpcbindKeepsIsReportedUntilItHasGone()
    {
        await _server.RunAsync("rpcbind");
        await StartAsync(",+net_bind_service");
        await _server.RepeatAsync(TakeLocks);
        await _server.RepeatAsync("nasgate status | grep 'another lock manager'");
        Assert.That(await _server.RunAsync("nasgate check || true"), Does.Match("warning +rpcbind.*another lock manager.*nolock"));

        await _server.RunAsync("rpcinfo -d 100021 4");
        await _server.RepeatAsync("rpcinfo -p | grep -E '100021 +4 +tcp +2049'");
        await _server.RepeatAsync("{ nasgate check || true; } | grep -E 'ok +rpcbind'");
    }

    // With dac_override, the user reaches the program wherever the repository is.
    private Task StartAsync(string capabilities) => _server.StartAsync(
        $"setpriv --reuid nasgate --clear-groups --inh-caps +dac_override{capabilities} --ambient-caps +dac_override{capabilities} "
        + "nasgate up --data /var/lib/nasgate --nodes 1 --listen 0.0.0.0",
        "nasgate: ready");
}
