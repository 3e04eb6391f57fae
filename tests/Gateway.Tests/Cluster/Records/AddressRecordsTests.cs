using Gateway.Cluster.Records;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;

namespace Gateway.Tests.Cluster.Records;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class AddressRecordsTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("nasgate-addresses").FullName;
    private readonly EmbeddedControlPlane _control;
    private readonly AddressRecords _records;

    public AddressRecordsTests()
    {
        _control = EmbeddedControlPlane.Open(_directory);
        _records = new AddressRecords(_control);
    }

    [SetUp]
    public async Task SetUp()
    {
        foreach (var volume in (string[])["b", "c", "files"]) await CreateAsync(volume);
        await AddAsync("10.0.0.50");
    }

    public void Dispose()
    {
        _control.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task The_leading_volume_changes_only_when_it_gets_its_own_address_or_is_deleted()
    {
        Assert.That(await LeaderAsync(), Is.EqualTo("files"));
        await AddAsync("10.0.0.51", "files");
        Assert.That(await LeaderAsync(), Is.EqualTo("b"));
        await CreateAsync("a");
        await AddAsync("fd00::50");
        Assert.That(await LeaderAsync(), Is.EqualTo("b"));
        await _records.DeposeAsync("b", default);
        Assert.That(await LeaderAsync(), Is.EqualTo("a"));
    }

    [Test]
    public async Task Volumes_without_an_address_of_their_own_follow_the_leading_one()
    {
        await AddAsync("10.0.0.51", "b");
        var plan = AddressPlan.Empty with { Record = await _records.ReadAsync(default) };
        Assert.That(((string[])["files", "b", "c"]).Select(plan.LeaderOf), Is.EqualTo(new[] { null, null, "files" }));
        Assert.That(plan.AddressesOf("b").Single().Address, Is.EqualTo("10.0.0.51"));
        Assert.That(plan.AddressesOf("c").Single().Address, Is.EqualTo("10.0.0.50"));
        Assert.That(AddressPlan.Empty.LeaderOf("c"), Is.Null);
    }

    [Test]
    public async Task Addresses_go_with_their_volume_unless_its_name_is_used_again()
    {
        await AddAsync("10.0.0.51", "b");
        await _records.ForgetAsync("b", default);
        Assert.That((await _records.ReadAsync(default)).Addresses, Has.Count.EqualTo(2));
        await _control.DeleteAsync("volumes/b", (await _control.ReadAsync("volumes/b", default))!.Version, default);
        await _records.ForgetAsync("b", default);
        Assert.That((await _records.ReadAsync(default)).Addresses.Single().Address, Is.EqualTo("10.0.0.50"));
    }

    [TestCase("""{"addresses":[{"address":"10.0.0"}],"leader":"files"}""", "not a valid IP address")]
    [TestCase("""{"addresses":[{"address":"224.0.0.1"}],"leader":"files"}""", "not a global unicast address")]
    [TestCase("""{"addresses":[{"address":"10.0.0.5","prefixLength":33}],"leader":"files"}""", "not a valid prefix")]
    [TestCase("""{"addresses":[{"address":"fd00::5"},{"address":"fd00:0::5"}],"leader":"files"}""", "twice")]
    [TestCase("""{"addresses":[{"address":"10.0.0.5"}]}""", "leader")]
    [TestCase("""{"addresses":[null]}""", "missing")]
    public void An_import_refuses_an_invalid_record(string json, string expected)
    {
        var document = ClusterDocument.Of(
            Guid.Empty, new ControlView(new Dictionary<string, ControlValue> { [ServiceAddressRecord.Key] = new(1, json) }));
        Assert.That(() => RecordCheck.RequireReadable(document), Throws.TypeOf<StartException>().With.Message.Contains(expected));
    }

    private async Task CreateAsync(string volume) => await _control.CompareAndSetAsync(VolumeRecords.Prefix + volume, 0, "{}", default);

    private async Task<string?> LeaderAsync() => (await _records.ReadAsync(default)).Leader;

    private Task AddAsync(string address, string? volume = null) =>
        _records.ChangeAsync((record, _) => record with { Addresses = record.Addresses.Add(new(address, volume)) }, default);
}
