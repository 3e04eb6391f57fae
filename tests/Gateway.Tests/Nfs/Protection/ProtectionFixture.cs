using System.Collections.Concurrent;
using Gateway.Administration.Api.Transport;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;
using Gateway.Nfs;
using Gateway.Nfs.AccessLists;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Locks;
using Gateway.Nfs.Rpc;
using Gateway.Nfs.V3;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;
using Gateway.Replication.Store;
using Gateway.Settings;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Model;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Nfs.Protection;

/// <summary>All programs of a gateway in the test realm, over a volume in memory. At first, its export allows every flavor.</summary>
public abstract class ProtectionFixture
{
    private readonly List<NfsConnection> _connections = [];
    private MemoryVolumeStore _store = null!;
    private LockServer _locks = null!;

    private protected ControlDirectory Control { get; private set; } = null!;

    private protected UserDirectory Users { get; private set; } = null!;

    private protected JumpingClock Clock { get; } = new();

    private protected ConcurrentQueue<string> Advice { get; } = new();

    private protected ProbeProgram Probe { get; private set; } = null!;

    private protected RpcHost Host { get; private set; } = null!;

    private protected FileTree Tree { get; private set; } = null!;

    private protected ExportTable Table { get; private set; } = null!;

    /// <summary>Root, with AUTH_SYS and in clear.</summary>
    private protected NfsConnection Plain { get; private set; } = null!;

    private protected Nfs3Handle Root { get; private set; }

    [SetUp]
    public async Task StartAsync()
    {
        (Control, _store, Probe) = (new ControlDirectory(), new MemoryVolumeStore(), new ProbeProgram());
        Users = Control.Users();
        Advice.Clear();
        Users.Tickets.Advice.Given += Advice.Enqueue;
        Clock.Set(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds());
        await TestRealm.JoinAsync(Users);
        await StartServerAsync(new RpcLimits());
        await Plain.SetAttrAsync(Root, new Nfs3SetAttributes { Mode = 0x1FF });
    }

    [TearDown]
    public async Task StopAsync()
    {
        await StopServerAsync();
        foreach (var connection in _connections) connection.Dispose();
        _connections.Clear();
        Control.Dispose();
    }

    private protected static ExportOptions Export(string security, string tls = "offered", string clients = "*") => ExportOptions.Default("files") with
    {
        Security = ExportProtection.ParseFlavors(security),
        Tls = ExportProtection.ParseTls(tls),
        Clients = ExportClientText.Read(clients),
    };

    private protected static async Task<RpcAuthStatus> TryAsync(NfsConnection client, Nfs3Handle handle) =>
        (await client.RawAsync(Nfs3Protocol.Program, 3, (uint)Nfs3Procedure.GetAttr, NfsConnection.Handle(handle))).Header.AuthStatus;

    /// <summary>As after a failover.</summary>
    private protected async Task RestartAsync(RpcLimits? limits = null)
    {
        await StopServerAsync();
        await StartServerAsync(limits ?? new RpcLimits());
    }

    private protected void Present(NfsTlsOptions options) => Host.Security!.Tls.Identities =
        new NfsCertificates(options, ControlDirectory.Secret(), TimeProvider.System, NullLogger.Instance) { Names = () => ["files.corp.test"] }.Choose;

    private protected async Task<NfsConnection> ConnectAsync(GssClient? gss = null)
    {
        _connections.Add(new NfsConnection(await Host.ConnectAsync(), NfsConnection.RootUser) { Gss = gss });
        return _connections[^1];
    }

    private protected async Task<NfsConnection> LogOnAsync(RpcGssProtection protection = RpcGssProtection.None, TestTicket? ticket = null)
    {
        var client = await ConnectAsync(new GssClient(ticket ?? TestTicket.Ann, protection));
        Assert.That(await client.Gss!.LogOnAsync(client.Socket), () => string.Join('\n', Advice));
        return client;
    }

    private async Task StartServerAsync(RpcLimits limits)
    {
        var time = TimeProvider.System;
        Tree = await FileTree.OpenAsync(_store, new FileTreeOptions { BackgroundPeriod = TimeSpan.Zero }, time, NullLogger.Instance);
        Table = new ExportTable([Export("sys,krb5,krb5i,krb5p")], new Dictionary<string, FileTree> { ["files"] = Tree });
        _locks = new LockServer(Table, time, NullLoggerFactory.Instance, null);
        await LockServer.PrepareAsync(Tree);
        _locks.Open(Tree);
        var nfs = new Nfs3Program(Table, time);
        Host = RpcHost.StartWithSecurity(
            Users, limits, Clock, [nfs, new NfsAclProgram(Table, nfs.Changes, time), new MountProgram(Table), new RquotaProgram(Table, time), Probe, .. _locks.Programs]);
        Present(new NfsTlsOptions());
        Plain = await ConnectAsync();
        Root = (await Plain.MountAsync("/files")).Handle;
    }

    private async Task StopServerAsync()
    {
        await Host.DisposeAsync();
        await _locks.DisposeAsync();
        await Tree.DisposeAsync();
        Assert.That(Host.Memory.HeldBytes, Is.Zero);
    }
}
