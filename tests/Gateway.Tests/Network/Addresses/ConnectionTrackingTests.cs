using System.Net;
using Gateway.Network.Addresses;

namespace Gateway.Tests.Network.Addresses;

/// <summary>The messages of a little-endian machine, by linux/netfilter/nfnetlink_conntrack.h.</summary>
public sealed class ConnectionTrackingTests
{
    // From 10.0.0.1:700 to 10.96.0.5:2049, which NAT sends to 10.244.1.7.
    private const string Original = "34000180 14000180 08000100 0A000001 08000200 0A600005" + Ports;
    private const string Reply = "34000280 14000180 08000100 0AF40107 08000200 0A000001" + ReplyPorts;
    private const string Ports = "1C000280 05000100 06000000 06000200 02BC0000 06000300 08010000";
    private const string ReplyPorts = "1C000280 05000100 06000000 06000200 08010000 06000300 02BC0000";
    private const string Status = "08000300 000001AE";
    private const string Id = "08000C00 12345678";
    private const string Lifetime = "08000700 0000000A";

    private static readonly IPEndPoint Client = IPEndPoint.Parse("10.0.0.1:700");
    private static readonly IPEndPoint Service = IPEndPoint.Parse("10.96.0.5:2049");

    [TestCase(""), TestCase("06001200 00070000")]
    public void An_entry_is_named_by_its_tuple_id_and_zone(string zone)
    {
        var entry = ConnectionTracking.Read(Bytes("02000000", Original, Reply, zone, Status, Id), Service.Equals)!;

        Assert.That((entry.Ends, entry.Target, entry.IsTcp), Is.EqualTo((new ClientConnection(Service, Client), IPAddress.Parse("10.244.1.7"), true)));
        Assert.That(entry.Key, Is.EqualTo(Bytes("02000000", Original, Id, zone)));
    }

    [Test]
    public void UDP_is_listed_too() =>
        Assert.That(ConnectionTracking.Read(Bytes("02000000", (Original + Reply).Replace("06000000", "11000000")), _ => true)?.IsTcp, Is.False);

    [Test]
    public void Other_ends_protocols_without_ports_and_cut_tuples_are_skipped()
    {
        const string Icmp = "2C000180 14000180 08000100 0A000001 08000200 0A600005 14000280 05000100 01000000 06000400 00010000";

        Assert.That(ConnectionTracking.Read(Bytes("02000000", Original, Reply), Client.Equals), Is.Null);
        Assert.That(ConnectionTracking.Read(Bytes("02000000", Icmp), _ => true), Is.Null);
        Assert.That(ConnectionTracking.Read(Bytes("02000000", Original).AsSpan(0, 30), _ => true), Is.Null);
    }

    [Test]
    public void A_translation_has_both_tuples_a_lifetime_and_the_source()
    {
        var (key, request) = ConnectionTracking.Translation(Client, Service, IPAddress.Parse("10.1.2.3"));

        Assert.That(key, Is.EqualTo(Bytes("02000000", Original)));
        Assert.That(request, Is.EqualTo(Bytes(
            "90000000 0001 0504 01000000 00000000", "02000000", Original, Reply.Replace("0AF40107", "0A600005"), Lifetime, "0C000680 08000100 0A010203")));
    }

    [Test]
    public void IPv6_has_attributes_of_its_own()
    {
        const string Net = "FD000000 00000000 00000000 000000";
        var (from, to) = (IPEndPoint.Parse("[fd00::1]:700"), IPEndPoint.Parse("[fd00::2]:2049"));
        var body = Bytes(
            "0A000000", $"4C000180 2C000180 14000300 {Net}01 14000400 {Net}02", Ports,
            $"4C000280 2C000180 14000300 {Net}02 14000400 {Net}01", ReplyPorts, Lifetime, $"18000680 14000400 {Net}03");

        Assert.That(ConnectionTracking.Translation(from, to, IPAddress.Parse("fd00::3")).Request[16..], Is.EqualTo(body));
        var entry = ConnectionTracking.Read(body, to.Equals)!;
        Assert.That((entry.Ends, entry.Target), Is.EqualTo((new ClientConnection(to, from), to.Address)));
    }

    private static byte[] Bytes(params string[] parts) => Convert.FromHexString(string.Concat(parts).Replace(" ", ""));
}
