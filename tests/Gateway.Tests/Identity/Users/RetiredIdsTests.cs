using Gateway.Cluster.Records;
using Gateway.Identity.Users;

namespace Gateway.Tests.Identity.Users;

/// <summary>Nobody gets the uid of a removed user, and with it that user's files.</summary>
public sealed class RetiredIdsTests
{
    private static readonly Guid Cluster = new("00112233-4455-6677-8899-aabbccddeeff");

    private ControlDirectory _control = null!;

    [SetUp]
    public void Open() => _control = new ControlDirectory();

    [TearDown]
    public void Close() => _control.Dispose();

    [Test]
    public async Task A_uid_is_given_again_only_by_its_number()
    {
        await AddAndRemoveAsync("ann");
        await AddAndRemoveAsync("bob", 1002);
        await AddAndRemoveAsync("far", UserDirectory.IdsEnd - 1);
        Assert.That((await AddAsync("cy"), await AddAsync("dan"), await AddAsync("ann", 1000)), Is.EqualTo((1001u, 1003u, 1000u)));
    }

    [Test]
    public async Task After_an_upgrade_uids_begin_above_all_that_the_earlier_version_may_have_chosen()
    {
        await _control.Control.CompareAndSetAsync("users", 0, """{"users":[{"name":"ann","uid":1000,"gid":100,"secret":"AA=="}]}""", default);
        Assert.That((await AddAsync("bob"), await AddAsync("cy")), Is.EqualTo((6000u, 6001u)));
    }

    [Test]
    public async Task Retired_ids_move_with_an_export()
    {
        await AddAndRemoveAsync("ann");
        using var other = new ControlDirectory();
        await ClusterImport.RunAsync(other.Control, Cluster, await ExportAsync(), overwrites: false, default);
        Assert.That((await other.Users().AddAsync(new NewUser("bob", "b"), default)).Uid, Is.EqualTo(1001));
    }

    [Test]
    public async Task The_import_of_an_older_file_frees_no_id()
    {
        await AddAsync("ann");
        await _control.Control.CompareAndSetAsync("administration", 0, "{}", default);
        var older = await ExportAsync();
        await AddAndRemoveAsync("bob");
        await AddAsync("cy");
        var version = (await _control.Control.ReadAsync("administration", default))!.Version;
        await _control.Control.CompareAndSetAsync("administration", version, """{"groups":{"staff":10001},"nextGid":10001}""", default);

        await ClusterImport.RunAsync(_control.Control, Cluster, older, overwrites: true, default);
        Assert.That(await ClusterImport.RunAsync(_control.Control, Cluster, older, overwrites: false, default), Is.Zero);
        Assert.That(await AddAsync("dan"), Is.EqualTo(1003));
        Assert.That((await _control.Users().ReadRetiredAsync(default)).Gids.FirstFree([]), Is.EqualTo(10_002));
    }

    [Test]
    public void A_full_set_forgets_gaps_and_no_id()
    {
        var set = new IdSet(1000, []).With(Enumerable.Range(1, IdSet.OthersMax + 2).Select(at => (uint)(1000 + 2 * at)));
        Assert.That((set.Below, set.Others.Count, set.Others[0]), Is.EqualTo((1005u, IdSet.OthersMax, 1006u)));
    }

    private async Task<ClusterDocument> ExportAsync() => ClusterDocument.Of(Cluster, await _control.Control.ListAsync("", default));

    private async Task<uint> AddAsync(string name, uint? uid = null) =>
        (await _control.Users().AddAsync(new NewUser(name, "p") { Uid = uid }, default)).Uid;

    private async Task AddAndRemoveAsync(string name, uint? uid = null)
    {
        await AddAsync(name, uid);
        await _control.Users().RemoveAsync(name, default);
    }
}
