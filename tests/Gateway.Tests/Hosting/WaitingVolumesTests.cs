using Gateway.Cluster.Records;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Network.Sockets;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting;

/// <summary>Volumes whose nodes have not registered yet. Nobody listens at the addresses of those that have.</summary>
public sealed class WaitingVolumesTests
{
    private ControlDirectory _control = null!;
    private FileServer _server = null!;
    private GatewayVolumes _volumes = null!;

    [SetUp]
    public void SetUp()
    {
        _control = new ControlDirectory();
        var options = LocalGateway.Options(_control.Path) with { Replicas = 3 };
        _server = new FileServer(
            options, ControlDirectory.Secret(), _control.Users(), TimeProvider.System, NullLoggerFactory.Instance);
        _volumes = new GatewayVolumes(
            options, [], _control.Control, _server, new NoAddress(), new LinkTrust(ControlDirectory.Secret()),
            new BackgroundLoops(BootTimeProvider.Instance), NullLoggerFactory.Instance);
    }

    [TearDown]
    public async Task TearDown()
    {
        await _volumes.DisposeAsync();
        await _server.DisposeAsync();
        _control.Dispose();
    }

    [Test]
    public async Task A_volume_is_in_the_status_no_longer_than_somebody_waits_to_create_it()
    {
        using var request = new CancellationTokenSource();
        var creating = _volumes.CreateAsync("more", null, request.Token);
        await Eventually.HoldsAsync(() => WaitsOf("more").Contains("nodes to register", StringComparison.Ordinal));
        await request.CancelAsync();
        await Assert.ThatAsync(() => creating, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(_volumes.Statuses, Is.Empty);
    }

    [Test]
    public async Task A_volume_that_is_being_opened_stays_in_the_status_when_a_request_for_it_is_cancelled()
    {
        _volumes.Start();
        await Eventually.HoldsAsync(() => WaitsOf("files").Length > 0);
        using var request = new CancellationTokenSource();
        var creating = _volumes.CreateAsync("files", null, request.Token);
        Assert.That(_volumes.Statuses.Count(), Is.EqualTo(1));
        await request.CancelAsync();
        await Assert.ThatAsync(() => creating, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(WaitsOf("files"), Does.Contain("nodes to register").And.Contain("uses a different secret"));
    }

    [Test]
    public async Task A_volume_that_waits_for_a_node_holds_up_no_other()
    {
        await RegisterAsync("n1");
        await RecordAsync("a", "n1", "n9");
        await RecordAsync("b", "n1");
        _volumes.Start();
        await Eventually.HoldsAsync(() => _volumes.Find("b") is not null);
        await Eventually.HoldsAsync(() => WaitsOf("a").Contains("n9", StringComparison.Ordinal));
        await RecordAsync("c", "n1");
        await Eventually.HoldsAsync(() => _volumes.Find("c") is not null);
        Assert.That(_volumes.Find("a"), Is.Null);

        await RegisterAsync("n9");
        await Eventually.HoldsAsync(() => _volumes.Find("a") is not null);
        Assert.That(_volumes.Statuses.Select(status => status.Volume), Is.EqualTo(new[] { "a", "b", "c" }));
    }

    [Test]
    public async Task A_volume_that_is_deleted_while_it_waits_is_no_longer_in_the_status()
    {
        await RegisterAsync("n1");
        await RecordAsync("a", "n1", "n9");
        await RecordAsync("b", "n1");
        _volumes.Start();
        await Eventually.HoldsAsync(() => WaitsOf("a").Length > 0);
        await _volumes.DeleteAsync("a", force: true, default);
        await Eventually.HoldsAsync(() => _volumes.Statuses.All(status => status.Volume != "a"));

        await RecordAsync("a", "n1");
        await Eventually.HoldsAsync(() => _volumes.Find("a") is not null);
    }

    private string WaitsOf(string volume) => _volumes.Statuses.FirstOrDefault(status => status.Volume == volume)?.Waits ?? "";

    private Task RegisterAsync(string node) =>
        new NodeRegistry(_control.Control, NullLogger.Instance).RegisterAsync(node, new HostPort("127.0.0.1", 1), null, default);

    private async Task RecordAsync(string volume, params string[] nodes)
    {
        var record = VolumeRecord.Of(Guid.CreateVersion7(), nodes.Select(node => new VolumeMember(node, 0)), "127.0.0.1:1", 2000);
        Assert.That(await new VolumeRecords(_control.Control).CompareAndSetAsync(volume, 0, record, default), Is.Not.Null);
    }
}
