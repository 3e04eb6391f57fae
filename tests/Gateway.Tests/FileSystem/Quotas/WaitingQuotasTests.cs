using Gateway.FileSystem;
using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Quotas;

/// <summary>A quota outlasts its directory.</summary>
[TestFixture]
public sealed class WaitingQuotasTests : QuotaFixture
{
    private InodeId _above;
    private InodeId _limited;
    private long _then;

    private IEnumerable<string> Quotas => Tree.Quotas.List().Select(one => $"{Tree.Paths.TextOf(one.Id.Number)} {one.Account.Bytes.Hard}");

    [SetUp]
    public async Task LimitDirectory()
    {
        _above = await MakeDirectoryAsync(Tree.Root, "a", mode: 0x1FF);
        _limited = await MakeDirectoryAsync(_above, "q");
        await LimitAsync(Of(_limited), new(HardBytes: 100));
        _then = Later();
    }

    [Test]
    public async Task A_directory_that_is_made_again_has_the_quota([Values] bool hasHistory)
    {
        if (!hasHistory) await OkAsync(Tree.History!.KeepAsync(null));
        await OkAsync(Tree.Names.RemoveAsync(_above, Bytes("q"), _limited, Alice));
        Assert.That(Tree.Quotas.ListWaiting(), Is.EqualTo([("/a/q", new QuotaLimits(HardBytes: 100))]));

        var file = await CreateAsync(await MakeDirectoryAsync(_above, "q", Alice), "f", Alice);
        Assert.That((await WriteAsync(file, 0, new byte[101], caller: Alice)).Status, Is.EqualTo(FileStatus.QuotaExceeded));
        Assert.That(Tree.Quotas.ListWaiting(), Is.Empty);
    }

    [Test]
    public async Task A_directory_that_is_made_again_during_the_first_count_has_the_quota()
    {
        await OpenTree();
        var above = await MakeDirectoryAsync(Tree.Root, "a");
        var limited = await MakeDirectoryAsync(above, "q");
        await OkAsync(Tree.Quotas.SetAsync(Of(limited), new(HardBytes: 100)));
        await OkAsync(Tree.Names.RemoveAsync(above, Bytes("q"), limited, Root));
        await MakeDirectoryAsync(above, "q");
        Assert.That(Quotas, Is.EqualTo(["/a/q 100"]));
    }

    [Test]
    public async Task A_directory_that_is_renamed_over_it_has_the_quota()
    {
        await WriteAsync(await CreateAsync(await MakeDirectoryAsync(_above, "t"), "f"), 0, new byte[10]);
        await MoveAsync(_above, "t", _above, "q");
        await SettleAsync();
        Assert.That(Quotas, Is.EqualTo(["/a/q 100"]));
        Assert.That(UsageOf(Of(await FindAsync(_above, "q"))), Is.EqualTo((10, 2)));
    }

    [Test]
    public async Task A_directory_that_gets_the_path_by_its_parent_has_the_quota()
    {
        await OkAsync(Tree.Names.RemoveAsync(_above, Bytes("q"), _limited, Root));
        await MakeDirectoryAsync(await MakeDirectoryAsync(Tree.Root, "t"), "q");
        await MoveAsync(Tree.Root, "t", Tree.Root, "a");
        Assert.That(Quotas, Is.EqualTo(["/a/q 100"]));
    }

    [Test]
    public async Task A_restored_directory_has_the_quota([Values("q", "renamed")] string lastName)
    {
        await MoveAsync(_above, "q", _above, lastName);
        await OkAsync(Tree.Names.RemoveAsync(_above, Bytes(lastName), _limited, Root));
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("a"), _above, Root));
        await RestoreAsync("a", _then);
        Assert.That(Quotas, Is.EqualTo(["/a/q 100"]));
    }

    [Test]
    public async Task The_undo_of_a_restore_brings_a_quota_back()
    {
        await LimitAsync(Of(await MakeDirectoryAsync(Tree.Root, "new")), new(HardBytes: 5));
        var restored = await RestoreAsync("/", _then);
        Assert.That(Quotas, Is.EqualTo(["/a/q 100"]));
        await RestoreAsync("/", restored.Undo);
        Assert.That(Quotas, Is.EquivalentTo(["/a/q 100", "/new 5"]));
    }

    [Test]
    public async Task A_quota_waits_at_the_path_that_its_directory_had_before_the_restore()
    {
        await MoveAsync(Tree.Root, "a", Tree.Root, "b");
        await LimitAsync(Of(await MakeDirectoryAsync(_above, "new")), new(HardBytes: 5));
        var restored = await RestoreAsync("/", _then);
        Assert.That(Tree.Quotas.ListWaiting(), Is.EqualTo([("/b/new", new QuotaLimits(HardBytes: 5))]));

        await RestoreAsync("/", restored.Undo);
        Assert.That(Quotas, Is.EquivalentTo(["/b/q 100", "/b/new 5"]));
        Assert.That(Tree.Quotas.ListWaiting(), Is.Empty);
    }

    [Test]
    public async Task A_quota_goes_to_the_directory_that_has_its_path_after_the_restore()
    {
        var (first, second) = (await MakeDirectoryAsync(Tree.Root, "x"), await MakeDirectoryAsync(Tree.Root, "y"));
        await MakeDirectoryAsync(first, "d");
        var then = Later();
        await MoveAsync(Tree.Root, "x", Tree.Root, "z");
        await MoveAsync(Tree.Root, "y", Tree.Root, "x");
        await LimitAsync(Of(await MakeDirectoryAsync(second, "d")), new(HardBytes: 5));

        await RestoreAsync("/", then);
        Assert.That(Quotas, Is.EquivalentTo(["/a/q 100", "/x/d 5"]));
        Assert.That(Tree.Quotas.ListWaiting(), Is.Empty);
    }

    [Test]
    public async Task A_directory_that_has_the_path_only_during_a_restore_does_not_take_the_quota()
    {
        await MakeDirectoryAsync(Tree.Root, "z");
        await OkAsync(Tree.Names.RemoveAsync(_above, Bytes("q"), _limited, Root));
        var then = Later();
        await MoveAsync(Tree.Root, "a", Tree.Root, "b");
        await MoveAsync(Tree.Root, "z", _above, "q");

        await RestoreAsync("/", then);
        Assert.That(Quotas, Is.Empty);
        Assert.That(Tree.Quotas.ListWaiting(), Is.EqualTo([("/a/q", new QuotaLimits(HardBytes: 100))]));
    }

    [Test]
    public async Task A_quota_that_was_removed_does_not_come_back()
    {
        await OkAsync(Tree.Names.RemoveAsync(_above, Bytes("q"), _limited, Root));
        await OkAsync(Tree.Quotas.RemoveWaitingAsync("/a/q"));
        await MakeDirectoryAsync(_above, "q");
        Assert.That(Quotas, Is.Empty);
    }
}
