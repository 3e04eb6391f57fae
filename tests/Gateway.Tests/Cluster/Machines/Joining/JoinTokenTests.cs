using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Joining;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Cluster.Machines.Joining;

public sealed class JoinTokenTests
{
    private static readonly string Authority = CreateAuthority();

    [Test]
    public void A_token_names_its_authority_and_no_other()
    {
        var token = JoinToken.Create(Authority);
        var read = JoinToken.Parse($" {token.Text.ToUpperInvariant()}\r\n");
        using var own = X509Certificate2.CreateFromPem(Authority);
        using var other = X509Certificate2.CreateFromPem(CreateAuthority());

        Assert.That((read.Names(own), read.Names(other)), Is.EqualTo((true, false)));
        Assert.That(read.Secret.ToArray(), Is.EqualTo(token.Secret.ToArray()).And.Not.EqualTo(JoinToken.Create(Authority).Secret.ToArray()));
    }

    [Test]
    public void Every_wrong_or_missing_character_is_found_and_the_token_is_not_repeated()
    {
        const string Text = "nasgate1-2ae1015e7711d771de32bdbfaf9c072d76beb8187c4f66ec20af083828c9cf89bb15";
        Assert.That(JoinToken.Parse(Text).Text, Is.EqualTo(Text));
        for (var at = 0; at < Text.Length; at++)
        {
            foreach (var wrong in (string[])[Text[..at], Text.Remove(at, 1), Text.Remove(at, 1).Insert(at, Text[at] == '0' ? "1" : "0"), Text.Insert(at, "é")])
                Assert.That(() => JoinToken.Parse(wrong), Throws.InstanceOf<OperationException>().With.Message.Not.Contain("2ae1"), wrong);
        }
    }

    private static string CreateAuthority()
    {
        using var authority = MachineAuthority.Create(ControlDirectory.Secret(), TimeProvider.System.GetUtcNow());
        return authority.Record.Certificate;
    }
}
