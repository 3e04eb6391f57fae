using Gateway.Protocol.Smb2;
using Gateway.Tests.Smb.Authentication;
using static Gateway.Tests.Smb.SmbTestClient;

namespace Gateway.Tests.Smb.Sessions;

public sealed class ReauthenticationTests
{
    [TestCase(SmbHost.User, SmbHost.User, NtStatus.Success)]
    [TestCase("", "", NtStatus.Success)]
    [TestCase(SmbHost.User, "bob", NtStatus.AccessDenied)]
    [TestCase(SmbHost.User, "", NtStatus.AccessDenied)]
    [TestCase("", SmbHost.User, NtStatus.AccessDenied)]
    public async Task A_session_never_changes_its_user(string first, string second, NtStatus expected)
    {
        await using var host = await SmbHost.StartAsync(SmbHost.DefaultOptions with { AllowsAnonymousList = true });
        using var client = await host.ConnectAsync();
        await client.NegotiateAsync(Smb2Dialect.Smb311);
        Assert.That(await client.LogOnAsync(first), Is.EqualTo(NtStatus.Success));

        var ntlm = new NtlmClient { User = second, Password = SmbHost.Password };
        var response = await client.AskAsync(Smb2Command.SessionSetup, SetupBody(ntlm.RawNegotiate));
        Assert.That(SessionSetupResponse.TryParse(response, out _, out var challenge));
        var answer = second.Length == 0 ? NtlmClient.Anonymous() : ntlm.RawAnswer(challenge.ToArray());

        Assert.That(Status(await client.AskAsync(Smb2Command.SessionSetup, SetupBody(answer))), Is.EqualTo(expected));
        Assert.That(host.Server.Sessions.All.Any(), Is.EqualTo(expected == NtStatus.Success));
    }
}
