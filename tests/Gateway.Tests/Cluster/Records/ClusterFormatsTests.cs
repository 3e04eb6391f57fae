using System.Text.Json.Nodes;
using Gateway.Cli.Printing;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Tests.Store;
using Gateway.Settings;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Records;

public sealed class ClusterFormatsTests
{
    private const string Format1 = """{"address":"10.0.0.1:2049"}""";
    private const string Format2 = """{"address":"10.0.0.1:2049","knowsQuotas":true}""";
    private const string Format99 = """{"address":"10.0.0.1:2049","knowsQuotas":true,"format":99,"version":"99.0","more":1}""";

    private static readonly FormatNeed History = new("history", 2);
    private static readonly FormatNeed Newest = new("the feature", FormatNeed.Newest);

    private ControlDirectory _directory = null!;
    private ManualTime _time = null!;

    private EmbeddedControlPlane Control => _directory.Control;

    [SetUp]
    public async Task CreateAsync()
    {
        (_directory, _time) = (new ControlDirectory(), new ManualTime());
        await SetAsync("cluster", $$"""{"format":1,"cluster":"{{Guid.Empty}}"}""");
    }

    [TearDown]
    public void Delete() => _directory.Dispose();

    [TestCase(Format1, false, false)]
    [TestCase(Format2, true, false)]
    [TestCase(Format99, true, true)]
    [TestCase("[]", false, false)]
    public async Task A_gateway_is_known_by_what_it_announces(string presence, bool knowsHistory, bool knowsNewest)
    {
        await using var other = await AnnounceAsync("a", presence);
        await using var formats = await StartAsync();

        Assert.That((formats.Allows(History), formats.Allows(Newest)), Is.EqualTo((knowsHistory, knowsNewest)));
    }

    [Test]
    public async Task A_stopped_gateway_counts_until_it_is_back_with_a_newer_version()
    {
        await using var formats = await StartAsync(stopped: "a");

        var refusal = (await Assert.ThrowsAsync<OperationException>(() => formats.RequireAsync(Newest, default)))!;
        Assert.That(refusal.Code, Is.EqualTo(ErrorCode.Conflict));
        Assert.That(refusal.Message, Is.EqualTo($"the feature needs Nasgate 0.{FormatNeed.Newest}, but gateway a (stopped) has an older version"));
        Assert.That(refusal.Hint, Does.Contain("nasgate gateway remove a"));
        Assert.That(await formats.TryRaiseAsync(Control, Newest, default), Is.False);
        Assert.That(await ClusterFormatAsync(), Is.EqualTo(1), "the older gateway may still start");

        await using var upgraded = await AnnounceAsync("a", Format99);
        await formats.RequireAsync(Newest, default);
        await UntilRaisedAsync();
    }

    [Test]
    public async Task A_stopped_gateway_is_remembered_across_a_restart_and_forgotten_after_a_day()
    {
        await (await StartAsync(stopped: "a")).DisposeAsync();
        await using var formats = await StartAsync();
        Assert.That(formats.Allows(Newest), Is.False);

        _time.Advance(ClusterFormats.Memory + TimeSpan.FromMinutes(2));
        await UntilRaisedAsync();
        Assert.That(formats.Allows(Newest));
    }

    [Test]
    public async Task Only_a_stopped_gateway_can_be_removed()
    {
        await using var running = await AnnounceAsync("c", Format99);
        await using var formats = await StartAsync(stopped: "a");
        Assert.That(() => formats.ForgetGatewayAsync("c", default), Throws.TypeOf<OperationException>().With.Message.Contains("is running"));

        await formats.ForgetGatewayAsync("a", default);
        await UntilRaisedAsync();
        Assert.That(formats.Processes.Select(process => process.Name), Is.EqualTo(["b", "c"]));
    }

    [Test]
    public async Task Only_the_members_of_a_volume_count_and_only_for_what_nodes_must_know()
    {
        foreach (var node in new[] { "n1", "n2", "retired" }) await SetAsync($"nodes/{node}", """{"address":"10.0.0.1:1"}""");
        await SetAsync("volumes/files", $$"""
            {"volumeId":"{{Guid.Empty}}","epoch":1,"ownerId":1,"ownerAddress":"","configGeneration":1,"leaseMilliseconds":2000,
             "members":[{"nodeId":"n1","incarnation":1},{"nodeId":"n2","incarnation":1},{"nodeId":"unregistered","incarnation":1}]}
            """);
        await VersionRecord.Own.PublishAsync(Control, "versions/nodes/n1", default);
        var versions = await ProcessVersions.ReadAsync(Control, default);

        Assert.That(versions.Allows(Newest));
        Assert.That(
            () => versions.Require(Newest with { OfNodes = true }),
            Throws.TypeOf<OperationException>().With.Message.EndsWith("but node n2 has an older version"));
        Assert.That(VersionText.Lines(versions.All).Last(), Is.EqualTo("an older version: node n2"));
    }

    [Test]
    public void Shares_are_stored_without_the_fields_that_older_gateways_refuse()
    {
        var (plain, mac) = (ShareOptions.Default("files"), ShareOptions.Default("files") with { MacModes = true });
        var (before, after) = (SharingRecords.Write([plain]), SharingRecords.Write([mac]));

        // The fields of commit aae9440. A new one needs an entry in RecordNeeds.
        Assert.That(JsonNode.Parse(before)!["shares"]![0]!.AsObject().Select(field => field.Key), Is.EquivalentTo(
            "name volume directory comment readOnly encrypt writeBack continuous hide streams accessBased keepInherited macOS timeMachine".Split(' ')));
        Assert.That(SharingRecords.ReadShares(new ControlValue(1, before))[0].GivesTheSameAs(plain));
        Assert.That(RecordNeeds.OfChange("shares", null, before), Is.Empty);
        Assert.That(RecordNeeds.OfChange("shares", before, after).Single().Feature, Does.Contain("macmodes"));
        Assert.That(RecordNeeds.OfChange("shares", after, after), Is.Empty, "it is in the record already");
        Assert.That(RecordNeeds.OfChange("exports", null, """{"exports":[]}""").Single().Format, Is.EqualTo(3));
    }

    [Test]
    public async Task Settings_that_an_older_gateway_cannot_read_are_refused()
    {
        await using var other = await AnnounceAsync("a", Format2);
        await using var formats = await StartAsync();
        await using var settings = new AdministrationStore(Control, new BackgroundLoops(_time), NullLogger.Instance) { Formats = formats };
        await settings.ChangeAsync(known => known with { Webhook = "sealed", Syslog = new("host") }, default);

        await Assert.ThrowsAsync<OperationException>(() => settings.ChangeAsync(known => known with { WebhookFormat = WebhookFormat.Teams }, default));
        await Assert.ThrowsAsync<OperationException>(() => settings.ChangeAsync(known => known with { Syslog = new("host", "", "pem") }, default));
        Assert.That((await settings.ReadAsync(default)).WebhookFormat, Is.Null);
    }

    [Test]
    public async Task An_import_neither_lowers_the_format_nor_replaces_versions()
    {
        await SetAsync("versions/nodes/n1", """{"format":4,"version":"before"}""");
        var export = ClusterDocument.Of(Guid.Empty, await Control.ListAsync("", default));
        await VersionRecord.Own.PublishAsync(Control, "versions/nodes/n1", default);
        await using (await StartAsync()) await UntilRaisedAsync();

        Assert.That(await ClusterImport.RunAsync(Control, Guid.Empty, export, overwrites: true, default), Is.Zero);
    }

    private Task<ClusterFormats> StartAsync() => ClusterFormats.StartAsync(Control, "b", new BackgroundLoops(_time), NullLogger.Instance, arePods: false, default);

    // A gateway of format 2 runs at the start, and then stops.
    private async Task<ClusterFormats> StartAsync(string stopped)
    {
        var (presence, key) = (await AnnounceAsync(stopped, Format2), VersionRecord.GatewayPrefix + stopped);
        var formats = await StartAsync();
        await UntilAsync(key, record => record["format"] is not null);
        await presence.DisposeAsync();
        await UntilAsync(key, record => record["stopped"] is not null);
        return formats;
    }

    private async Task<IControlPresence> AnnounceAsync(string name, string json) =>
        (await Control.AnnounceAsync($"gateways/{name}", json, TimeSpan.FromSeconds(10), default))!;

    private Task SetAsync(string key, string json) => SharingRecords.SetAsync(Control, key, json, default);

    private async Task<int> ClusterFormatAsync() => (int)JsonNode.Parse((await Control.ReadAsync("cluster", default))!.Json)!["format"]!;

    private Task UntilRaisedAsync() => UntilAsync("cluster", record => (int)record["format"]! == FormatNeed.Newest);

    private async Task UntilAsync(string key, Func<JsonNode, bool> holds)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await foreach (var view in Control.WatchAsync(key, patience.Token))
        {
            if (view.Values.TryGetValue(key, out var value) && holds(JsonNode.Parse(value.Json)!)) return;
        }
    }
}
