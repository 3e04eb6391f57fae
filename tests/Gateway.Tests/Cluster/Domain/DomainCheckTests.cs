using Gateway.Cluster.Domain;

namespace Gateway.Tests.Cluster.Domain;

public sealed class DomainCheckTests : RealmFixture
{
    [Test]
    public void A_domain_with_RIDs_that_have_no_ids_gets_a_warning([Values(200_000, 200_001)] int next) =>
        Assert.That(DomainCheck.OfRids((0x3FFF_FFFFL << 32) + next, Record).Result, Is.EqualTo(next > 200_000 ? CheckResult.Warning : CheckResult.Ok));

    [Test]
    public void So_does_an_announced_name_without_tickets()
    {
        Assert.That(DomainCheck.OfAnnounced("nas.local", Record)!.Advice, Does.Contain("domain alias add nas.local"));
        Assert.That(DomainCheck.OfAnnounced("nas.local", Record with { Names = [.. Record.Names, "nas.local"] }) ?? DomainCheck.OfAnnounced(null, Record), Is.Null);
    }
}
