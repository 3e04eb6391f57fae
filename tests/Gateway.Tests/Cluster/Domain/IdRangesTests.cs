using Gateway.Cluster.Domain;
using Gateway.Identity.Users.Domains;

namespace Gateway.Tests.Cluster.Domain;

public sealed class IdRangesTests
{
    // From sss_idmap_calculate_range of libsss_idmap 2.8.
    [TestCase("S-1-5-21-3950259450-3036483094-302444258", 758_200_000u)]
    [TestCase("S-1-5-21-1-2-3", 686_200_000u)]
    [TestCase("S-1-5-21-11-2-3", 1_677_400_000u)]
    [TestCase("S-1-5-21-111-2-3", 1_933_400_000u)]
    [TestCase("S-1-5-21-1111-2-3", 772_000_000u)]
    [TestCase("S-1-5-21-4294967295-4294967295-4294967295", 1_246_200_000u)]
    public void Ids_are_those_of_SSSD(string sid, uint first) => Assert.That(IdRanges.Choose(sid, null), Is.EqualTo(first));

    [Test]
    public void A_domain_gets_its_earlier_ids_and_never_those_of_another()
    {
        var taken = IdRanges.OfSssd("S-1-5-21-1-2-3");
        var before = new DomainRecord { Realm = "A", Names = ["a"], Sid = "S-1-5-21-4-5-6", FirstId = taken, Former = [new("S-1-5-21-7-8-9", taken + 200_000)] };

        Assert.That(IdRanges.Choose("S-1-5-21-1-2-3", before), Is.EqualTo(taken + 400_000));
        Assert.That(IdRanges.Choose("S-1-5-21-7-8-9", before), Is.EqualTo(taken + 200_000));
    }
}
