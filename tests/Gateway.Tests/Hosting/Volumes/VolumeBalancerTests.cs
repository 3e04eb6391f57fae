using Gateway.Cluster.Records;
using Gateway.Hosting.Volumes;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Standby;
using Gateway.Replication.Tests.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting.Volumes;

/// <summary>Three gateways on one control plane. At first gw1 owns three busy volumes: the leading one, and two with own addresses.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class VolumeBalancerTests : IAsyncDisposable
{
    private static readonly ServiceAddressRecord Record =
        new() { Addresses = [new("10.0.0.50"), new("10.0.0.51", "a"), new("10.0.0.52", "b")], Leader = "files" };

    private AddressPlan _plan =
        new([], Record, [.. Record.Addresses.Select(address => KeyValuePair.Create(address.Ip, new AddressSite(null, "eth0")))]);

    private readonly string _directory = Directory.CreateTempSubdirectory("nasgate-balance").FullName;
    private readonly ManualTime _time = new();
    private readonly Dictionary<string, string> _owners = new() { ["files"] = "gw1", ["a"] = "gw1", ["b"] = "gw1" };
    private readonly List<string> _moves = [];
    private readonly EmbeddedControlPlane _control;
    private readonly VolumeBalancer[] _gateways;
    private string? _preferring;
    private string? _closed;
    private long _minutes;

    public VolumeBalancerTests()
    {
        _control = EmbeddedControlPlane.Open(_directory);
        _gateways = [Open("gw1"), Open("gw2"), Open("gw3")];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var gateway in _gateways) await gateway.DisposeAsync();
        _control.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Volumes_with_their_own_addresses_spread_one_an_hour_and_then_stay()
    {
        await RunAsync(hours: 4);
        Assert.That(_moves, Is.EqualTo(["20: a to gw2", "80: b to gw3"]));
    }

    [Test]
    public async Task Volumes_with_Kubernetes_Services_spread_too()
    {
        _plan = AddressPlan.Empty with { Services = [new("a", "nasgate-a", "storage"), new("b", "nasgate-b", "storage")] };
        await RunAsync(hours: 4);
        Assert.That(_moves, Is.EqualTo(["20: a to gw2", "80: b to gw3"]));
    }

    [Test]
    public async Task A_preferred_gateway_and_maintenance_are_respected()
    {
        (_preferring, _closed) = ("a", "gw2");
        await RunAsync(hours: 3);
        Assert.That(_moves, Is.EqualTo(["20: b to gw3"]));
    }

    [Test]
    public async Task Nothing_moves_or_is_published_while_the_setting_is_off()
    {
        await RunAsync(hours: 0.1);
        await new BalanceRecord { On = false }.TryReplaceAsync(_control, null, default);
        await RunAsync(hours: 2);
        Assert.That(_moves, Is.Empty);
        Assert.That((await _control.ListAsync("alive/", default)).Values, Is.Empty);
    }

    private async Task RunAsync(double hours)
    {
        for (var end = _minutes + hours * 60; _minutes < end;)
        {
            _time.Advance(VolumeBalancer.Period);
            _minutes += (long)VolumeBalancer.Period.TotalMinutes;
            foreach (var gateway in _gateways) await gateway.StepAsync(default);
        }
    }

    private VolumeBalancer Open(string name) => new(name, _control, _time, NullLogger.Instance)
    {
        Volumes = () => _owners.Select(volume => VolumeStatus.Starting(volume.Key) with
        {
            Role = volume.Value == name ? "owner" : "standby",
            Owner = volume.Value,
            Wanted = volume.Key == _preferring ? "gw1" : null,
            ReadBytes = _minutes * 60 * (50 << 20),
        }),
        Plan = () => _plan,
        IsClosed = gateway => gateway == _closed,
        Move = (move, _) =>
        {
            Assert.That(_owners[move.Volume], Is.EqualTo(name));
            _owners[move.Volume] = move.To;
            _moves.Add($"{_minutes}: {move.Volume} to {move.To}");
            return Task.FromResult(MoveOutcome.Moved);
        },
    };
}
