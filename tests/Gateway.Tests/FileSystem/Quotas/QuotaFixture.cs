using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Tests.FileSystem.History;

namespace Gateway.Tests.FileSystem.Quotas;

/// <summary>Every test ends with a recount.</summary>
public abstract partial class QuotaFixture : HistoryFixture
{
    private protected static readonly AccountId OfAlice = new(QuotaKind.User, Alice.Uid);
    private protected static readonly AccountId OfBob = new(QuotaKind.User, Bob.Uid);

    [TearDown]
    public async Task Recount()
    {
        await SettleAsync();
        Assert.That(Tree.Quotas.Verify(default), Is.Empty);
    }

    private protected static AccountId Of(InodeId directory) => AccountId.OfDirectory(directory.Number);

    private protected (long Bytes, long Files) UsageOf(AccountId id) => ((long)Tree.Quotas.Get(id).Bytes.Used, (long)Tree.Quotas.Get(id).Files.Used);

    private protected async Task LimitAsync(AccountId id, QuotaLimits limits)
    {
        await OkAsync(Tree.Quotas.SetAsync(id, limits));
        await SettleAsync();
    }

    /// <summary>A round removes one level of a replaced tree.</summary>
    protected async Task SettleAsync()
    {
        await OkAsync(Tree.FlushAsync());
        ulong[] before;
        do
        {
            before = ListUnnamed();
            await Tree.RunBackgroundRoundAsync();
        }
        while (!before.SequenceEqual(ListUnnamed()));
    }

    protected async Task<FileStatus> SetAsync(InodeId inode, AttributeChanges changes) => (await Tree.Attributes.SetAsync(inode, changes, null, Root)).Status;

    protected async Task<FileStatus> MoveAsync(InodeId from, string name, InodeId to) =>
        (await Tree.Names.RenameAsync(from, Bytes(name), to, Bytes(name), Root)).Status;

    private ulong[] ListUnnamed()
    {
        using var rows = Store.OpenSnapshot();
        return [.. UnnamedInodes.List(rows, 0, 1000)];
    }
}
