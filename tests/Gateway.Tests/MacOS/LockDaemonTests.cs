using System.Net;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Portmap;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Portmap;
using Gateway.Protocol.Wire;
using Gateway.Tests.Nfs.Locks;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.MacOS;

/// <summary>Apple's rpc.lockd (NFS-339) sends messages by UDP, and listens for the results on UDP and TCP.</summary>
[TestFixture(false), TestFixture(true)]
public sealed class LockDaemonTests(bool isBehindService) : LockFixture
{
    private RpcDatagramEndpoint _port = null!;

    private protected override bool KnowsHostsByName => isBehindService;

    private LockClientHost Mac => Two;

    [SetUp]
    public async Task ListenAsync()
    {
        _port = Host.Handler.ListenForDatagrams(new IPEndPoint(IPAddress.Loopback, 0));
        Mac.Datagrams = _port.LocalEndPoint;
        await Mac.StartLockManagerAsync();
    }

    [TearDown]
    public async Task CloseAsync() => await _port.DisposeAsync();

    [Test]
    public void The_port_mapper_names_the_port_for_UDP()
    {
        var registry = new PortmapRegistry(PortmapService.Of(Server.Programs, 2049));
        Assert.That(registry.FindPort(Nlm4Protocol.Program, 4, UniversalAddress.Udp), Is.EqualTo(2049));
    }

    [Test]
    public async Task A_lock_is_granted_holds_off_others_and_is_released()
    {
        await Mac.LockAsync(Handle, 0, 10, procedure: Nlm4Procedure.LockMessage, cookie: "12345678");
        await Eventually.HoldsAsync(() => Mac.Results.Count == 1);
        Assert.That(await One.LockAsync(Handle, 5, 1), Is.EqualTo(Nlm4Status.Denied));

        await Mac.UnlockAsync(Handle, 0, 10, procedure: Nlm4Procedure.UnlockMessage);
        await Eventually.HoldsAsync(() => Mac.Results.Count == 2);
        Assert.That(await One.LockAsync(Handle, 5, 1), Is.EqualTo(Nlm4Status.Granted));
        Assert.That(Mac.Results, Is.EqualTo(new[] { (Nlm4Procedure.LockResult, "12345678", Nlm4Status.Granted), (Nlm4Procedure.UnlockResult, "u", Nlm4Status.Granted) }));
    }

    [Test]
    public async Task A_wait_ends_with_a_message_that_is_confirmed_by_UDP()
    {
        Assert.That(await One.LockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Granted));
        await Mac.LockAsync(Handle, 0, 0, block: true, procedure: Nlm4Procedure.LockMessage);
        await Eventually.HoldsAsync(() => Mac.Results.Any(result => result.Status == Nlm4Status.Blocked));
        await One.UnlockAsync(Handle, 0, 0);
        await Eventually.HoldsAsync(() => !Mac.Granted.IsEmpty);

        var cookie = Mac.Granted.First().Cookie;
        await Mac.CallAsync(Nlm4Protocol.Program, 4, (uint)Nlm4Procedure.GrantedResult, writer => new Nlm4Result { Cookie = cookie, Status = Nlm4Status.Granted }.Write(writer));
        Assert.That(Server.PendingGrants, Is.Zero);
        Assert.That(await One.LockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Denied));
    }

    [Test]
    public async Task The_host_is_the_same_over_both_transports()
    {
        Assert.That(await Mac.LockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Granted));
        Mac.Datagrams = null;
        await Mac.UnlockAsync(Handle, 0, 0);
        Assert.That(await One.LockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Granted));
    }

    [Test]
    public async Task A_late_copy_of_a_lock_takes_nothing()
    {
        await Mac.LockAsync(Handle, 0, 0);
        await Mac.UnlockAsync(Handle, 0, 0);
        Mac.NextXid = 1;
        await Mac.LockAsync(Handle, 0, 0);
        Assert.That(await One.LockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Granted));
    }

    [Test]
    public async Task A_holder_with_a_long_name_does_not_make_the_reply_longer_than_the_call()
    {
        Assert.That(await Client(7, new string('n', 250)).LockAsync(Handle, 3, 4, svid: 8), Is.EqualTo(Nlm4Status.Granted));
        Assert.That(await Mac.TestAsync(Handle, 0, 0), Is.EqualTo((Nlm4Status.Denied, 8, "", 3UL, 4UL)));
    }

    [Test]
    public async Task A_datagram_cannot_free_all_locks()
    {
        Assert.That(await Mac.LockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Granted));
        var (header, _) = await Mac.CallAsync(
            Nlm4Protocol.Program, 4, (uint)Nlm4Procedure.FreeAll, writer => new Nlm4FreeAllArgs { Name = "two.example"u8, State = 1 }.Write(writer));
        Assert.That(header.AcceptStatus, Is.EqualTo(RpcAcceptStatus.ProcedureUnavailable));
        Assert.That(await One.LockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Denied));
    }

    // Results are sent in order, so the second one shows that there was no first.
    [Test]
    public async Task A_sender_that_no_export_admits_is_not_called()
    {
        Exports.Replace([Export with { Clients = [new ExportClientOptions { Match = $"{One.Address}" }] }]);
        await Mac.LockAsync(Handle, 0, 0, procedure: Nlm4Procedure.LockMessage, cookie: "first");
        Exports.Replace([Export]);
        await Mac.LockAsync(Handle, 0, 0, procedure: Nlm4Procedure.LockMessage, cookie: "second");
        await Eventually.HoldsAsync(() => !Mac.Results.IsEmpty);
        Assert.That(Mac.Results.First().Cookie, Is.EqualTo("second"));
    }

    [Test]
    public async Task A_gateway_without_the_volume_sends_no_result()
    {
        // By TCP, because the end of the connection shows that the call has run.
        Exports.Close("files");
        using var socket = await Host.ConnectAsync(Mac.Address);
        using var writer = new XdrWriter();
        var whole = new Nlm4Lock { CallerName = "mac"u8, Handle = Handle, OwnerHandle = "o"u8, Svid = 1, Offset = 0, Length = 0 };
        new Nlm4UnlockArgs { Cookie = "first"u8, Lock = whole }.Write(writer);
        await socket.SendAsync(RpcSocket.Marked(RpcSocket.Call(1, Nlm4Protocol.Program, 4, (uint)Nlm4Procedure.UnlockMessage, writer.WrittenSpan.ToArray())));
        Assert.That(await socket.ReceiveAsync(), Is.Null);

        Exports.Open("files", Tree);
        await Mac.LockAsync(Handle, 0, 0, procedure: Nlm4Procedure.LockMessage, cookie: "second");
        await Eventually.HoldsAsync(() => !Mac.Results.IsEmpty);
        Assert.That(Mac.Results.First(), Is.EqualTo((Nlm4Procedure.LockResult, "second", Nlm4Status.Granted)));
    }
}
