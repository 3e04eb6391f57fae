using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Quotas;

/// <summary>Sets or removes the limits of an account. The first limit in a volume starts the count of all its files.</summary>
internal sealed class SetQuotaMutation(AccountId id, QuotaLimits limits) : Mutation
{
    /// <summary>
    /// Ok, Stale, NotDirectory, TooManyLinks if quota directories would be too many or nested too deeply, or CannotDelete if a claim would
    /// lose its size.
    /// </summary>
    public FileStatus Status { get; private set; }

    /// <summary>
    /// True if nothing was done, because the files of a removed quota are still being recounted. A new quota could form a cycle of accounts
    /// with it, unless its directory is empty and nothing is charged to it.
    /// </summary>
    public bool AwaitsCount { get; private set; }

    /// <summary>Skips the check that reads all other quotas: claims are counted, and a new one is empty and at depth two.</summary>
    public bool IsOfNewClaim { get; init; }

    // Quotas must be settable on a full volume, where they are needed most.
    public override bool FreesSpace => true;

    public override void Execute(MutationContext context)
    {
        var account = AccountRows.Get(context, id);
        var isNew = !account.IsLimited && limits != default;
        AwaitsCount = isNew && id.Kind == QuotaKind.Directory && !IsUnused(context, account) && IsCountingOut(context);
        if (AwaitsCount) return;

        Status = Check(context, isNew);
        if (Status != FileStatus.Ok || account.Limits == limits) return;

        AccountRows.Put(context, id, account.Limit(limits, context.ClockNanoseconds));
        if (id.Kind == QuotaKind.Directory && (isNew || limits == default)) MoveDirectory(context, isNew);
        if (InodeRows.TryGet(context, InodeId.RootInode, out var root) && root.QuotaDirectory is null)
            CountIn(context, InodeId.RootInode, root, 0);
    }

    private static IEnumerable<(AccountId Id, Account Account)> Directories(MutationContext context) =>
        AccountRows.List(context).TakeWhile(one => one.Id.Kind == QuotaKind.Directory);

    private static bool IsCountingOut(MutationContext context) =>
        CountMutation.IsDue(context) && Directories(context).Any(one => !one.Account.IsLimited);

    private static void CountIn(MutationContext context, ulong number, Inode inode, ulong quotaDirectory)
    {
        inode.QuotaDirectory = quotaDirectory;
        InodeRows.Put(context, number, inode);
        if (inode.Entries > 0) CountMutation.Mark(context, number);
    }

    private bool IsUnused(MutationContext context, in Account account) =>
        account.Files.Used == 0 && InodeRows.TryGet(context, id.Number, out var inode) && inode.Entries == 0;

    private FileStatus Check(MutationContext context, bool isNew)
    {
        if (id.Kind != QuotaKind.Directory || IsOfNewClaim) return FileStatus.Ok;
        if (limits.HardBytes == 0 && ClaimRows.Find(context, id.Number) is not null) return FileStatus.CannotDelete;
        return isNew ? CheckDirectory(context) : FileStatus.Ok;
    }

    private FileStatus CheckDirectory(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id.Number, out var inode)) return FileStatus.Stale;
        if (!inode.IsDirectory) return FileStatus.NotDirectory;

        var others = Directories(context).Select(one => one.Id.Number).ToList();
        var isTooDeep = others.Append(id.Number)
            .Any(other => QuotaDirectories.Above(context, other).Count >= QuotaDirectories.DepthMax && IsAtOrBelow(context, other));
        return isTooDeep || others.Count >= QuotaTable.DirectoriesMax ? FileStatus.TooManyLinks : FileStatus.Ok;
    }

    private bool IsAtOrBelow(MutationContext context, ulong number)
    {
        while (number != id.Number && NameRows.TryGetOwn(context, number, out var above, out _)) number = above;
        return number == id.Number;
    }

    private void MoveDirectory(MutationContext context, bool isNew)
    {
        if (!InodeRows.TryGet(context, id.Number, out var inode)) throw new InvalidDataException("A quota has no directory.");

        var outer = QuotaDirectories.Above(context, id.Number).Find(above => above != id.Number);
        AccountRows.Nest(context, id.Number, outer);
        CountIn(context, id.Number, inode, isNew ? id.Number : outer);
    }
}
