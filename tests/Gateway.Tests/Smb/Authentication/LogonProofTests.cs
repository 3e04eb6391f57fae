using Gateway.Protocol.Ntlm;
using Gateway.Protocol.Smb2;

namespace Gateway.Tests.Smb.Authentication;

/// <summary>Neither a refusal nor the steps that lead to it reveal whether the user exists.</summary>
public sealed class LogonProofTests : LogonFixture
{
    [TestCase("alice", "wrong"), TestCase("nobody", "wrong"), TestCase("bob", "wrong"), TestCase("no:name", "wrong")]
    public async Task Who_fails_is_told_the_same_after_the_same_steps(string user, string password)
    {
        var attempt = Attempt(user, password);
        var result = await Authenticator.Ntlm.LogOnAsync(attempt, Address(1), default);
        Assert.That(result.Status, Is.EqualTo(NtStatus.LogonFailure));
        Assert.That(attempt.Proofs, Is.EqualTo(1));
        Assert.That(attempt.SessionKey, Is.All.Zero, "no key is exported before the proof");
    }

    [TestCase("alice", NtStatus.Success), TestCase("bob", NtStatus.AccountDisabled)]
    public async Task Who_knows_the_password_takes_one_step_more(string user, NtStatus expected)
    {
        var attempt = Attempt(user, Password);
        Assert.That((await Authenticator.Ntlm.LogOnAsync(attempt, Address(1), default)).Status, Is.EqualTo(expected));
        Assert.That(attempt.Proofs, Is.EqualTo(1));
        Assert.That(attempt.SessionKey, Is.Not.All.Zero);
    }

    [Test]
    public void The_secret_of_nobody_opens_as_any_other()
    {
        var hash = new byte[NtHash.Bytes];
        Assert.That(Users.TryOpenSecret(Users.MakeDecoy(), hash));
        Assert.That(hash, Is.Not.All.Zero);
    }
}
