using Gateway.FileSystem;

namespace Gateway.Tests.FileSystem.Quotas;

/// <summary>Quotas that come and go faster than the background counts.</summary>
public sealed class QuotaDirectoriesTests : QuotaFixture
{
    [Test]
    public async Task Two_quota_directories_can_change_places()
    {
        var outer = await MakeDirectoryAsync(Tree.Root, "outer");
        var inner = await MakeDirectoryAsync(await MakeDirectoryAsync(outer, "middle"), "inner");
        await LimitAsync(Of(outer), new(HardFiles: 9));
        await LimitAsync(Of(inner), new(HardFiles: 9));

        await OkAsync(Tree.Quotas.SetAsync(Of(outer), default));
        Assert.That(await MoveAsync(outer, "middle", Tree.Root), Is.EqualTo(FileStatus.Ok));
        Assert.That(await MoveAsync(Tree.Root, "outer", inner), Is.EqualTo(FileStatus.Ok));
        await LimitAsync(Of(outer), new(HardFiles: 9));

        Assert.That((UsageOf(Of(inner)).Files, UsageOf(Of(outer)).Files), Is.EqualTo((2, 1)));
    }

    [Test]
    public async Task A_quota_that_is_removed_before_it_is_counted_leaves_nothing_behind()
    {
        var outer = await MakeDirectoryAsync(Tree.Root, "outer");
        var inner = await MakeDirectoryAsync(await MakeDirectoryAsync(outer, "middle"), "inner");
        await LimitAsync(OfAlice, new(HardFiles: 9));

        await OkAsync(Tree.Quotas.SetAsync(Of(outer), new(HardFiles: 9)));
        await OkAsync(Tree.Quotas.SetAsync(Of(inner), new(HardFiles: 9)));
        await LimitAsync(Of(outer), default);

        Assert.That((UsageOf(Of(inner)).Files, UsageOf(Of(outer)).Files), Is.EqualTo((1, 0)));
    }
}
