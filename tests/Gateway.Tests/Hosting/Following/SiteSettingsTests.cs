using Gateway.Cluster.Recovery;
using Gateway.Hosting.Following;
using Gateway.Identity.Users;
using Gateway.Replication.Links;

namespace Gateway.Tests.Hosting.Following;

public sealed class SiteSettingsTests
{
    private static readonly ClusterSecret Secret = ClusterSecret.FromKey(new byte[32]);

    [Test]
    public void Exports_from_the_configuration_of_the_first_site_replace_the_default()
    {
        var settings = SiteSettings.Read(Records(ControlValues.None, ControlValues.None.With("exports", """{"exports":[]}""")), Secret);

        Assert.That(settings.Exports, Is.Empty);
        Assert.That(UserList.Parse(settings.Users).Users, Is.Empty);
    }

    [TestCase("exports", """{"exports":[{"path":"no slash"}]}""")]
    [TestCase("shares", """{"shares":7}""")]
    [TestCase("users", """{"users":7}""")]
    [TestCase("cluster", """{"format":9999,"cluster":"7d0c4a1e-52b3-4f68-9a27-c1e5d3b8f604"}""")]
    public void A_value_that_cannot_be_read_is_not_replaced_by_a_default(string key, string json) =>
        Assert.That(() => SiteSettings.Read(Records(ControlValues.None.With(key, json), ControlValues.None), Secret), Throws.TypeOf<StartException>());

    private static SavedRecords Records(ControlValues values, ControlValues configured) =>
        new(DateTimeOffset.UnixEpoch, ControlValues.None.With("cluster", $$"""{"format":1,"cluster":"{{Secret.Cluster}}"}""").With(values), configured);
}
