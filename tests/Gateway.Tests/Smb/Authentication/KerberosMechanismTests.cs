using Gateway.Protocol.Smb2;
using Gateway.Protocol.Spnego;
using Gateway.Smb.Authentication;
using Gateway.Tests.Identity.Kerberos;
using static Gateway.Tests.Identity.Kerberos.TestTicket;

namespace Gateway.Tests.Smb.Authentication;

public sealed class KerberosMechanismTests : LogonFixture
{
    private const string Standard = "06092A864886F712010202";
    private const string Microsoft = "06092A864882F712010202";
    private const string NegoEx = "060A2B06010401823702021E";

    [SetUp]
    public Task JoinAsync() => TestRealm.JoinAsync(Users);

    [Test]
    public async Task The_first_choice_takes_one_round_and_is_repeated([Values(Standard, Microsoft)] string first)
    {
        using var client = new TicketClient(Ann);
        var step = await Authenticator.Begin(Address(1)).AcceptAsync(Init(first + Standard, client.Token), default);
        Assert.That(Finish(client, step), Is.Empty, "a signature of the list");
        Assert.That(step.SessionKey, Is.EqualTo(client.Context.GetSessionKey()));
        Assert.That(Convert.ToHexString(step.Token), Does.Contain("A10B" + first));
    }

    [Test]
    public async Task The_token_may_come_in_the_second_round()
    {
        using var client = new TicketClient(Ann);
        var exchange = Authenticator.Begin(Address(1));
        await exchange.AcceptAsync(Init(Standard), default);
        Assert.That((await exchange.AcceptAsync(Next(client.Token), default)).User?.Name, Is.EqualTo(@"CORP\ann"));
    }

    [TestCase(NegoEx + Standard, ExpectedResult = NtStatus.Success)]
    [TestCase(Standard, ExpectedResult = NtStatus.InvalidParameter)]
    [TestCase(null, ExpectedResult = NtStatus.InvalidParameter)]
    public async Task<NtStatus> As_a_second_choice_both_sign_the_list(string? signedList)
    {
        using var client = new TicketClient(Ann);
        var exchange = Authenticator.Begin(Address(1));
        await exchange.AcceptAsync(Init(NegoEx + Standard, [1, 2, 3]), default);
        var step = await exchange.AcceptAsync(Next(client.Token), default);
        Assert.That(step.User, Is.Null);
        Assert.That(client.Context.Verify(ListOf(NegoEx + Standard), Finish(client, step)));
        return (await exchange.AcceptAsync(Next([], signedList is null ? [] : client.Context.Sign(ListOf(signedList))), default)).Status;
    }

    [TestCase(0, ExpectedResult = NtStatus.Success)]
    [TestCase(900, ExpectedResult = NtStatus.TimeDifferenceAtDc)]
    public async Task<NtStatus> A_skewed_client_gets_the_time_and_one_more_try(int secondSkew)
    {
        using TicketClient first = new(Ann with { SkewSeconds = 900 }), second = new(Ann with { SkewSeconds = secondSkew });
        var exchange = Authenticator.Begin(Address(1));
        var step = await exchange.AcceptAsync(Init(Standard, first.Token), default);
        Assert.That(() => Finish(first, step), Throws.Exception.With.Message.Contains("skew"));
        return (await exchange.AcceptAsync(Next(second.Token), default)).Status;
    }

    [TestCase("ann", 1)]
    [TestCase("alice", 0)]
    public async Task A_password_of_an_unknown_user_causes_advice(string user, int events)
    {
        var advice = new List<string>();
        Users.Tickets.Advice.Given += advice.Add;
        await Authenticator.Ntlm.LogOnAsync(Attempt(user, "wrong"), Address(1), default);
        Assert.That(advice, Has.Count.EqualTo(events).And.All.Contain(@"\\files.corp.test"));
    }

    private static byte[] ListOf(string identifiers) => Element(0x30, Convert.FromHexString(identifiers));

    private static byte[] Init(string identifiers, byte[]? token = null) => Element(
        0x60, [.. Element(6, [.. SpnegoMechanisms.Spnego]), .. Element(0xA0, Fields(ListOf(identifiers), null, token is null ? null : Element(4, token)))]);

    private static byte[] Next(byte[] token, byte[]? mic = null) => SpnegoWriter.Response(SpnegoState.AcceptIncomplete, null, token, mic);

    /// <summary>Returns the server's signature of the list.</summary>
    private static byte[] Finish(TicketClient client, LogonStep step)
    {
        Assert.That(SpnegoResponse.TryParse(step.Token, out var response));
        client.Finish(response.ResponseToken);
        return response.MechanismListMic.ToArray();
    }
}
