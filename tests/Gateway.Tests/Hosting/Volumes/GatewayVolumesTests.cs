using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Quorum;
using Gateway.Replication.Standby;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Nfs.Rpc;
using Gateway.Tests.Smb;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting.Volumes;

/// <summary>Nodes from the settings, and the volumes that are created on them. Nobody listens at their addresses.</summary>
public sealed class GatewayVolumesTests
{
    private static readonly NodeAddress[] Nodes =
        [new("n1", "127.0.0.1", 1), new("n2", "127.0.0.1", 1), new("w1", "127.0.0.1", 1) { Witness = true }];

    private readonly WarningLog _log = new();
    private ControlDirectory _control = null!;
    private ILoggerFactory _loggers = null!;
    private FileServer _server = null!;
    private GatewayVolumes _volumes = null!;

    [SetUp]
    public void SetUp()
    {
        _control = new ControlDirectory();
        _loggers = LoggerFactory.Create(builder => builder.AddProvider(new Provider(_log)));
        var options = LocalGateway.Options(_control.Path);
        _server = new FileServer(
            options, ControlDirectory.Secret(), _control.Users(), TimeProvider.System, NullLoggerFactory.Instance);
        _volumes = new GatewayVolumes(
            options, Nodes, _control.Control, _server, new NoAddress(), new LinkTrust(ControlDirectory.Secret()),
            new BackgroundLoops(BootTimeProvider.Instance), _loggers);
    }

    [TearDown]
    public async Task TearDown()
    {
        await _volumes.DisposeAsync();
        await _server.DisposeAsync();
        _loggers.Dispose();
        _control.Dispose();
    }

    [Test]
    public async Task A_volume_is_made_with_the_witness_that_the_settings_name()
    {
        await _volumes.CreateAsync("more", null, default);
        var made = (await new VolumeRecords(_control.Control).ReadAsync("more", default))!.Record;
        Assert.That(
            made.Members.Select(member => (member.NodeId, member.Witness)),
            Is.EqualTo(new[] { ("n1", false), ("n2", false), ("w1", true) }));
        await _volumes.CreateAsync("other", null, default);
        Assert.That(_log.CountOf("stays so"), Is.Zero);
    }

    [Test]
    public async Task Of_a_volume_that_has_the_nodes_in_other_roles_that_is_said()
    {
        var members = new[] { new VolumeMember("n1", 0), new VolumeMember("n2", 0) { Witness = true }, new VolumeMember("w1", 0) };
        var record = VolumeRecord.Of(new Guid("0c7a6a26-91a3-4d3c-8e3b-6fd1b8f0a001"), members, "127.0.0.1:1", 2000);
        Assert.That(await new VolumeRecords(_control.Control).CompareAndSetAsync("files", 0, record, default), Is.Not.Null);
        _volumes.Start();
        await Eventually.HoldsAsync(() => _log.CountOf("w1 of volume files is not a witness") == 1);
        Assert.That(_log.CountOf("n2 of volume files is a witness"), Is.EqualTo(1));
        Assert.That(_log.CountOf("n1 of volume files"), Is.Zero);
    }

    [Test]
    public async Task A_record_that_cannot_be_read_is_said_and_opened_when_it_can()
    {
        var control = _control.Control;
        var typo = await control.CompareAndSetAsync("volumes/more", 0, "[]", default);
        _volumes.Start();
        await Eventually.HoldsAsync(() => _log.CountOf("The record of volume more cannot be read") == 1);
        await _volumes.CreateAsync("other", null, default);
        await Eventually.HoldsAsync(() => _volumes.Find("other") is not null);
        Assert.That(_volumes.Find("more"), Is.Null);
        Assert.That(await control.DeleteAsync("volumes/more", typo!.Version, default));
        await _volumes.CreateAsync("more", null, default);
        await Eventually.HoldsAsync(() => _volumes.Find("more") is not null);
    }

    [Test]
    public async Task A_volume_that_was_deleted_is_closed_wherever_it_was_open_and_its_name_is_free()
    {
        await _volumes.CreateAsync("files", null, default);
        await _volumes.CreateAsync("more", null, default);
        _volumes.Start();
        await Eventually.HoldsAsync(() => _volumes.Find("more") is not null && _volumes.Find("files") is not null);
        var lifecycle = _volumes.Find("more")!;
        await Assert.ThatAsync(() => _volumes.DeleteAsync("more", force: false, default), Fails.With(ErrorCode.Conflict, "no gateway serves volume more"));
        Assert.That(_volumes.Find("more"), Is.SameAs(lifecycle));

        // Deletes the volume like another gateway.
        await Eventually.HoldsAsync(() => Directory.Exists(RowsOf(lifecycle)));
        Assert.That(await new DeletedVolumes(_control.Control).DeleteAsync("more", default), Is.EqualTo(lifecycle.VolumeId));
        await _volumes.CreateAsync("more", null, default);
        await Eventually.HoldsAsync(() => _volumes.Find("more") is { } found && found != lifecycle);
        Assert.That(_volumes.Find("more")!.VolumeId, Is.Not.EqualTo(lifecycle.VolumeId));
        Assert.That(Directory.Exists(RowsOf(lifecycle)), Is.False);

        await _volumes.DeleteAsync("more", force: true, default);
        Assert.That(_volumes.Find("more"), Is.Null);
        Assert.That(_server.PathsOf("more"), Is.Empty);
        await Assert.ThatAsync(() => _volumes.DeleteAsync("more", force: true, default), Fails.With(ErrorCode.NotFound));
        await Assert.ThatAsync(() => _volumes.DeleteAsync("files", force: true, default), Fails.With(ErrorCode.Conflict, "the only volume"));
        Assert.That(_volumes.Find("files"), Is.Not.Null);
    }

    [Test]
    public async Task A_record_that_is_missing_without_a_deletion_closes_nothing_and_is_not_made_anew()
    {
        await _volumes.CreateAsync("files", null, default);
        await _volumes.CreateAsync("more", null, default);
        _volumes.Start();
        await Eventually.HoldsAsync(() => _volumes.Find("more") is not null);
        var value = (await _control.Control.ReadAsync("volumes/more", default))!;
        Assert.That(await _control.Control.DeleteAsync("volumes/more", value.Version, default));
        await _volumes.CreateAsync("other", null, default);
        await Eventually.HoldsAsync(() => _volumes.Find("other") is not null);
        Assert.That(_volumes.Find("more"), Is.Not.Null);
        Assert.That(await _control.Control.ReadAsync("volumes/more", default), Is.Null);
    }

    [Test]
    public async Task What_was_deleted_while_a_gateway_was_down_is_removed_at_its_start()
    {
        await _volumes.CreateAsync("files", null, default);
        await _volumes.CreateAsync("more", null, default);
        var deleted = new DeletedVolumes(_control.Control);
        var id = (await deleted.DeleteAsync("more", default))!.Value;
        foreach (var node in Nodes) await deleted.NoteNotifiedAsync(id, node.Node, default);
        var rows = Directory.CreateDirectory(Path.Combine(_control.Path, "gateway", "rows", $"{id}")).FullName;
        _volumes.Start();
        await Eventually.HoldsAsync(() => _volumes.Find("files") is not null);
        Assert.That(Directory.Exists(rows), Is.False);
        Assert.That(_volumes.Find("more"), Is.Null);
        Assert.That(
            (await deleted.ListAsync(default)).Single().Left, Has.Count.EqualTo(3), "It may have ended after its links had made empty copies.");
    }

    private string RowsOf(VolumeLifecycle lifecycle) => Path.Combine(_control.Path, "gateway", "rows", $"{lifecycle.VolumeId}");

    private sealed class Provider(ILogger logger) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => logger;

        public void Dispose()
        {
            // The log is used after this is disposed.
        }
    }
}
