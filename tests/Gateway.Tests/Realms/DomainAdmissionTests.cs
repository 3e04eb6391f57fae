using Gateway.Cluster;
using Gateway.Realms;
using Gateway.Recovery;
using Gateway.Tests.Kerberos;
using Gateway.Users;
using Gateway.Users.Domains;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Realms;

public sealed class DomainAdmissionTests : RealmFixture
{
    private static readonly DomainRecord Rebuilt = new() { Realm = "CORP.TEST", Names = ["files.corp.test"], Sid = "S-1-5-21-7-8-9", ShortName = "CORP" };

    private ClusterFormats _formats = null!;

    private DomainAdmission Admission => new(Control, Users, _formats, Keyring);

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
