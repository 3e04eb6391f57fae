using System.Net;
using Gateway.Network.Addresses;
using Gateway.Replication.Tests.Store;
using Gateway.Tests.FileSystem;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Network.Addresses;

/// <summary>Addresses of the control plane, which come and go while volumes are served.</summary>
public sealed class RecordedAddressesTests : TreeFixture
{
    private static readonly IPAddress Address = IPAddress.Parse("10.0.0.50");
    private static readonly ServiceAddressRecord Record = new() { Addresses = [new("10.0.0.50")], Leader = "files" };

    private MemoryNetwork _network = null!;
    private ServiceAddresses _addresses = null!;

    [SetUp]
    public async Task SetUp()
    {
        var time = new ManualTime();
        _network = new MemoryNetwork(time) { Own = [new(IPAddress.Parse("10.0.0.1"), 24, "lan0")] };
        _addresses = new ServiceAddresses(new(), "gw1", IPAddress.Any, _network, _ => Tree, new BackgroundLoops(time), NullLogger.Instance);
        await _addresses.TakeAsync("files", default);
    }

    [TearDown]
    public async Task TearDown() => await _addresses.DisposeAsync();

    [Test]
    public async Task An_address_is_held_while_it_is_recorded_and_its_volume_is_served()
    {
        await FollowAsync(Record);
        var held = _addresses.Held.Single();
        Assert.That($"{held}", Is.EqualTo("10.0.0.50/24 on lan0"));
        await FollowAsync(Record);
        Assert.That((_network.Has(held), _network.Puts), Is.EqualTo((true, 1)), "an unchanged address is left alone");

        await FollowAsync(Record with { Leader = "more" });
        Assert.That(_network.Has(held), Is.False);
        await _addresses.TakeAsync("more", default);
        Assert.That(_addresses.Held, Has.Count.EqualTo(1));
        await FollowAsync(new ServiceAddressRecord());
        Assert.That(_addresses.Held, Is.Empty);

        await _addresses.ReleaseAsync("files", default);
        await FollowAsync(Record);
        Assert.That(_addresses.Held, Is.Empty);
    }

    [Test]
    public async Task A_gateway_that_cannot_hold_an_address_says_why_and_tries_again()
    {
        _network.Lack = "CAP_NET_RAW";
        await FollowAsync(Record);
        Assert.That(_addresses.SiteOf(Address)!.Problem, Is.EqualTo("the gateway lacks CAP_NET_RAW"));
        Assert.That(_addresses.Plan.CanHold("files") || _addresses.Plan.CanHold("more"), Is.False);

        (_network.Lack, _network.Refusal) = (null, "No buffer space available");
        await FollowAsync(Record);
        await _addresses.TakeAsync("more", default);
        Assert.That(_addresses.SiteOf(Address)!.Problem, Is.EqualTo("No buffer space available"));

        _network.Refusal = null;
        await FollowAsync(Record);
        Assert.That(_addresses.SiteOf(Address)!.Problem, Is.Null);
        Assert.That(_addresses.Held, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_gateway_without_a_link_cannot_hold_an_address_but_keeps_it_while_it_serves()
    {
        _network.IsUnplugged = true;
        await FollowAsync(Record);
        Assert.That((_addresses.SiteOf(Address)!.Problem, _addresses.Plan.CanHold("files"), _addresses.Held.Count), Is.EqualTo(("lan0 has no link", false, 1)));

        _network.IsUnplugged = false;
        await FollowAsync(Record);
        Assert.That((_addresses.Plan.CanHold("files"), _network.Puts), Is.EqualTo((true, 1)));
    }

    [Test]
    public async Task The_own_address_of_a_machine_is_never_given_a_lifetime()
    {
        _network.Own = [new(Address, 24, "lan0")];
        await FollowAsync(Record);
        Assert.That(_network.Puts, Is.Zero);
    }

    private Task FollowAsync(ServiceAddressRecord record) => _addresses.FollowAsync(record, IPAddress.Any);
}
