using System.Net;
using Gateway.Network.Addresses;
using Gateway.Network.Discovery;

namespace Gateway.Tests.Network.Discovery;

public sealed class LinkTests
{
    private static readonly HostAddress[] Machine =
    [
        new(IPAddress.Parse("10.0.0.5"), 24, "eth0"),
        new(IPAddress.Parse("10.0.0.50"), 24, "eth0", IsService: true),
        new(IPAddress.Parse("fd00::5"), 64, "eth0"),
        new(IPAddress.Parse("fd00::1234"), 64, "eth0") { IsTemporary = true },
        new(IPAddress.Parse("fe80::5"), 64, "eth0"),
        new(IPAddress.Parse("10.1.0.5"), 24, "eth1"),
    ];

    [TestCase("0.0.0.0", null, "eth0: 10.0.0.5 at 10.0.0.5; eth1: 10.1.0.5 at 10.1.0.5")]
    [TestCase("::", null, "eth0: 10.0.0.5 fd00::5 at 10.0.0.5; eth0: 10.0.0.5 fd00::5 at fe80::5; eth1: 10.1.0.5 at 10.1.0.5")]
    [TestCase("::", "10.0.0.50", "eth0: 10.0.0.50 at 10.0.0.50; eth0: 10.0.0.50 at ; eth1: 10.1.0.5 at 10.1.0.5")]
    [TestCase("10.1.0.5", null, "eth1: 10.1.0.5 at 10.1.0.5")]
    [TestCase("fd00::5", null, "eth0: fd00::5 at fd00::5")]
    [TestCase("127.0.0.1", null, "")]
    public void Each_link_gets_the_addresses_that_work_there(string listen, string? service, string expected) => Assert.That(
        string.Join("; ", Choose(listen, service).Select(link => $"{link.Device}: {string.Join(' ', link.Announced)} at {link.HttpAddress}")), Is.EqualTo(expected));

    [TestCase("10.0.0.200", true)]
    [TestCase("169.254.3.4", true)]
    [TestCase("fd00::9", true)]
    [TestCase("fe80::9%2", true)]
    [TestCase("10.1.0.9", false)]
    [TestCase("0.0.0.0", false)]
    [TestCase("2001:db8::1", false)]
    public void Neighbours_are_in_a_network_of_the_device(string address, bool isNeighbour) =>
        Assert.That(Choose("::", null).Any(link => link.Device == "eth0" && link.IsNeighbour(IPAddress.Parse(address))), Is.EqualTo(isNeighbour));

    private static IReadOnlyList<Link> Choose(string listen, string? service) => Link.Choose(
        PlayedLink.Offer with { Listen = IPAddress.Parse(listen), ServiceAddresses = service is null ? [] : [IPAddress.Parse(service)] }, [("eth0", 2), ("eth1", 3)], Machine);
}
