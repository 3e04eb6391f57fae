using Gateway.Cluster.Domain;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Tests.Identity.Kerberos;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Domain;

public sealed class DomainAdmissionTests : RealmFixture
{
    private static readonly DomainRecord Rebuilt = new() { Realm = "CORP.TEST", Names = ["files.corp.test"], Sid = "S-1-5-21-7-8-9", ShortName = "CORP" };

    private ClusterFormats _formats = null!;

    private DomainAdmission Admission => new(Control, Users, _formats, Keyring, new DomainSlices(Control, Users, _formats, Time));

    [SetUp]
    public async Task StartAsync() => _formats = await ClusterFormats.StartAsync(Control, "a", new BackgroundLoops(Time), NullLogger.Instance, false, default);

    [TearDown]
    public async Task StopAsync() => await _formats.DisposeAsync();

    [Test]
    public async Task Another_domain_needs_a_leave_and_the_first_keeps_its_ids()
    {
        var first = Record;
        await Assert.ThatAsync(() => Admission.RequireAsync(Rebuilt, default), Fails.With(ErrorCode.Conflict, "another domain"));
        foreach (var next in new[] { Rebuilt, Rebuilt with { Sid = null }, first with { FirstId = 0 } }) await MoveToAsync(next);

        Assert.That((Record.FirstId, Record.Former.Single().Sid), Is.EqualTo((first.FirstId, Rebuilt.Sid)));
        Assert.That(await AdmitsAsync(first.Keys!.Current), Is.False);
    }

    [Test]
    public async Task The_slices_of_a_former_domain_stay_reserved_and_come_back()
    {
        var first = Record;
        await Users.Domain.ChangeAsync(_ => first with { Slices = new Dictionary<uint, uint> { [9_000_000] = IdRanges.OfSssd(Rebuilt.Sid!) } }, default);
        await MoveToAsync(Rebuilt);
        Assert.That(Record.FirstId, Is.EqualTo(IdRanges.OfSssd(Rebuilt.Sid!) + 200_000));
        Assert.That(Record.Reserves(IdRanges.OfSssd(Rebuilt.Sid!)));

        await MoveToAsync(first);
        Assert.That(Record.Slices![9_000_000], Is.EqualTo(IdRanges.OfSssd(Rebuilt.Sid!)));
    }

    [Test]
    public async Task Only_a_new_domain_or_the_switch_takes_computers_out_of_everyone()
    {
        await MoveToAsync(Record);
        Assert.That(Record.ComputersAreEveryone, Is.Null);

        var export = ClusterDocument.Of(Guid.Empty, await Control.ListAsync("", default));
        await Admission.SetComputersAsync(areEveryone: false, default);
        await ClusterImport.RunAsync(Control, Guid.Empty, export, overwrites: true, default);
        await MoveToAsync(Record);
        Assert.That(Record.ComputersAreEveryone, Is.False);

        await Admission.SetComputersAsync(areEveryone: true, default);
        await MoveToAsync(Rebuilt);
        Assert.That(Record.ComputersAreEveryone, Is.False);
    }

    [Test]
    public async Task Beside_a_gateway_of_format_6_only_the_same_domain_can_be_joined()
    {
        await using var older = await Control.AnnounceAsync("gateways/b", """{"address":"","format":6}""", TimeSpan.FromHours(1), default);
        await MoveToAsync(Record);

        await Assert.ThatAsync(() => Admission.SetComputersAsync(areEveryone: false, default), Fails.With(ErrorCode.Conflict, "Nasgate 0.7"));
        await Assert.ThatAsync(() => MoveToAsync(Rebuilt), Fails.With(ErrorCode.Conflict, "Nasgate 0.7"));
        Assert.That(Record.FindNeed().Format, Is.EqualTo(6));
    }

    [Test]
    public async Task An_own_id_in_the_range_and_an_older_gateway_are_named()
    {
        await Users.AddAsync(new NewUser("eve", "password") { Groups = [IdRanges.OfSssd(Rebuilt.Sid!) + 513] }, default);
        await Assert.ThatAsync(() => MoveToAsync(Rebuilt), Fails.With(ErrorCode.Conflict, "user eve"));

        await using var older = await Control.AnnounceAsync("gateways/b", """{"address":"","format":5}""", TimeSpan.FromHours(1), default);
        await Assert.ThatAsync(() => MoveToAsync(Rebuilt), Fails.With(ErrorCode.Conflict, "gateway b has an older version"));
    }

    [Test]
    public async Task An_older_export_undoes_neither_new_keys_nor_the_ids_of_a_later_domain()
    {
        var export = ClusterDocument.Of(Guid.Empty, await Control.ListAsync("", default));
        Time.Advance(TimeSpan.FromDays(1));
        await MoveToAsync(Record);
        var keys = Record.Keytab;
        Assert.That((await ImportAsync()).Keytab, Is.EqualTo(keys));

        await MoveToAsync(Rebuilt);
        Assert.That((await ImportAsync()).Former.Single().Sid, Is.EqualTo(Rebuilt.Sid));

        async Task<DomainRecord> ImportAsync()
        {
            await ClusterImport.RunAsync(Control, Guid.Empty, export, overwrites: true, default);
            return (await Users.Domain.ReadAsync(default))!.Record;
        }
    }

    [Test]
    public async Task The_public_copy_has_the_ids_and_no_keys()
    {
        var copy = PublicValues.Of(ControlValues.Of(await Control.ListAsync("", default))).Find(DomainRecord.Key)!.Json;

        Assert.That(copy, Does.Contain("\"firstId\":400000").And.Not.Contain("key"));
        Assert.That(ControlKeys.Of(DomainRecord.Key).Life, Is.EqualTo(KeyLife.Lasting));
    }

    [TestCase(""" "sid": "S-1-5-21-1-2-3" """)]
    [TestCase(""" "keys": {} """)]
    [TestCase(""" "former": [null] """)]
    [TestCase(""" "former": [{"sid": "a", "firstId": 400000, "slices": {"200000": 400000}}] """)]
    [TestCase(""" "former": [{"sid": "a", "firstId": 400000, "slices": {"200000": 0}}] """)]
    [TestCase(""" "former": [{"sid": "a", "firstId": 400000, "slices": {"200001": 600000}}] """)]
    [TestCase(""" "former": [{"sid": "a", "firstId": 400000, "slices": {"200000": 600000, "400000": 600000}}] """)]
    public void An_invalid_record_is_not_imported(string member) => Assert.That(
        () => RecordCheck.RequireReadable(new(Guid.Empty, ControlValues.None.With("domain", $$"""{"realm":"A","names":["a"],{{member}}}""").All)),
        Throws.TypeOf<StartException>().With.Message.StartsWith("domain in the file"));

    private async Task MoveToAsync(DomainRecord next)
    {
        await Users.Domain.ChangeAsync(now => now!.Record.WithoutKeys(), default);
        await Admission.RequireAsync(next, default);
        await Admission.WriteAsync(next, Keyring.Seal([TestRealm.Key]));
    }
}
