using System.Text.Json.Nodes;
using Gateway.Cluster.Records;
using Gateway.EtcdServer;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Gateway.Replication.Tests.Control.Etcd;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Records;

public sealed class ClusterImportTests
{
    private const string Id = "6f1d7a35-4fd0-4b8c-bc60-0b6f1f0a6c01";

    private static readonly Guid Cluster = new("00112233-4455-6677-8899-aabbccddeeff");

    private ControlDirectory _directory = null!;

    private IControlPlane Control => _directory.Control;

    [SetUp]
    public void SetUp() => _directory = new ControlDirectory();

    [TearDown]
    public void TearDown() => _directory.Dispose();

    [Test]
    public async Task What_was_exported_comes_to_etcd_and_back()
    {
        await SetAsync("volumes/files", Volume(ulong.MaxValue, 3));
        await SetAsync("users", "{\"users\":[{\"name\":\"ann\",\"uid\":1000,\"gid\":100,\"secret\":\"AA==\"}]}");
        await using var presence = await Control.AnnounceAsync("gateways/gw1", "{}", TimeSpan.FromSeconds(1), default);
        var text = ClusterDocument.Of(Cluster, await Control.ListAsync("", default)).Format();
        Assert.That(text, Does.Contain("18446744073709551615").And.Not.Contain("gw1"));

        await using var etcd = await EtcdCluster.StartAsync();
        using var there = new EtcdControlPlane(
            PatientOptions.For(etcd.Addresses), Cluster, BootTimeProvider.Instance, NullLogger.Instance);
        Assert.That(await ClusterImport.RunAsync(there, Cluster, ClusterDocument.Parse(text), false, default), Is.EqualTo(2));
        var back = ClusterDocument.Of(Cluster, await there.ListAsync("", default)).Format();
        Assert.That(back, Is.EqualTo(text));
    }

    [Test]
    public async Task Done_again_it_writes_only_what_is_missing()
    {
        var document = Document(("a", "{\"x\":1}"), ("b", "{\"y\":2}"));
        await SetAsync("a", "{ \"x\" : 1 }");
        Assert.That(await ImportAsync(document), Is.EqualTo(1));
        Assert.That(await ImportAsync(document), Is.Zero);
    }

    [Test]
    public async Task Other_values_are_replaced_only_when_that_is_asked_for()
    {
        await SetAsync("a", "{\"x\":0}");
        await SetAsync("c", "{}");
        var document = Document(("a", "{\"x\":1}"), ("b", "{}"));
        Assert.That(() => ImportAsync(document), Throws.TypeOf<StartException>().With.Message.Contains("different values: a;"));
        Assert.That(await Control.ReadAsync("b", default), Is.Null);
        Assert.That(await ImportAsync(document, overwrites: true), Is.EqualTo(2));
        Assert.That((await Control.ReadAsync("a", default))!.Json, Does.Contain("1"));
        Assert.That(await Control.ReadAsync("c", default), Is.Not.Null);
    }

    [TestCase(4ul, 9ul)]
    [TestCase(6ul, 2ul)]
    public async Task A_volume_never_becomes_older(ulong epoch, ulong generation)
    {
        await SetAsync("volumes/files", Volume(5, 3));
        var document = Document(("volumes/files", Volume(epoch, generation)), ("a", "{}"));
        Assert.That(
            () => ImportAsync(document, overwrites: true),
            Throws.TypeOf<StartException>().With.Message.Contains($"epoch 5 and generation 3, but the file has {epoch} and {generation}"));
        Assert.That(await Control.ReadAsync("a", default), Is.Null);
    }

    [Test]
    public async Task A_volume_may_become_newer()
    {
        await SetAsync("volumes/files", Volume(5, 3));
        Assert.That(await ImportAsync(Document(("volumes/files", Volume(6, 3))), overwrites: true), Is.EqualTo(1));
    }

    [Test]
    public async Task A_volume_that_was_deleted_does_not_come_back()
    {
        await SetAsync("deleted/" + Id, "{}");
        var record = Volume(5, 3);
        Assert.That(
            () => ImportAsync(Document(("volumes/more", record)), overwrites: true),
            Throws.TypeOf<StartException>().With.Message.Contains("volumes/more belongs to a volume that has since been deleted"));

        // The file also contains the deletion, which was interrupted before it took effect.
        Assert.That(await ImportAsync(Document(("volumes/more", record), ("deleted/" + Id, "{}"))), Is.EqualTo(1));
    }

    [TestCase("gateways/gw1")]
    [TestCase("alive/files")]
    public async Task While_a_gateway_runs_nothing_is_imported(string presence)
    {
        await using var running = await Control.AnnounceAsync(presence, "{}", TimeSpan.FromSeconds(1), default);
        Assert.That(() => ImportAsync(Document(("a", "{}"))), Throws.TypeOf<StartException>().With.Message.Contains(presence));
    }

    [Test]
    public void Another_cluster_is_refused() =>
        Assert.That(
            async () => await ClusterImport.RunAsync(Control, Guid.Empty, Document(("a", "{}")), false, default),
            Throws.TypeOf<StartException>().With.Message.Contains("secret"));

    [TestCase("", "line 1")]
    [TestCase("[]", "a single object")]
    [TestCase("null", "a single object")]
    [TestCase("{\"format\":2}", "\"format\"")]
    [TestCase("{\"format\":{}}", "\"format\"")]
    [TestCase("{\"format\":1,\"cluster\":\"x\",\"values\":{}}", "\"cluster\"")]
    [TestCase("{\"format\":1,\"cluster\":5,\"values\":{}}", "\"cluster\"")]
    [TestCase("{\"format\":1,\"cluster\":\"00112233-4455-6677-8899-aabbccddeeff\"}", "\"values\"")]
    [TestCase("{\"format\":1,\"cluster\":\"00112233-4455-6677-8899-aabbccddeeff\",\"values\":[]}", "\"values\"")]
    [TestCase("{\"format\":1,\"cluster\":\"00112233-4455-6677-8899-aabbccddeeff\",\"values\":{\"a\":null}}", "\"a\" is null")]
    [TestCase("{\"format\":1,\"cluster\":\"00112233-4455-6677-8899-aabbccddeeff\",\"values\":{\"a\":1,\"a\":2}}", "'a'")]
    [TestCase("{\"format\":1,\"cluster\":\"00112233-4455-6677-8899-aabbccddeeff\",\"values\":{\"\\ud800\":1}}", "surrogate")]
    public void What_is_no_export_is_refused(string text, string says) =>
        Assert.That(() => ClusterDocument.Parse(text), Throws.TypeOf<StartException>().With.Message.Contains(says));

    [TestCase("volumes/more", "5", "")]
    [TestCase("volumes/more", "[]", "")]
    [TestCase("volumes/more", "{}", "volumeId")]
    [TestCase("volumes/more", "{\"volumeId\":{}}", "$.volumeId")]
    [TestCase("volumes/more", "{\"volumeId\":\"\\ud800\"}", "surrogate")]
    [TestCase("cluster", "{\"format\":99,\"cluster\":\"00112233-4455-6677-8899-aabbccddeeff\"}", "this version of nasgate")]
    [TestCase("cluster", "{\"format\":1,\"cluster\":\"6f1d7a35-4fd0-4b8c-bc60-0b6f1f0a6c01\"}", "belongs to cluster 6f1d7a35")]
    [TestCase("exports", "{\"exports\":[{\"path\":\"a\"}]}", "'a'")]
    [TestCase("shares", "{\"shares\":[{\"name\":\"a\"},{\"name\":\"A\"}]}", "two shares")]
    [TestCase("nodes/n1", "{\"address\":7}", "$.address")]
    [TestCase("roots/files", "{\"owner\":-1}", "$.owner")]
    [TestCase("nfs4", "{\"silenceSeconds\":1}", "from 15 seconds to a day")]
    [TestCase("users", "5", "")]
    [TestCase("users", "{}", "no list")]
    [TestCase("users", "{\"users\":[null]}", "null")]
    [TestCase("users", "{\"users\":[{\"name\":\"ann\",\"uid\":1,\"gid\":1,\"secret\":\"\"},{\"name\":\"Ann\",\"uid\":2,\"gid\":1,\"secret\":\"\"}]}", "'ann'")]
    [TestCase("gateways/gw1", "{}", "running process")]
    [TestCase("anything", "\"\\ud800\"", "surrogate")]
    public async Task A_value_that_no_gateway_could_read_is_refused(string key, string json, string says)
    {
        Assert.That(
            () => ImportAsync(Document(("a", "{}"), (key, json))),
            Throws.TypeOf<StartException>().With.Message.Contains(key + " in the file").And.Message.Contains(says));
        Assert.That(await Control.ReadAsync("a", default), Is.Null);
    }

    [TestCase("true", true, 10), TestCase("true", false, 10), TestCase("false", true, 9)]
    public async Task NFS_version_4_brings_the_format_that_keeps_older_gateways_out(string isOn, bool hasFormat, int expected)
    {
        (string, string) cluster = ("cluster", $$"""{"format":9,"cluster":"{{Cluster}}"}"""), nfs4 = ("nfs4", $$"""{"on":{{isOn}}}""");
        await ImportAsync(hasFormat ? Document(nfs4, cluster) : Document(nfs4));

        Assert.That((int)JsonNode.Parse((await Control.ReadAsync("cluster", default))!.Json)!["format"]!, Is.EqualTo(expected));
    }

    [Test]
    public void A_node_without_a_valid_address_is_refused() =>
        Assert.That(
            () => ImportAsync(Document(("nodes/n1", "{\"address\":\"a b\"}"))),
            Throws.TypeOf<StartException>().With.Message.Contains("node n1 is registered at 'a b'"));

    [Test]
    public async Task A_record_that_is_there_and_cannot_be_read_is_named()
    {
        await SetAsync("volumes/files", "5");
        Assert.That(
            () => ImportAsync(Document(("volumes/files", Volume(6, 3))), overwrites: true),
            Throws.TypeOf<StartException>().With.Message.Contains("volumes/files in the control plane"));
    }

    private static string Volume(ulong epoch, ulong generation) =>
        $$"""
        {"volumeId":"{{Id}}","epoch":{{epoch}},"ownerId":1,"ownerAddress":"","configGeneration":{{generation}},"leaseMilliseconds":2000,
        "members":[{"nodeId":"n1","incarnation":1}]}
        """;

    private static ClusterDocument Document(params (string Key, string Json)[] values) =>
        new(Cluster, values.ToDictionary(value => value.Key, value => JsonNode.Parse(value.Json)!));

    private Task<int> ImportAsync(ClusterDocument document, bool overwrites = false) =>
        ClusterImport.RunAsync(Control, Cluster, document, overwrites, default);

    private async Task SetAsync(string key, string json) =>
        Assert.That(await Control.CompareAndSetAsync(key, 0, json, default), Is.Not.Null);
}
