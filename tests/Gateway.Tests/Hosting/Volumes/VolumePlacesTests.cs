using System.Net;
using System.Net.Sockets;
using Gateway.Hosting.Volumes;
using Gateway.Network.Addresses;
using Gateway.Replication.Owner;
using Gateway.Settings;
using Gateway.Tests.Smb;

namespace Gateway.Tests.Hosting.Volumes;

public sealed class VolumePlacesTests
{
    private static readonly GatewayOptions Options = LocalGateway.Options() with { Listen = IPAddress.Parse("10.0.0.1"), NfsPort = 2049 };

    [TestCase("standby", "gw2", "gw2", "[fd00::50]:2049")]
    [TestCase("owner", "gw1", "gw1", "[fd00::50]:2049")]
    [TestCase("standby", "gw2", null, "[fd00::50]:2049")]
    [TestCase("standby", "gw2", "gw3", "10.0.0.2:2049", Description = "the address is with the first of its volumes")]
    public void An_address_that_goes_with_a_volume_is_where_it_is(string role, string owner, string? ownerOfFirst, string expected)
    {
        var address = new ServiceAddress(["first", "more"], IPAddress.Parse("fd00::50"), 64, "eth0");
        var options = Options with { Addresses = new ServiceAddressOptions { Addresses = [address] } };
        var first = ownerOfFirst is null ? null : Volume("standby", ownerOfFirst, null);
        var places = new VolumePlaces(options, name => name == "first" ? first : null, new WarningLog());
        Assert.That(places.Of(Volume(role, owner, "10.0.0.2:2049"))?.ToString(), Is.EqualTo(expected));
    }

    [TestCase("owner", "gw1", null, "10.0.0.1:2049")]
    [TestCase("standby", "gw2", "10.0.0.2:2050", "10.0.0.2:2050")]
    [TestCase("standby", "gw2", "nas2.example:2049", "nas2.example:2049")]
    [TestCase("standby", "gw2", "0.0.0.0:2049", null, Description = "it listens everywhere and does not say where it is")]
    [TestCase("standby", "gw2", "[::]:2049", null)]
    [TestCase("standby", null, null, null)]
    public void Without_one_it_is_where_its_gateway_is(string role, string? owner, string? said, string? expected) =>
        Assert.That(Places(Options, new WarningLog()).Of(Volume(role, owner, said))?.ToString(), Is.EqualTo(expected));

    [Test]
    public void A_gateway_that_listens_everywhere_names_an_address_that_reaches_it([Values("0.0.0.0", "::")] string listen)
    {
        using var listener = new TcpListener(IPAddress.Parse(listen), 0);
        if (listen == "::") listener.Server.DualMode = true;
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var place = Places(Options with { Listen = IPAddress.Parse(listen), NfsPort = port }, new WarningLog()).Of(Volume("owner", "gw1", null))!;
        Assert.That(place.Host, Is.Not.EqualTo(listen));
        using var client = new TcpClient();
        Assert.That(() => client.Connect(place.Host, place.Port), Throws.Nothing);
    }

    [TestCase("gw2", 60, true)]
    [TestCase("gw2", 1, false, Description = "its address may still be on the way")]
    [TestCase("gw1", 60, false, Description = "this gateway, which is about to serve it")]
    [TestCase(null, 60, false, Description = "nobody serves it: somebody will")]
    public void Clients_are_sent_away_once_the_volume_has_settled_elsewhere(string? owner, int seconds, bool expected)
    {
        var log = new WarningLog();
        var volume = Volume("standby", owner, "10.0.0.2:2049") with { EpochAge = TimeSpan.FromSeconds(seconds) };
        Assert.That(Places(Options, log).IsElsewhere(volume, IPAddress.Loopback), Is.EqualTo(expected));
        Assert.That(log.CountOf("gateway gw2 serves it at 10.0.0.2:2049"), Is.EqualTo(expected ? 1 : 0));
    }

    [TestCase("owner", false)]
    [TestCase("standby", true)]
    public void A_volume_is_at_the_address_of_the_cluster_and_is_waited_for_there(string roleForLeader, bool isRefused)
    {
        var plan = AddressPlan.Empty with { Record = new ServiceAddressRecord { Addresses = [new("10.0.0.50")], Leader = "first" } };
        var places = new VolumePlaces(Options, _ => Volume(roleForLeader, null, null), new WarningLog()) { Plan = () => plan };
        var volume = Volume("standby", "gw2", "10.0.0.2:2049") with { EpochAge = TimeSpan.FromHours(1) };
        Assert.That(places.Of(volume)?.ToString(), Is.EqualTo("10.0.0.50:2049"));
        Assert.That(places.IsElsewhere(volume, IPAddress.Loopback), Is.EqualTo(isRefused));
    }

    private static VolumePlaces Places(GatewayOptions options, WarningLog log) => new(options, _ => null, log);

    private static VolumeStatus Volume(string role, string? owner, string? address) => new()
    {
        Volume = "more",
        Gateway = "gw1",
        Role = role,
        Owner = owner,
        OwnerAddress = address,
        Epoch = 1,
        State = "serving",
        CommitIndex = 0,
        AppliedIndex = 0,
        CheckpointIndex = 0,
        Rows = 0,
        LeaseRemaining = TimeSpan.Zero,
        Space = default,
        WrittenBytes = 0,
        ReadBytes = 0,
        HealedSlices = 0,
        HealedBytes = 0,
        OrphansFreed = 0,
        ScrubbedBytes = 0,
        ScrubRounds = 0,
        Nodes = [],
    };
}
