using Gateway.FileSystem;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using static Gateway.FileSystem.FileStatus;

namespace Gateway.Tests.FileSystem.Quotas;

public sealed class QuotaTableTests : QuotaFixture
{
    private InodeId _team;

    [SetUp]
    public async Task MakeTeam() => _team = await MakeDirectoryAsync(Tree.Root, "team", mode: 0x1FF);

    [Test]
    public async Task What_was_there_before_is_counted_even_by_the_next_owner()
    {
        for (var i = 0; i < 450; i++) await WriteAsync(await CreateAsync(_team, $"f{i}", Alice), 0, new byte[10]);
        await MakeStreamAsync(await FindAsync(_team, "f0"), "s", new byte[5]);
        Assert.That(Tree.Quotas.List(100), Is.Empty);

        await OkAsync(Tree.Quotas.SetAsync(Of(_team), new(HardBytes: 1)));
        await Store.ExecuteAsync(new CountMutation());
        await ReopenAsync();
        Assert.That(Tree.Quotas.IsCounting);
        await SettleAsync();
        Assert.That((UsageOf(Of(_team)), UsageOf(OfAlice)), Is.EqualTo(((4505L, 452L), (4505L, 451L))));
    }

    [Test]
    public async Task A_hard_limit_holds_to_the_byte([Values('d', 'u', 'g')] char kind, [Values] WriteStability stability)
    {
        var id = new AccountId((QuotaKind)kind, kind switch { 'd' => _team.Number, 'u' => Bob.Uid, _ => Bob.Gid });
        await LimitAsync(id, new(HardBytes: 1000));
        var (one, two) = (await CreateAsync(_team, "one"), await CreateAsync(_team, "two"));
        foreach (var file in new[] { one, two }) await SetAsync(file, new() { Uid = Bob.Uid, Gid = Bob.Gid });

        Assert.That((await WriteAsync(one, 0, new byte[600], stability)).Status, Is.EqualTo(Ok));
        Assert.That((await WriteAsync(two, 0, new byte[401], stability)).Status, Is.EqualTo(QuotaExceeded));
        Assert.That(await SetAsync(two, new() { Size = 401 }), Is.EqualTo(QuotaExceeded));
        Assert.That((await WriteAsync(two, 0, new byte[400], stability)).Status, Is.EqualTo(Ok));
        Assert.That((await WriteAsync(one, 0, new byte[600], stability)).Status, Is.EqualTo(Ok), "overwriting takes no room");
        Assert.That(await SetAsync(one, new() { Size = 0 }), Is.EqualTo(Ok));
        Assert.That((await WriteAsync(two, 400, new byte[600], stability)).Status, Is.EqualTo(Ok));
        Assert.That((await WriteAsync(one, 0, [1], stability)).Status, Is.EqualTo(QuotaExceeded));
        Assert.That(await Tree.Ranges.CloneAsync(two, 0, one, 0, 1, Root, DataAccess.OwnerOverride), Is.EqualTo(QuotaExceeded));
        await SettleAsync();
        Assert.That(UsageOf(id).Bytes, Is.EqualTo(1000));
    }

    [Test]
    public async Task Concurrent_writers_share_the_room_and_no_commit_fails()
    {
        await LimitAsync(Of(_team), new(HardBytes: 500_000));
        await Task.WhenAll(Enumerable.Range(0, 8).Select(writer => Task.Run(async () =>
        {
            var (file, offset) = (await CreateAsync(_team, $"f{writer}"), 0);
            while ((await WriteAsync(file, offset, new byte[1000], (WriteStability)(writer % 3))).Status == Ok) offset += 1000;
            Assert.That((await Tree.Writer.CommitAsync(file, Root)).Status, Is.EqualTo(Ok));
        })));
        Assert.That(UsageOf(Of(_team)).Bytes, Is.EqualTo(500_000));
    }

    [Test]
    public async Task A_soft_limit_binds_after_seven_days_and_a_change_of_group_does_not_renew_them()
    {
        await LimitAsync(OfAlice, new(SoftBytes: 100));
        var file = await CreateAsync(_team, "f", Alice);
        await WriteAsync(file, 0, new byte[101]);
        Advance(7 * 86400 - 5);
        Assert.That((await WriteAsync(file, 101, [1])).Status, Is.EqualTo(Ok));
        await SetAsync(file, new() { Gid = 7 });
        Advance(10);
        Assert.That((await WriteAsync(file, 102, [1])).Status, Is.EqualTo(QuotaExceeded));
        await SetAsync(file, new() { Size = 100 });
        Assert.That((await WriteAsync(file, 100, [1])).Status, Is.EqualTo(Ok));
    }

    [Test]
    public async Task The_number_of_files_is_limited_and_a_new_owner_must_have_room()
    {
        await LimitAsync(OfBob, new(HardFiles: 1));
        await CreateAsync(_team, "own", Bob);
        var gift = await CreateAsync(_team, "gift", Alice);
        Assert.That((await Tree.Inodes.MakeDirectoryAsync(_team, "more"u8, default, Bob)).Status, Is.EqualTo(QuotaExceeded));
        Assert.That(await SetAsync(gift, new() { Uid = Bob.Uid }), Is.EqualTo(QuotaExceeded));
        await OkAsync(Tree.Names.RemoveAsync(_team, "own"u8, Bob));
        Assert.That(await SetAsync(gift, new() { Uid = Bob.Uid }), Is.EqualTo(Ok));
        Assert.That(UsageOf(OfAlice), Is.EqualTo((0L, 0L)));
    }

    [Test]
    public async Task A_file_takes_its_charge_along_and_trees_and_links_do_not_cross()
    {
        await LimitAsync(Of(_team), new(HardBytes: 100));
        var outside = await MakeDirectoryAsync(Tree.Root, "outside");
        await WriteAsync(await CreateAsync(outside, "small"), 0, new byte[60]);
        var buffered = await CreateAsync(outside, "buffered");
        await WriteAsync(buffered, 0, new byte[60], WriteStability.Unstable);

        Assert.That(await MoveAsync(Tree.Root, "outside", _team), Is.EqualTo(CrossDevice));
        Assert.That((await Tree.Names.LinkAsync(buffered, _team, "link"u8, Root)).Status, Is.EqualTo(CrossDevice));
        Assert.That(await MoveAsync(outside, "small", _team), Is.EqualTo(Ok));
        Assert.That(await MoveAsync(outside, "buffered", _team), Is.EqualTo(QuotaExceeded));
        Assert.That(UsageOf(Of(_team)), Is.EqualTo((60L, 2L)));
    }

    [Test]
    public async Task Nested_quotas_all_bind_and_the_tightest_is_the_size_of_the_drive()
    {
        var inner = await MakeDirectoryAsync(_team, "inner", mode: 0x1FF);
        await LimitAsync(Of(inner), new(HardBytes: 800));
        await LimitAsync(Of(_team), new(HardBytes: 1000));
        await LimitAsync(OfAlice, new(HardBytes: 50));
        await WriteAsync(await CreateAsync(_team, "beside"), 0, new byte[700]);

        Assert.That((await WriteAsync(await CreateAsync(inner, "f"), 0, new byte[301])).Status, Is.EqualTo(QuotaExceeded));
        var space = Tree.Quotas.Narrow((await Tree.Attributes.GetStatisticsAsync(inner, Caller.Root)).Statistics, inner, Alice);
        Assert.That((space.TotalBytes, space.FreeBytes, space.AvailableBytes), Is.EqualTo((800L, 300L, 50L)));
    }

    [Test]
    public async Task A_file_with_all_its_streams_changes_its_payers_at_the_greatest_depth()
    {
        var directory = _team;
        for (var depth = 0; depth < QuotaDirectories.DepthMax; depth++)
            await LimitAsync(Of(directory = await MakeDirectoryAsync(directory, "d")), new(HardBytes: 1 << 20));
        Assert.That(await Tree.Quotas.SetAsync(Of(_team), new(HardBytes: 1)), Is.EqualTo(TooManyLinks));
        Assert.That(await Tree.Quotas.SetAsync(Of(await MakeDirectoryAsync(directory, "d")), new(HardBytes: 1)), Is.EqualTo(TooManyLinks));

        var file = await CreateAsync(directory, "f");
        for (var i = 0; i < FileSystemLimits.StreamsMax; i++) await MakeStreamAsync(file, $"{i}", [1]);
        await SetAsync(file, new() { Uid = Bob.Uid, Gid = Bob.Gid });
        Assert.That(UsageOf(OfBob), Is.EqualTo((1024L, 1025L)));
        await OkAsync(Tree.Names.RemoveAsync(directory, "f"u8, Root));
    }

    [Test]
    public async Task Huge_sparse_files_do_not_overflow_an_account()
    {
        await LimitAsync(OfBob, new(HardBytes: 1));
        for (var i = 0; i < 3; i++)
            Assert.That(await SetAsync(await CreateAsync(_team, $"f{i}", Alice), new() { Size = FileSystemLimits.FileBytesMax }), Is.EqualTo(Ok));
        Assert.That(Tree.Quotas.Get(OfAlice).Bytes.Used, Is.EqualTo((Int128)FileSystemLimits.FileBytesMax * 3));
    }

    [Test]
    public async Task A_restored_directory_keeps_its_quota([Values] bool wholeVolume)
    {
        var file = await CreateAsync(_team, "f");
        await WriteAsync(file, 0, new byte[10]);
        var earlier = Later();
        await LimitAsync(Of(_team), new(HardBytes: 100));
        await WriteAsync(file, 0, new byte[90]);

        Assert.That((await RestoreAsync(wholeVolume ? "/" : "team", earlier)).Status, Is.EqualTo(Ok));
        await SettleAsync();
        var (id, account) = Tree.Quotas.List().Single();
        Assert.That((id, account.Bytes.Hard, UsageOf(id)), Is.EqualTo((Of(await FindAsync(Tree.Root, "team")), 100L, (10L, 2L))));
    }

    [Test]
    public async Task The_recount_finds_a_wrong_account()
    {
        await LimitAsync(Of(_team), new(HardBytes: 100));
        await Store.ExecuteAsync(new Miscount(Of(_team), 7));
        Assert.That(Tree.Quotas.Verify(default), Is.EqualTo(["the usage of /team is off by 7 bytes and 0 files"]));
        await Store.ExecuteAsync(new Miscount(Of(_team), -7));
    }

    [Test]
    public async Task A_file_that_replaces_a_counted_one_is_counted()
    {
        for (var i = 0; i < 450; i++) await WriteAsync(await CreateAsync(_team, $"f{i}", Alice), 0, new byte[10]);
        await OkAsync(Tree.Quotas.SetAsync(Of(_team), new(HardBytes: 1 << 20)));
        await Store.ExecuteAsync(new CountMutation());
        await OkAsync(Tree.Names.RenameAsync(_team, "f449"u8, _team, "f0"u8, Root));
        await SettleAsync();
        Assert.That(UsageOf(Of(_team)), Is.EqualTo((4490L, 450L)));
    }

    [Test]
    public async Task Preallocation_beyond_a_quota_is_refused_and_reserves_nothing()
    {
        await LimitAsync(Of(_team), new(HardBytes: 1000));
        var file = await CreateAsync(_team, "one");
        Assert.That(await Tree.Ranges.PreallocateAsync(file, 1001, Root, DataAccess.ByMode), Is.EqualTo(QuotaExceeded));
        await OkAsync(Tree.Ranges.PreallocateAsync(file, 1000, Root, DataAccess.ByMode));
        Assert.That((await WriteAsync(await CreateAsync(_team, "two"), 0, new byte[1000])).Status, Is.EqualTo(Ok));
    }

    private sealed class Miscount(AccountId id, int bytes) : Mutation
    {
        public override void Execute(MutationContext context)
        {
            var account = AccountRows.Get(context, id);
            AccountRows.Put(context, id, account with { Bytes = account.Bytes.Add(bytes, 1) });
        }
    }
}
