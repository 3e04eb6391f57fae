using System.Diagnostics.Metrics;
using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Protocol.Smb2;
using Gateway.Replication.Store;
using Gateway.Smb;
using Gateway.Smb.Authentication;
using Gateway.Smb.Connections;
using Gateway.Smb.Trees;
using Gateway.SmbClient;
using Gateway.Telemetry.Metrics;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Smb;

/// <summary>An SMB server on a free loopback port, inside the test's process, with a user and an empty volume in memory.</summary>
internal sealed class SmbHost : IAsyncDisposable
{
    public const string User = "alice";
    public const string Password = "Pass1word!";
    public const string Share = "files";
    public const string EncryptedShare = "secret";
    public const string ContinuousShare = "lasting";

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly ControlDirectory _control = new();
    private readonly SmbConnectionHandler _connections;
    private ClientPort? _endpoint;

    private SmbHost(FileTree tree, SmbServerOptions options, bool isReadOnly)
    {
        Tree = tree;
        Metrics = new GatewayMetrics(_services.GetRequiredService<IMeterFactory>());
        var authenticator = new Authenticator(Users, "files.example.net", Metrics, TimeProvider.System, Log);
        List<Share> shares =
        [
            new Share { Name = Share, Files = tree, IsReadOnly = isReadOnly },
            new Share { Name = EncryptedShare, Files = tree, EncryptData = true },
        ];
        if (options.OffersPersistent) shares.Add(new Share { Name = ContinuousShare, Files = tree, IsContinuous = true });
        Server = new SmbServer(options, new ShareTable([]), authenticator, new SidMap(tree.VolumeId), new TransferMemory(), Metrics, TimeProvider.System, Log);
        Server.OpenVolume(tree, shares);
        _connections = new SmbConnectionHandler(Server);
    }

    public static SmbServerOptions DefaultOptions { get; } = new() { ServerGuid = new Guid("c0ffee00-0000-0000-0000-000000000001"), ServerName = "FILES" };

    public FileTree Tree { get; }

    public GatewayMetrics Metrics { get; }

    public WarningLog Log { get; } = new();

    public SmbServer Server { get; }

    public UserDirectory Users => _control.Users();

    public IPEndPoint Address => _endpoint!.Address;

    public int OpenConnections => _connections.OpenConnections;

    /// <param name="options">Null for the usual options.</param>
    /// <param name="store">The volume; null for a new one.</param>
    /// <param name="clock">The clock of the volume; null for the real one.</param>
    public static async Task<SmbHost> StartAsync(
        SmbServerOptions? options = null, MemoryVolumeStore? store = null, TimeProvider? clock = null, bool isReadOnly = false)
    {
        var tree = await FileTree.OpenAsync(
            store ?? new MemoryVolumeStore(),
            new FileTreeOptions { BackgroundPeriod = TimeSpan.Zero },
            clock ?? TimeProvider.System,
            NullLogger.Instance);
        await tree.Attributes.SetAsync(tree.Root, new AttributeChanges { Mode = 0x1FF }, null, Caller.Root);
        var host = new SmbHost(tree, options ?? DefaultOptions, isReadOnly);
        await host.Users.AddAsync(new NewUser(User, Password), default);
        await host.Users.AddAsync(new NewUser("bob", Password), default);
        host._endpoint = ClientPort.Listen(PortUse.Smb, new IPEndPoint(IPAddress.Loopback, 0), host._connections.ServeAsync, NullLoggerFactory.Instance);
        return host;
    }

    /// <summary>A client that has logged on and is connected to the share.</summary>
    public SmbSession Open(int client, string user = User, string share = Share, params ushort[] dialects) => SmbSession.Open(
        Address,
        user,
        Password,
        share,
        dialects.Length == 0 ? OptionsOf(client) : OptionsOf(client) with { Dialects = dialects });

    /// <summary>A connection of a client that has only negotiated.</summary>
    public SmbSession Negotiate(int client)
    {
        var session = new SmbSession(Address, OptionsOf(client));
        session.Negotiate();
        return session;
    }

    /// <summary>Adds another connection to a session.</summary>
    public SmbSession Bind(SmbSession session, int client)
    {
        var bound = new SmbSession(Address, OptionsOf(client));
        bound.Negotiate();
        bound.Bind(session, User, Password).Require(NtStatus.Success);
        return bound;
    }

    public Task<SmbTestClient> ConnectAsync() => SmbTestClient.ConnectAsync(Address);

    /// <summary>Ends the connections in good order, as before a volume is handed over.</summary>
    public Task StopAsync() => _endpoint!.StopAsync(default);

    private static SmbSessionOptions OptionsOf(int client) =>
        new() { Client = new Guid(client, 0, 0, new byte[8]), ReplyMax = TimeSpan.FromSeconds(20) };

    public async ValueTask DisposeAsync()
    {
        if (_endpoint is not null)
        {
            using var soon = new CancellationTokenSource(TimeSpan.FromSeconds(2));
            await _endpoint.StopAsync(soon.Token);
            await _endpoint.DisposeAsync();
        }

        _connections.Dispose();
        await Tree.DisposeAsync();
        Metrics.Dispose();
        _control.Dispose();
        await _services.DisposeAsync();
    }
}
