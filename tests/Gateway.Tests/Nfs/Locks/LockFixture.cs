using System.Net;
using System.Net.Sockets;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Locks;
using Gateway.Replication.Store;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Nfs.Locks;

/// <summary>Lock manager and status monitor over a volume in memory, with client machines at 127.0.0.2 and the next addresses.</summary>
public abstract class LockFixture
{
    private readonly List<LockClientHost> _clients = [];
    private MemoryVolumeStore _store = null!;
    private RpcHost _host = null!;
    private int _portmapPort;

    private protected FileTree Tree { get; private set; } = null!;

    private protected LockServer Server { get; private set; } = null!;

    private protected ExportTable Exports { get; private set; } = null!;

    private protected RpcHost Host => _host;

    private protected MemoryVolumeStore Store => _store;

    /// <summary>Two client machines that exist from the start.</summary>
    private protected LockClientHost One => _clients[0];

    private protected LockClientHost Two => _clients[1];

    /// <summary>Handle of a file that anybody may read and write.</summary>
    private protected byte[] Handle { get; private set; } = [];

    private protected virtual ExportOptions Export { get; } = ExportOptions.Default("files");

    private protected int PortmapPort => _portmapPort;

    private protected virtual bool KnowsHostsByName => false;

    private protected virtual int? RelayPort => null;

    [SetUp]
    public async Task StartAsync()
    {
        using (var probe = new TcpListener(IPAddress.Loopback, 0))
        {
            probe.Start();
            _portmapPort = ((IPEndPoint)probe.LocalEndpoint).Port;
        }

        _store = new MemoryVolumeStore();
        await StartServerAsync();
        var created = await Tree.Inodes.CreateAsync(
            Tree.Root, "file"u8, CreateMode.Guarded, new AttributeChanges { Mode = 0x1B6 }, 0, Caller.Root);
        Assert.That(created.Status, Is.EqualTo(FileStatus.Ok));
        var found = await Tree.Directories.LookupAsync(Tree.Root, "file"u8, Caller.Root);
        Handle = new byte[HandleSeal.HandleBytes];
        Tree.Handles.Seal(found.Attributes.Inode, Handle);
        Client(2, "one.example");
        Client(3, "two.example");
    }

    [TearDown]
    public async Task StopAsync()
    {
        foreach (var client in _clients) await client.DisposeAsync();
        _clients.Clear();
        await StopServerAsync();
    }

    private protected LockClientHost Client(int last, string name) => Client(IPAddress.Parse($"127.0.0.{last}"), name);

    private protected LockClientHost Client(IPAddress address, string name)
    {
        var client = new LockClientHost(_host, address, _portmapPort, name);
        _clients.Add(client);
        return client;
    }

    private protected async Task RestartAsync(TimeProvider? nextClock = null)
    {
        foreach (var client in _clients) client.Disconnect();
        await StopServerAsync();
        await StartServerAsync(nextClock);
        foreach (var client in _clients) client.Server = _host;
    }

    private async Task StartServerAsync(TimeProvider? clock = null)
    {
        Tree = await FileTree.OpenAsync(
            _store, new FileTreeOptions { BackgroundPeriod = TimeSpan.Zero }, TimeProvider.System, NullLogger.Instance);
        Exports = new ExportTable([Export], new Dictionary<string, FileTree> { ["files"] = Tree });
        var timings = new GrantTimings
        {
            AttemptMax = TimeSpan.FromSeconds(2),
            RetryFirst = TimeSpan.FromMilliseconds(30),
            RetryMax = TimeSpan.FromMilliseconds(100),
            AttemptsMax = 8,
        };
        var callbacks = new GrantCallbacks(timings, clock ?? TimeProvider.System, NullLogger<GrantCallbacks>.Instance)
        {
            PortmapPort = _portmapPort,
            RelayPort = RelayPort,
        };
        Server = new LockServer(Exports, callbacks, TimeProvider.System, NullLoggerFactory.Instance);
        Assert.That(await LockServer.PrepareAsync(Tree), Is.EqualTo(FileStatus.Ok));
        Server.Open(Tree);
        await LockServer.TidyAsync(Tree);
        _host = await RpcHost.StartAsync([.. Server.Programs]);
        _host.Handler.KnowsHostsByName = KnowsHostsByName;
    }

    private async Task StopServerAsync()
    {
        await _host.DisposeAsync();
        await Server.DisposeAsync();
        await Tree.DisposeAsync();
    }
}
