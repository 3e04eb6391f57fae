using Gateway.Administration.Operations.Volumes;
using Gateway.Cluster.Records;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Tests.Hosting;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Administration.Operations.Volumes;

/// <summary>Operations on a gateway that owns no volume.</summary>
public sealed class VolumeOperationsTests
{
    private ControlDirectory _control = null!;
    private FileServer _server = null!;
    private GatewayVolumes _volumes = null!;

    private VolumeOperations Volumes => new(_volumes);

    [SetUp]
    public void SetUp()
    {
        _control = new ControlDirectory();
        var options = LocalGateway.Options(_control.Path);
        _server = new FileServer(options, ControlDirectory.Secret(), _control.Users(), TimeProvider.System, NullLoggerFactory.Instance);
        _volumes = new GatewayVolumes(
            options, [new NodeAddress("n1", "127.0.0.1", 1)], _control.Control, _server, new NoAddress(),
            new LinkTrust(ControlDirectory.Secret()), new BackgroundLoops(BootTimeProvider.Instance), NullLoggerFactory.Instance);
    }

    [TearDown]
    public async Task TearDown()
    {
        await _volumes.DisposeAsync();
        await _server.DisposeAsync();
        _control.Dispose();
    }

    [Test]
    public async Task A_volume_is_created_once_with_the_known_nodes()
    {
        await Volumes.AddAsync("more", null, default);
        var created = (await new VolumeRecords(_control.Control).ReadAsync("more", default))!.Record;
        Assert.That((created.Epoch, created.Members.Single().NodeId), Is.EqualTo((0UL, "n1")));

        await Assert.ThatAsync(() => Volumes.AddAsync("more", null, default), Fails.With(ErrorCode.AlreadyExists));
        Assert.That((await new VolumeRecords(_control.Control).ReadAsync("more", default))!.Record.VolumeId, Is.EqualTo(created.VolumeId));
    }

    [Test]
    public async Task An_invalid_name_is_refused([Values("", "More", "1st", "a/b", "..", "a b", "abcdefghijabcdefghijabcdefghijabc")] string name)
    {
        await Assert.ThatAsync(() => Volumes.AddAsync(name, null, default), Fails.With(ErrorCode.Invalid));
        await Assert.ThatAsync(() => Volumes.AbandonAsync(name, default), Fails.With(ErrorCode.NotFound));
        Assert.That((await _control.Control.ListAsync("volumes/", default)).Values, Is.Empty);
    }

    // A provisioner takes "not found" as proof that the volume is gone.
    [Test]
    public async Task A_volume_that_this_gateway_has_not_opened_yet_is_not_reported_as_missing()
    {
        await Assert.ThatAsync(() => Volumes.MoveAsync("more", "gw2", default), Fails.With(ErrorCode.NotFound));
        await Volumes.AddAsync("more", null, default);
        await Assert.ThatAsync(() => Volumes.MoveAsync("more", "gw2", default), Fails.With(ErrorCode.Unavailable));
    }

    [Test]
    public async Task A_standby_names_the_owner([Values(null, "/files")] string? path)
    {
        var (heal, verify) = (new HealOperations(_volumes, _server), new VerifyOperations(_volumes, _server));
        await Volumes.AddAsync("files", null, default);
        _volumes.Start();
        await Eventually.HoldsAsync(() => _volumes.Find("files") is not null);
        await Assert.ThatAsync(() => heal.RunAsync("files", path, now: false, default), Fails.With(ErrorCode.Unavailable, "ask the one that does"));

        const string serving = """{ "gateway": "gw2", "epoch": 1, "addresses": ["10.0.0.2:2049"] }""";
        Assert.That(await _control.Control.CompareAndSetAsync("alive/volumes/files", 0, serving, default), Is.Not.Null);
        await Eventually.HoldsAsync(() => _volumes.Find("files")!.Status.Owner == "gw2");
        await Assert.ThatAsync(() => heal.RunAsync("files", path, now: false, default), Fails.With(ErrorCode.Unavailable, "ask gw2"));
        await Assert.ThatAsync(() => verify.RunAsync("files", path, null, default), Fails.With(ErrorCode.Unavailable, "ask gw2"));
    }

    [Test]
    public async Task A_joining_node_is_registered_before_the_change_is_requested()
    {
        var registry = new NodeRegistry(_control.Control, NullLogger.Instance);
        await NodeOperations.WithAddressAsync(
            registry, "n4", "10.0.0.4:7001", isDryRun: false, async () => Assert.That(await registry.FindAsync("n4", default), Is.Not.Null), default);

        // Neither a refusal nor a dry run leaves anything.
        foreach (var node in (string[])["n4", "n5"])
        {
            await NodeOperations.WithAddressAsync(registry, node, "10.0.0.5:7001", isDryRun: true, () => Task.CompletedTask, default);
            await Assert.ThatAsync(
                () => NodeOperations.WithAddressAsync(registry, node, "10.0.0.5:7001", isDryRun: false, () => throw OperationException.Conflict("no"), default),
                Fails.With(ErrorCode.Conflict, "no"));
        }

        await using var places = new NodePlaces(_control.Control, new BackgroundLoops(TimeProvider.System), NullLogger.Instance);
        var nodes = new KnownNodes([], registry, places);
        Assert.That((await nodes.FindAsync("n4", default))?.Connector.Address, Is.EqualTo("10.0.0.4:7001"));
        Assert.That(await nodes.FindAsync("n5", default), Is.Null);
    }
}
