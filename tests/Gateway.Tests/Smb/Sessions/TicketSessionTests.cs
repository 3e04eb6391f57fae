using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Identity.Users.Domains;

namespace Gateway.Tests.Smb.Sessions;

/// <summary>A session of ann, on a server that leaves signing to the client.</summary>
public sealed class TicketSessionTests
{
    private SmbHost _host = null!;
    private SmbTestClient _client = null!;
    private byte[] _token = [];

    private UserDirectory Users => _host.Server.Authenticator.Users;

    [SetUp]
    public async Task LogOnAsync()
    {
        _host = await SmbHost.StartAsync(SmbHost.DefaultOptions with { SigningRequired = false });
        await TestRealm.JoinAsync(Users);
        _client = await _host.ConnectAsync();
        await _client.NegotiateAsync(Smb2Dialect.Smb202);
        using var ticket = new TicketClient(TestTicket.Ann);
        var response = await _client.AskAsync(Smb2Command.SessionSetup, SmbTestClient.SetupBody(_token = ticket.Token));
        Assert.That(SessionSetupResponse.TryParse(response, out _, out var reply));
        ticket.Finish(reply);
        _client.SessionId = SmbTestClient.Header(response).SessionId;
        _client.Signer = new Smb2Signer(Smb2SigningAlgorithm.HmacSha256, ticket.Context.GetSessionKey().AsSpan(0, 16).ToArray());
        Assert.That(await _client.ConnectTreeAsync(), Is.EqualTo(NtStatus.Success));
    }

    [TearDown]
    public async Task StopAsync()
    {
        _client.Dispose();
        await _host.DisposeAsync();
    }

    [Test]
    public async Task Requests_must_be_signed()
    {
        await _client.SendAsync(_client.Request(Smb2Command.TreeConnect, SmbTestClient.TreeBody(SmbHost.Share)));
        Assert.That(SmbTestClient.Status(await _client.ReceiveAsync()), Is.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public async Task A_replay_is_counted_and_does_not_disturb_the_session()
    {
        using var other = await _host.ConnectAsync();
        await other.NegotiateAsync(Smb2Dialect.Smb202);
        var response = await other.AskAsync(Smb2Command.SessionSetup, SmbTestClient.SetupBody(_token));
        Assert.That(SmbTestClient.Status(response), Is.EqualTo(NtStatus.LogonFailure));
        Assert.That(_host.Metrics.LogonFailuresOf(LogonFailure.Replayed), Is.EqualTo(1));
        Assert.That(await _client.ConnectTreeAsync(), Is.EqualTo(NtStatus.Success));
    }

    [Test]
    public async Task The_ticket_of_another_user_does_not_change_the_user() =>
        Assert.That(await RenewAsync(TestTicket.Of(TestRealm.Logon("bob", 1105))), Is.EqualTo(NtStatus.AccessDenied));

    [Test]
    public async Task An_expired_session_goes_on_with_a_new_ticket()
    {
        var session = _host.Server.Sessions.All.Single();
        session.TryReplaceUser(session.User with { TicketEnd = DateTimeOffset.UnixEpoch }, session.Token);
        Assert.That(await _client.ConnectTreeAsync(), Is.EqualTo(NtStatus.NetworkSessionExpired));
        Assert.That(await RenewAsync(TestTicket.Ann), Is.EqualTo(NtStatus.Success));
        Assert.That(await _client.ConnectTreeAsync(), Is.EqualTo(NtStatus.Success));
    }

    [Test]
    public async Task A_block_or_leaving_ends_it_and_no_session_of_an_own_user([Values] bool leaves)
    {
        using var own = _host.Open(2);
        Users.RightsChanged += _host.Server.ReviewUsers;
        await Users.Domain.ChangeAsync(
            known => leaves ? known!.Record with { Keytab = null } : known!.Record with { Blocked = [new DomainAccount(@"CORP\ann", 401_104, false)] }, default);
        Assert.That(await _client.ConnectTreeAsync(), Is.EqualTo(NtStatus.UserSessionDeleted));
        Assert.That(_host.Server.Sessions.All.Select(session => session.UserName), Is.EqualTo([SmbHost.User]));
    }

    [Test]
    public async Task It_follows_the_controller_and_not_the_ticket()
    {
        var (accounts, session) = (new FakeAccounts(), _host.Server.Sessions.All.Single());
        Users.RightsChanged += _host.Server.ReviewUsers;
        Users.Domain.Accounts = accounts;
        accounts.SetUser(401_104, "ann", 401_300);
        await Users.Standings.RefreshAllAsync(default);
        Assert.That((session.Token.Caller.IsMember(401_200), session.Token.Caller.IsMember(401_300)), Is.EqualTo((false, true)));

        accounts.IsAway = true;
        await Users.Standings.RefreshAllAsync(default);
        Assert.That(await RenewAsync(TestTicket.Ann), Is.EqualTo(NtStatus.Success));
        Assert.That(session.Token.Caller.IsMember(401_200), Is.False, "neither an outage nor the old ticket brings the group back");

        accounts.IsAway = false;
        accounts.Disable(401_104);
        await Users.Standings.RefreshAllAsync(default);
        Assert.That(await _client.ConnectTreeAsync(), Is.EqualTo(NtStatus.UserSessionDeleted));
    }

    private async Task<NtStatus> RenewAsync(TestTicket ticket)
    {
        using var client = new TicketClient(ticket);
        return SmbTestClient.Status(await _client.AskAsync(Smb2Command.SessionSetup, SmbTestClient.SetupBody(client.Token)));
    }
}
