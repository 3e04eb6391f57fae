using System.Net;
using System.Net.Sockets;
using Gateway.Identity.Users;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Rquota;
using Gateway.Protocol.Wire;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Identity.Users.Domains;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Nfs.Protection;

public sealed class GssSessionTests : ProtectionFixture
{
    [Test]
    public async Task Bad_tickets_are_refused_and_counted()
    {
        using GssClient good = new(TestTicket.Ann), forged = new(TestTicket.Ann with { Key = TestRealm.Key with { Key = new byte[32] } });
        Assert.That(await forged.LogOnAsync(Plain.Socket), Is.False);
        Assert.That(await good.LogOnAsync(Plain.Socket, token => token[..^9]), Is.False);
        Assert.That(await good.LogOnAsync(Plain.Socket));
        Assert.That(await good.LogOnAsync(Plain.Socket), Is.False, "replayed");
        Assert.That((Host.Metrics.Logons, Host.Metrics.LogonFailures), Is.EqualTo((1, 3)));
    }

    [Test]
    public async Task A_context_ends([Values("ticket", "block", "leave", "destroy", "disabled", "regrouped")] string cause)
    {
        var ann = await LogOnAsync();
        await ann.AttributesAsync(Root);
        if (cause == "ticket") Clock.Set(Clock.Second + (11 * 3600));
        if (cause == "block") await Users.Domain.ChangeAsync(now => now!.Record with { Blocked = [new(@"CORP\staff", 401_200, true)] }, default);
        if (cause == "leave") await Users.Domain.ChangeAsync(now => now!.Record with { Keytab = null }, default);
        if (cause is "disabled" or "regrouped")
        {
            var accounts = new FakeAccounts();
            accounts.SetUser(401_104, "ann", cause == "disabled" ? [401_200] : []);
            if (cause == "disabled") accounts.Disable(401_104);
            Users.Domain.Accounts = accounts;
            await Users.Standings.RefreshAllAsync(default);
        }

        if (cause == "destroy") await ann.Gss!.CallAsync(ann.Socket, ann.Gss.Encode(1, Nfs3Protocol.Program, 3, 0, [], RpcGssProcedure.Destroy));

        Assert.That(await TryAsync(ann, Root), Is.EqualTo(RpcAuthStatus.GssCredentialProblem));
        Assert.That(Host.Security!.Sessions.All, Is.Empty);
    }

    [Test]
    public async Task A_context_ends_with_a_change_of_its_own_user([Values] bool disables)
    {
        await TestRealm.JoinAsync(Users, isPlain: true);
        await Users.AddAsync(new NewUser("eve", "p") { Groups = [7000] }, default);
        var eve = await LogOnAsync(ticket: new TestTicket("eve"));
        await Users.AddAsync(new NewUser("other", "p"), default);
        await eve.AttributesAsync(Root);
        await Users.ChangeAsync("eve", disables ? new UserChange(Disabled: true) : new UserChange(Groups: []), default);
        Assert.That(await TryAsync(eve, Root), Is.EqualTo(RpcAuthStatus.GssCredentialProblem));
    }

    [Test]
    public async Task The_last_sequence_number_asks_for_another_context()
    {
        var ann = await LogOnAsync();
        ann.Gss!.Sequence = RpcGssCredential.SequenceEnd - 2;
        Assert.That((await TryAsync(ann, Root), await TryAsync(ann, Root)), Is.EqualTo((RpcAuthStatus.Ok, RpcAuthStatus.GssContextProblem)));
    }

    [Test]
    public async Task A_running_call_outlives_its_context()
    {
        var ann = await LogOnAsync(RpcGssProtection.Privacy);
        var context = Host.Security!.Sessions.All.Single().Context;
        var running = ann.RawAsync(ProbeProgram.ProgramNumber, 3, ProbeProgram.Wait, RpcSocket.UInt32(5));
        await Eventually.HoldsAsync(() => Probe.Running == 1);
        Clock.Set(Clock.Second + (11 * 3600));
        Host.Security.Sessions.Sweep();
        Probe.Open(5);
        Assert.That((await running).Results, Is.EqualTo(RpcSocket.UInt32(5)));
        await Eventually.HoldsAsync(() => context.IsClosed);
    }

    [TestCase(4, 100)]
    [TestCase(100, 3)]
    public async Task A_principal_displaces_only_its_own_idle_contexts(int all, int each)
    {
        await RestartAsync(new RpcLimits { GssContextsMax = all, PrincipalContextsMax = each });
        var (bob, busy) = (await LogOnAsync(ticket: TestTicket.Of(TestRealm.Logon("bob", 1105))), await LogOnAsync());
        for (var count = 0; count < 8; count++)
        {
            await LogOnAsync();
            await busy.AttributesAsync(Root);
        }

        Assert.That((await TryAsync(bob, Root), Host.Security!.Sessions.All.Count()), Is.EqualTo((RpcAuthStatus.Ok, 4)));
    }

    [Test]
    public async Task Datagrams_have_neither_Kerberos_nor_TLS()
    {
        await using var endpoint = Host.Handler.ListenForDatagrams(new IPEndPoint(IPAddress.Loopback, 0));
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        foreach (var call in new[] { (await LogOnAsync()).Gss!.Encode(1, RquotaProtocol.Program, 1, 0, []), TlsClient.Probe()[RecordMark.Bytes..] })
        {
            await client.SendAsync(call, endpoint.LocalEndPoint);
            Assert.That(RpcReplyHeader.TryParse((await client.ReceiveAsync().WaitAsync(Plain.Socket.Patience)).Buffer, out var header));
            Assert.That(header.AuthStatus, Is.EqualTo(RpcAuthStatus.RejectedCredential));
        }
    }
}
