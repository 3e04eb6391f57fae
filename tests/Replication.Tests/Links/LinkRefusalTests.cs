using Gateway.Replication.Links;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Links;

/// <summary>A refusal says what is wrong and what to do, after the word by which documentation and scripts know it.</summary>
public sealed class LinkRefusalTests
{
    [TestCase(LinkRefusal.Version, "upgrade")]
    [TestCase(LinkRefusal.Cluster, "different secrets")]
    [TestCase(LinkRefusal.Secret, "different secrets")]
    [TestCase(LinkRefusal.OtherNode, "belongs to node n7")]
    [TestCase(LinkRefusal.Unavailable, "retrying")]
    [TestCase(LinkRefusal.NotEncrypted, "--tls-cert")]
    [TestCase(LinkRefusal.Encrypted, "--tls-cert")]
    [TestCase(LinkRefusal.Certificate, "n7")]
    public void Each_says_what_to_do(LinkRefusal reason, string says)
    {
        var refused = new LinkRefusedException(reason, "n7");
        Assert.That(refused.Cause, Does.StartWith($"{reason}: ").And.Contain(says));
        Assert.That(refused.Message, Does.Contain(says));
    }

    [Test]
    public void None_is_forgotten()
    {
        foreach (var reason in Enum.GetValues<LinkRefusal>().Except([LinkRefusal.None]))
            Assert.That(new LinkRefusedException(reason).Cause, Does.Not.Contain("gave no reason"));
    }
}
