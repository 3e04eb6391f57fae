using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Quotas;

/// <summary>Sets and reads the quotas of a volume. Thread-safe.</summary>
internal sealed class QuotaTable(IVolumeStore store, QuotaGuard guard, TimeProvider clock)
{
    public const int DirectoriesMax = 10_000;

    /// <summary>True while existing files are being added to the usage of a new quota.</summary>
    public bool IsCounting
    {
        get
        {
            using var rows = store.OpenSnapshot();
            return CountMutation.IsDue(rows);
        }
    }

    public Account Get(AccountId id)
    {
        using var rows = store.OpenSnapshot();
        return AccountRows.Get(rows, id);
    }

    /// <summary>All accounts with limits, and at most <paramref name="unlimitedMax"/> users and groups without.</summary>
    public List<(AccountId Id, Account Account)> List(int unlimitedMax = 0)
    {
        using var rows = store.OpenSnapshot();
        return [.. AccountRows.List(rows).Where(one => one.Account.IsLimited || one.Id.Kind != QuotaKind.Directory && unlimitedMax-- > 0)];
    }

    /// <inheritdoc cref="SetQuotaMutation.Status"/>
    public async ValueTask<FileStatus> SetAsync(AccountId id, QuotaLimits limits)
    {
        while (true)
        {
            var set = new SetQuotaMutation(id, limits);
            var outcome = await store.ExecuteAsync(set);
            if (outcome == StoreOutcome.Ok && set.AwaitsCount) outcome = await store.ExecuteAsync(new CountMutation());
            if (outcome != StoreOutcome.Ok) return StoreStatus.Of(outcome);
            if (!set.AwaitsCount) return set.Status;
        }
    }

    /// <summary>Limits the reported size of the file system to the quotas of a directory.</summary>
    /// <param name="caller">If given, the quotas of this user and group limit the available space too.</param>
    public FileSystemStatistics Narrow(FileSystemStatistics space, InodeId inodeId, Caller? caller)
    {
        using var rows = store.OpenSnapshot();
        if (!InodeRows.TryGet(rows, inodeId, out var inode) || inode.QuotaDirectory is not { } directory) return space;

        var now = Timestamp.NanosecondsNow(clock);
        foreach (var (id, (bytes, files, _)) in new Payers(caller?.Uid ?? 0, caller?.Gid ?? 0, directory).In(rows))
        {
            if (id.Kind != QuotaKind.Directory)
            {
                if (caller is not null) space = space with { AvailableBytes = Free(space.AvailableBytes, bytes) };
                continue;
            }

            space = new FileSystemStatistics(
                Total(space.TotalBytes, bytes), Free(space.FreeBytes, bytes), Free(space.AvailableBytes, bytes),
                Total(space.TotalInodes, files), Free(space.FreeInodes, files));
        }

        return space;

        static long Total(long total, in Allowance allowance) => allowance.Hard == 0 ? total : Math.Min(total, allowance.Hard);
        long Free(long free, in Allowance allowance) => (long)Int128.Min(free, allowance.Remaining(now));
    }

    /// <inheritdoc cref="Recount.Run"/>
    public List<string> Verify(CancellationToken cancellation)
    {
        using var rows = store.OpenSnapshot();
        return Recount.Run(rows, cancellation);
    }

    /// <summary>The quotas of removed directories.</summary>
    public List<(string Path, QuotaLimits Limits)> ListWaiting()
    {
        using var rows = store.OpenSnapshot();
        return [.. WaitingQuotas.List(rows).OrderBy(one => one.Path, StringComparer.Ordinal)];
    }

    /// <param name="path">As it is listed.</param>
    public async ValueTask<FileStatus> RemoveWaitingAsync(string path) =>
        StoreStatus.Of(await store.ExecuteAsync(new WaitingQuotas.Removal(path)));

    /// <summary>Counts until nothing is left. False if the volume accepts no changes, or is being closed.</summary>
    public async Task<bool> CountAsync(CancellationToken stopping)
    {
        guard.DropIdle();
        while (IsCounting)
        {
            if (stopping.IsCancellationRequested) return false;
            if (await store.ExecuteAsync(new CountMutation(), CancellationToken.None) != StoreOutcome.Ok) return false;
        }

        return true;
    }
}
