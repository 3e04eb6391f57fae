using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Smb;

namespace Gateway.Tests.Cluster.Records;

/// <summary>The exports and shares that remain after a volume was deleted.</summary>
public sealed class SharingRecordsTests
{
    private const string Files = """{"path":"/files","volume":"files","clients":[{"match":"10.0.0.0/8"}]}""";
    private const string More = """{"path":"/x","volume":"more","clients":[{"match":"*"}]}""";

    private WarningLog _log = null!;
    private ControlDirectory _directory = null!;

    private IControlPlane Control => _directory.Control;

    [SetUp]
    public void SetUp() => (_log, _directory) = (new WarningLog(), new ControlDirectory());

    [TearDown]
    public void TearDown() => _directory.Dispose();

    [Test]
    public async Task What_names_the_volume_goes_and_the_rest_stays()
    {
        await SetAsync("exports", $"{{\"exports\":[{Files},{More}]}}");
        await SetAsync("shares", """{"shares":[{"name":"a","readOnly":true},{"name":"b","volume":"more"},{"name":"c","volume":"more"}]}""");
        await ForgetAsync();
        Assert.That(SharingRecords.ReadExports(await ReadAsync("exports")).Select(export => export.Path), Is.EqualTo(new[] { "/files" }));
        Assert.That(SharingRecords.ReadShares(await ReadAsync("shares")).Select(share => share.Name), Is.EqualTo(new[] { "a" }));
        Assert.That(_log.Lines, Is.Empty);
    }

    // Without exports and shares in the control plane, every volume is open to all private networks.
    [Test]
    public async Task Other_volumes_are_not_opened_by_it()
    {
        await SetAsync("exports", $"{{\"exports\":[{More}]}}");
        await SetAsync("shares", """{"shares":[{"name":"b","volume":"more"},{"name":"c","volume":"more"}]}""");
        await ForgetAsync();
        Assert.That(SharingRecords.ReadExports(await ReadAsync("exports")), Has.Count.EqualTo(1));
        Assert.That(SharingRecords.ReadShares(await ReadAsync("shares")), Has.Count.EqualTo(2));
        Assert.That(_log.CountOf("still refers to the deleted volume more"), Is.EqualTo(2));
    }

    [Test]
    public async Task What_does_not_name_it_or_cannot_be_read_is_left_alone()
    {
        await SetAsync("exports", $"{{\"exports\":[{Files}]}}");
        await SetAsync("shares", "[]");
        var before = (await ReadAsync("exports"), await ReadAsync("shares"));
        await ForgetAsync();
        Assert.That((await ReadAsync("exports"), await ReadAsync("shares")), Is.EqualTo(before));
    }

    private Task ForgetAsync() => SharingRecords.ForgetAsync(Control, "more", _log, default);

    private async Task<ControlValue> ReadAsync(string key) => (await Control.ReadAsync(key, default))!;

    private async Task SetAsync(string key, string json) =>
        Assert.That(await Control.CompareAndSetAsync(key, 0, json, default), Is.Not.Null);
}
