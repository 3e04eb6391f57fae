using Gateway.FileSystem;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using Gateway.Tests.FileSystem.History;

namespace Gateway.Tests.FileSystem.Claims;

public sealed class TreeClaimsTests : HistoryFixture
{
    private const int Files = 400;

    private static readonly QuotaLimits Limits = new(HardBytes: 1 << 20);
    private static readonly ClaimTerms Plain = new(Mode: 0x1FF);
    private static readonly ClaimTerms Clone = Plain with { FromClaim = "source" };

    private ClaimTable Table => Tree.Claims.Table;

    [Test]
    public async Task The_next_owner_finishes_a_copy_that_was_killed_at_any_mutation([Values] bool isClone, [Values] bool afterEffect)
    {
        await FillSourceAsync();
        await Tree.Claims.Snapshots.AddAsync("kept", "source", default);
        var (terms, slices) = (isClone ? Clone : Plain with { FromSnapshot = "kept" }, Store.LiveSlices());
        var step = 0;
        for (var isKilled = true; isKilled; step++)
        {
            var name = $"copy-{step}";
            isKilled = await KillAsync(step, afterEffect, () => AddAsync(name, terms));
            if (Table.Find(name) is ({ } claim, var account))
            {
                Assert.That(account.Limits, Is.EqualTo(Limits));
                if (Table.FindReady(claim.Directory) is not null) await RequireCopyAsync(name);
                await Tree.RunBackgroundRoundAsync();
                await RequireCopyAsync(name);
            }

            Assert.That(Tree.History!.Snapshots.List(), Has.Count.EqualTo(1));
            await AddAsync(name, terms);
            await RequireCopyAsync(name);
            await Tree.Claims.RemoveAsync(name, default);
        }

        Assert.That(step, Is.GreaterThan(7));
        Assert.That(Store.LiveSlices(), Is.EqualTo(slices));
        Assert.That(Tree.Quotas.Verify(default), Is.Empty);
    }

    [Test]
    public async Task A_cancelled_copy_leaves_nothing_behind([Range(0, 3)] int mutations)
    {
        await FillSourceAsync();
        CancelJobAfter(mutations);

        await Assert.ThatAsync(() => AddAsync("clone", Clone), Fails.With(ErrorCode.Conflict, "cancelled"));
        Assert.That((Table.List("", 9).Count, Tree.History!.Snapshots.List().Count), Is.EqualTo((1, 0)));

        await AddAsync("clone", Clone);
        await RequireCopyAsync("clone");
        Assert.That(Tree.Jobs.List() is [{ State: JobState.Done, Done: Files + 4, Path: "/claims/clone" }, { State: JobState.Cancelled }]);
    }

    [Test]
    public async Task Every_other_change_is_one_mutation([Values] bool archives)
    {
        Func<Task>[] changes =
        [
            () => AddAsync("one", Plain with { Archives = archives }), () => Tree.Claims.ResizeAsync("one", 2 << 20, 5),
            () => Tree.Claims.Snapshots.AddAsync("snap", "one", default), () => Tree.Claims.RemoveAsync("one", default),
            () => Tree.Claims.Snapshots.RemoveAsync("snap", default),
        ];
        foreach (var change in changes) Assert.That((await KillAsync(0, false, change), await KillAsync(1, false, change)), Is.EqualTo((true, false)));
    }

    [Test]
    public async Task A_removal_leaves_no_quota_and_frees_the_files_unless_they_are_archived([Values] bool archives)
    {
        await OkAsync(Tree.Quotas.SetAsync(AccountId.OfDirectory(InodeId.RootInode), new QuotaLimits(HardBytes: 1 << 30)));
        for (var round = 0; round < 2; round++)
        {
            await FillSourceAsync(Plain with { Archives = archives });
            await Tree.Claims.RemoveAsync("source", default);
        }

        await CloseTreeAsync();
        await ReopenAsync();
        for (var round = 0; round < 3; round++) await Tree.RunBackgroundRoundAsync();

        Assert.That((long)Tree.Quotas.List().Single().Account.Files.Used, Is.EqualTo(archives ? 2 + 2 * (Files + 3) : 2));
        Assert.That(Tree.Quotas.ListWaiting(), Is.Empty);
        Assert.That(Tree.Quotas.Verify(default), Is.Empty);
    }

    [Test]
    public async Task An_unfinished_copy_cannot_be_used_and_holds_its_source()
    {
        await AddAsync("source");
        await Tree.Claims.Snapshots.AddAsync("snap", "source", default);
        await KillAsync(1, false, () => AddAsync("clone", Clone));
        await KillAsync(1, false, () => AddAsync("restored", Plain with { FromSnapshot = "snap" }));

        Assert.That(Table.FindReady(DirectoryOf("clone").Number), Is.Null);
        await Assert.ThatAsync(() => Tree.Claims.RemoveAsync("clone", default), Fails.With(ErrorCode.TooManyRequests));
        await Assert.ThatAsync(() => Tree.Claims.Snapshots.AddAsync("early", "clone", default), Fails.With(ErrorCode.TooManyRequests));
        await Assert.ThatAsync(() => Tree.Claims.RemoveAsync("source", default), Fails.With(ErrorCode.Conflict));
        await Assert.ThatAsync(() => Tree.Claims.Snapshots.RemoveAsync("snap", default), Fails.With(ErrorCode.Conflict));
    }

    [Test]
    public async Task A_full_volume_ends_a_copy_without_remains_and_still_removes_claims()
    {
        await FillSourceAsync();
        await KillAsync(4, false, () => AddAsync("clone", Clone));
        Store.Space = Store.Space with { AvailableBytes = 0 };

        await Assert.ThatAsync(() => AddAsync("clone", Clone), Fails.With(ErrorCode.NoSpace));
        await Assert.ThatAsync(() => AddAsync("new"), Fails.With(ErrorCode.NoSpace));
        await AddAsync("source");
        await Tree.Claims.RemoveAsync("source", default);

        Assert.That((Table.List("", 9).Count, Tree.History!.Snapshots.List().Count), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task History_that_was_turned_off_stays_off()
    {
        await OkAsync(Tree.History!.KeepAsync(null));
        await AddAsync("source");

        await Assert.ThatAsync(() => Tree.Claims.Snapshots.AddAsync("snap", "source", default), Fails.With(ErrorCode.Conflict, "history on"));
        await Assert.ThatAsync(() => AddAsync("clone", Clone), Fails.With(ErrorCode.Conflict, "history on"));
        Assert.That(Table.Find("clone").Claim, Is.Null);
    }

    [Test]
    public async Task Not_even_root_moves_or_removes_the_directories()
    {
        await AddAsync("one");
        await CloseTreeAsync();
        await ReopenAsync();
        var top = await FindAsync(Tree.Root, "claims");
        await MakeDirectoryAsync(top, "stray");

        Assert.That((await Tree.Names.RenameAsync(Tree.Root, Bytes("claims"), Tree.Root, Bytes("x"), Root)).Status, Is.EqualTo(FileStatus.NotPermitted));
        Assert.That((await Tree.Names.RenameAsync(top, Bytes("stray"), top, Bytes("one"), Root)).Status, Is.EqualTo(FileStatus.NotPermitted));
        Assert.That((await Tree.Names.RemoveDirectoryAsync(top, Bytes("one"), Root)).Status, Is.EqualTo(FileStatus.NotPermitted));
        await Assert.ThatAsync(() => AddAsync("stray"), Fails.With(ErrorCode.Conflict));
        await Assert.ThatAsync(() => Tree.Claims.RemoveAsync("stray", default), Fails.With(ErrorCode.NotFound));
    }

    [Test]
    public async Task A_restore_of_the_volume_spares_claims_and_one_of_a_claim_works_in_place()
    {
        await MakeDirectoryAsync(Tree.Root, "claims");
        var ofUser = Later();
        await MoveAsync(Tree.Root, "claims", Tree.Root, "insurance");
        var without = Later();
        await AddAsync("one");
        var empty = Later();
        await CreateAsync(DirectoryOf("one"), "file");

        Assert.That((await RestoreAsync("/", ofUser)).Status, Is.EqualTo(FileStatus.CannotDelete));
        Assert.That((await RestoreAsync("/claims", empty)).Status, Is.EqualTo(FileStatus.CannotDelete));
        foreach (var time in new[] { without, empty }) Assert.That((await RestoreAsync("/", time)).Status, Is.EqualTo(FileStatus.Ok));
        await FindAsync(DirectoryOf("one"), "file");

        Assert.That((await RestoreAsync("/claims/one", empty)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(await LookupStatusAsync(DirectoryOf("one"), "file"), Is.EqualTo(FileStatus.NoEntry));
        Assert.That(Table.Find("one").Account.Limits, Is.EqualTo(Limits));
    }

    private Task AddAsync(string name, ClaimTerms? terms = null) => Tree.Claims.AddAsync(name, Limits, terms ?? Plain, default);

    private InodeId DirectoryOf(string name) => Tree.Paths.IdOf(Table.Find(name).Claim!.Directory);

    /// <summary>More than one mutation can copy, with a hard link from the first to the last.</summary>
    private async Task FillSourceAsync(ClaimTerms? terms = null)
    {
        await AddAsync("source", terms);
        var file = await CreateAsync(DirectoryOf("source"), "file");
        await WriteAsync(file, 0, Pattern(1, 90_000));
        var below = await MakeDirectoryAsync(DirectoryOf("source"), "below");
        for (var at = 0; at < Files; at++) await CreateAsync(below, $"{at}");
        await OkAsync(Tree.Names.LinkAsync(file, below, Bytes("link"), Root));
    }

    private async Task RequireCopyAsync(string name)
    {
        var (file, (claim, account)) = (await FindAsync(DirectoryOf(name), "file"), Table.Find(name));
        Assert.That((claim!.IsReady(), (int)account.Files.Used, (int)account.Bytes.Used), Is.EqualTo((true, Files + 3, 90_000)));
        Assert.That((await ReadAsync(Tree, file)).SequenceEqual(Pattern(1, 90_000)));
        Assert.That(await FindAsync(await FindAsync(DirectoryOf(name), "below"), "link"), Is.EqualTo(file));
    }

    /// <summary>Lets some mutations succeed, and then opens the volume as the next owner. False if those mutations completed the change.</summary>
    private async Task<bool> KillAsync(int allowed, bool afterEffect, Func<Task> change)
    {
        Store.Interfere = call => call == StoreCall.Execute && --allowed < 0 ? new(StoreOutcome.Unavailable, AfterEffect: afterEffect && allowed == -1) : null;
        var running = await Task.WhenAny(change());
        await Assert.ThatAsync(() => running, allowed < 0 ? Fails.With(ErrorCode.Unavailable) : Throws.Nothing);
        await CloseTreeAsync();
        Store.Interfere = null;
        Store.StartNextEpoch();
        await ReopenAsync();
        return allowed < 0;
    }
}
