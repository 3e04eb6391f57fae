using System.Net;
using Gateway.Network.Addresses;

namespace Gateway.Tests.Network.Addresses;

public sealed class HostFactsTests
{
    private static readonly HostFacts Host = new(
        IPAddress.IPv6Any,
        [
            Own("127.0.0.1", 8, "lo"), Own("10.0.0.1", 24, "lan0"), Own("10.0.0.2", 24, "lan1"), Own("172.16.5.1", 20, "lan2"),
            Own("192.0.2.0", 31, "link"), Own("fd00::1", 64, "lan0"), Own("fe80::1", 64, "lan0"), Own("fd01::7", 128, "lan2"),
            Own("10.0.0.50", 24, "lan0") with { IsService = true }, Own("10.9.0.50", 24, "lan0") with { IsService = true },
        ],
        null);

    [TestCase("10.0.0.60", null, null, "10.0.0.0/24 lan0")]
    [TestCase("10.0.0.60", 24, "lan1", "10.0.0.0/24 lan1")]
    [TestCase("10.0.0.60", null, "eth7", "10.0.0.0/24 lan0", Description = "the device's name on another machine")]
    [TestCase("10.0.0.50", null, null, "10.0.0.0/24 lan0", Description = "held already, or left by a killed gateway")]
    [TestCase("172.16.0.255", null, null, "172.16.0.0/20 lan2")]
    [TestCase("192.0.2.1", null, null, "192.0.2.0/31 link")]
    [TestCase("fd00::ffff:ffff:ffff:ffff", null, null, "fd00::/64 lan0")]
    [TestCase("fd01::50", 64, null, "fd01::/64 lan2")]
    public void Device_and_prefix_are_those_of_the_own_address(string address, int? prefix, string? device, string expected)
    {
        var site = Host.Locate(new RecordedAddress(address, null, prefix, device));
        Assert.That($"{site.Network} {site.Device}{site.Problem}", Is.EqualTo(expected));
    }

    [TestCase("10.0.0.2", null, "machine's own address")]
    [TestCase("10.9.0.51", null, "none of the machine's networks (10.0.0.0/24, 172.16.0.0/20, 192.0.2.0/31)")]
    [TestCase("10.0.0.0", null, "network address of 10.0.0.0/24")]
    [TestCase("fd00::", null, "network address of fd00::/64")]
    [TestCase("172.16.15.255", null, "broadcast address of 172.16.0.0/20")]
    [TestCase("10.0.0.60", 16, "is 10.0.0.0/24, not a /16")]
    [TestCase("fd01::50", null, "as in fd01::50/64")]
    public void An_address_that_does_not_fit_is_refused(string address, int? prefix, string expected) =>
        Assert.That(Refusal(Host, new RecordedAddress(address, null, prefix)), Does.Contain(expected));

    [TestCase("10.0.0.1", "10.0.0.60", "only on 10.0.0.1; restart it with --listen 0.0.0.0")]
    [TestCase("0.0.0.0", "fd00::50", "only on IPv4; restart it with --listen ::")]
    public void The_gateway_must_listen_on_all_addresses_of_the_family(string listen, string address, string expected) =>
        Assert.That(Refusal(Host with { Listen = IPAddress.Parse(listen) }, new RecordedAddress(address)), Does.EndWith(expected));

    [Test]
    public void A_machine_without_neighbours_gets_the_advice_for_clouds() => Assert.That(
        Refusal(Host with { Addresses = [Own("10.128.0.2", 32, "ens4")] }, new RecordedAddress("10.128.0.50", null, 20)),
        Does.Contain("as in a cloud").And.Contain("--on-acquire"));

    [TestCase("000001ffffffffff", null)]
    [TestCase("0000000000002400", "CAP_NET_ADMIN")]
    [TestCase("0000000000000400", "CAP_NET_ADMIN and CAP_NET_RAW")]
    public void Missing_capabilities_are_named(string effective, string? expected) =>
        Assert.That(NetworkPrivileges.FindLack(["CapPrm:\t000001ffffffffff", $"CapEff:\t{effective}"]), Is.EqualTo(expected));

    [TestCase("Amazon EC2", true, 1, "Amazon EC2")]
    [TestCase("Amazon EC2", false, 1, null, Description = "a bridge or veth")]
    [TestCase("Amazon EC2", true, 2, null, Description = "sysfs of another namespace")]
    [TestCase("QEMU", true, 1, null)]
    public void A_cloud_is_known_by_its_DMI_strings(string vendor, bool isHardware, byte last, string? expected)
    {
        var sysfs = Directory.CreateTempSubdirectory("nasgate-sysfs");
        try
        {
            File.WriteAllText(Path.Combine(sysfs.CreateSubdirectory("class/dmi/id").FullName, "sys_vendor"), vendor + "\n");
            var device = sysfs.CreateSubdirectory("class/net/eth0");
            File.WriteAllText(Path.Combine(device.FullName, "address"), "0a:00:00:00:00:01\n");
            if (isHardware) device.CreateSubdirectory("device");
            Assert.That(CloudSigns.Find(sysfs.FullName, "eth0", [10, 0, 0, 0, 0, last]), Is.EqualTo(expected));
        }
        finally
        {
            sysfs.Delete(recursive: true);
        }
    }

    [Test]
    public void The_kernel_lists_the_loopback_address_as_permanent() =>
        Assert.That(HostAddresses.List(), Does.Contain(Own("127.0.0.1", 8, "lo")));

    [TestCase("10.0.0.50", 24, 6u, true)]
    [TestCase("fd00::50", 64, 3600u, false)]
    public void A_service_address_is_known_by_its_lifetime(string address, int prefix, uint seconds, bool isService)
    {
        var message = RouteMessage.Put(new ServiceAddress(["files"], IPAddress.Parse(address), prefix, "eth0"), 7, seconds, 1);
        Assert.That(
            HostAddresses.Read(message.AsSpan(RouteMessage.HeadBytes), index => $"eth{index}"),
            Is.EqualTo(Own(address, prefix, "eth7") with { IsService = isService }));
    }

    [Test]
    public void Only_a_host_that_claims_the_address_answers_a_probe()
    {
        byte[] hardware = [2, 0, 0, 0, 0, 9];
        var (v4, v6) = (IPAddress.Parse("10.0.0.50"), IPAddress.Parse("fd00::50"));
        Assert.That(NeighbourProbe.ReadAnswer(NeighbourAnnouncement.Arp(v4, hardware, isReply: true), v4), Is.EqualTo(hardware));
        Assert.That(NeighbourProbe.ReadAnswer(NeighbourAnnouncement.Advertisement(v6, hardware).AsSpan(40), v6), Is.EqualTo(hardware));
        Assert.That(NeighbourProbe.ReadAnswer(NeighbourProbe.Arp(v4, hardware), v4), Is.Null);
        Assert.That(NeighbourProbe.ReadAnswer(NeighbourProbe.Solicit(v6).AsSpan(40), v6), Is.Null);
        Assert.That(NeighbourProbe.ReadAnswer([136, 0], v6), Is.Null);
    }

    private static HostAddress Own(string address, int prefix, string device) => new(IPAddress.Parse(address), prefix, device);

    private static string Refusal(HostFacts host, RecordedAddress address)
    {
        var site = host.Locate(address);
        Assert.That(site.Device, Is.Null);
        return $"{site.Problem}; {site.Advice}";
    }
}
