using System.Security.Cryptography;
using Amazon.S3.Model;
using Gateway.Cluster.Backups;
using Gateway.Replication.Backups;

namespace Gateway.Tests.Cluster.Backups;

/// <summary>What <see cref="IBackupTarget"/> promises, on a real server. Each test has a new bucket.</summary>
internal abstract class TargetContract(Func<Task<S3Server>> start, bool hasLocks)
{
    private S3Server? _server;

    protected S3Server Server => _server!;

    protected S3Place Place { get; private set; } = null!;

    protected S3Target Target { get; private set; } = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await start();

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    [SetUp]
    public async Task OpenAsync()
    {
        Place = await Server.CreateBucketAsync(hasLocks);
        Target = new S3Target(Place, null, TimeProvider.System);
    }

    [TearDown]
    public void Close() => Target.Dispose();

    [Test]
    public async Task A_pack_comes_back_as_it_was()
    {
        var buffer = RandomNumberGenerator.GetBytes((20 << 20) + 10);

        await Target.PutAsync("v/packs/1", buffer.AsMemory(7, 20 << 20), default);

        Assert.That(await Target.GetAsync("v/packs/1", 0, int.MaxValue, default), Is.EqualTo(buffer[7..^3]));
        var into = new byte[21 << 20];
        Assert.That(await Target.ReadIntoAsync("v/packs/1", into, default), Is.EqualTo(20 << 20));
        Assert.That(into[..(20 << 20)], Is.EqualTo(buffer[7..^3]));
        Assert.That(await Target.ReadIntoAsync("v/packs/2", into, default), Is.Null);
    }

    [Test]
    public async Task A_range_ends_with_the_object()
    {
        await Target.WriteAsync("a", "0123456789");
        await Target.PutAsync("empty", default, default);

        string?[] found =
        [
            await Target.ReadAsync("a", 2, 3), await Target.ReadAsync("a", 8, int.MaxValue), await Target.ReadAsync("a", 10), await Target.ReadAsync("a", 99),
            await Target.ReadAsync("a", 2, 0), await Target.ReadAsync("empty"), await Target.ReadAsync("empty", 5), await Target.ReadAsync("em"), await Target.ReadAsync("b", 5),
        ];

        Assert.That(found, Is.EqualTo(new[] { "234", "89", "", "", "", "", "", null, null }));
    }

    [Test]
    public async Task A_listing_is_in_order_and_begins_after_a_name()
    {
        Assert.That(await Target.NamesAsync(), Is.Empty);
        using var neighbour = new S3Target(Place with { Prefix = "site/backup2/" }, null, TimeProvider.System);
        await neighbour.WriteAsync("a/1", "");
        foreach (var name in new[] { "b/2", "b/10", "b-c", "a/x/1", "c/%41+ü", "b/1" }) await Target.WriteAsync(name, "abc");

        Assert.That(await Target.NamesAsync(), Is.EqualTo("a/x/1 b-c b/1 b/10 b/2 c/%41+ü"));
        Assert.That(await Target.NamesAsync("b/", "b/1"), Is.EqualTo("b/10 b/2"));
        Assert.That(await Target.NamesAsync("b/", "a"), Is.EqualTo("b/1 b/10 b/2"));
        Assert.That(await Target.NamesAsync("b/", "c"), Is.Empty);
        Assert.That(await Target.NamesAsync("", "a/~"), Is.EqualTo("b-c b/1 b/10 b/2 c/%41+ü"));
        Assert.That(await Target.NamesAsync("d/"), Is.Empty);
        Assert.That((await Target.ObjectsAsync()).Select(stored => (stored.Bytes, stored.Version is not null, stored.StoredAt is not null)), Is.All.EqualTo((3L, hasLocks, hasLocks)));
    }

    [Test]
    public async Task Only_the_named_objects_are_deleted()
    {
        foreach (var name in new[] { "a/1", "a/10", "a/2", "b/1", "c" }) await Target.WriteAsync(name, name);
        Assert.That(await Target.ReadAsync("a/1"), Is.EqualTo("a/1"));

        await Target.RemoveAsync("b/1", "a/1", "a/0", "gone");
        await Target.RemoveAsync();

        Assert.That(await Target.NamesAsync(), Is.EqualTo("a/10 a/2 c"));
        Assert.That(await Target.ReadAsync("a/1"), Is.Null);
    }

    [Test]
    [Category("Slow")]
    public async Task Listings_and_deletions_go_beyond_a_page()
    {
        var names = Enumerable.Range(0, 1010).Select(number => $"v/{number:x4}").ToArray();
        await Parallel.ForEachAsync(names, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (name, _) => await Target.WriteAsync(name, "1"));

        // With versions, this name lies on both sides of the end of the first page.
        if (hasLocks) await Target.WriteAsync(names[999], "forged");

        Assert.That((await Target.ObjectsAsync("v/")).Select(stored => (stored.Name, stored.Bytes)), Is.EqualTo(names.Select(name => (name, 1L))));
        await Target.RemoveAsync(names[0], names[^1]);
        await Target.RemoveAsync(names[1..1001]);
        Assert.That(await Target.NamesAsync(), Is.EqualTo(string.Join(' ', names[1001..^1])));
    }

    [Test]
    public async Task A_probe_leaves_nothing_even_of_an_earlier_one()
    {
        using var target = new S3Target(Place with { Prefix = "" }, TimeSpan.FromDays(1), TimeProvider.System);
        await target.PutAsync("probe/0123456789abcdef/a", default, null, default);
        await target.PutAsync("probe/notes", default, null, default);

        await TargetProbe.RunAsync(target, needsLocks: false, default);

        Assert.That(await target.NamesAsync(), Is.EqualTo("probe/notes"));
    }

    [Test]
    public async Task A_wrong_place_is_named_and_never_looks_empty()
    {
        (S3Place Place, BackupFault Fault, string Words)[] cases =
        [
            (Place with { Secret = "another-secret" }, BackupFault.Refused, "does not accept the credentials"),
            (Place with { KeyId = Place.Secret, Secret = Place.KeyId }, BackupFault.Refused, "does not accept the credentials"),
            (Place with { Bucket = "missing" }, BackupFault.NotFound, "has no bucket missing"),
            (Place with { Region = "test-2" }, BackupFault.Refused, "does not accept the region test-2"),
        ];
        foreach (var (place, fault, words) in cases.Where(one => Server.ChecksRegion || one.Place.Region == Place.Region))
        {
            using var target = new S3Target(place, null, TimeProvider.System);
            await target.ReadAsync("a").AssertFailsAsync(place, fault, words);
            await target.NamesAsync().AssertFailsAsync(Place, fault, words);
        }
    }

    [Test]
    public async Task A_bucket_that_was_removed_does_not_look_empty()
    {
        Assert.That(await Target.ReadAsync("a"), Is.Null);

        // With UseClientRegion, the SDK would look for a region in the profiles of the user.
        await S3Server.SendAsync(Place, client => client.DeleteBucketAsync(new DeleteBucketRequest { BucketName = Place.Bucket, UseClientRegion = false }));

        await Target.ReadAsync("a").AssertFailsAsync(Place, BackupFault.NotFound, "has no bucket");
        await Target.NamesAsync().AssertFailsAsync(Place, BackupFault.NotFound, "has no bucket");
    }
}
