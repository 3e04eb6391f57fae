using Gateway.Replication.Store;

namespace Gateway.FileSystem;

/// <summary>Turns the outcomes of the volume's store into statuses of the file system.</summary>
internal static class StoreStatus
{
    public static FileStatus Of(StoreOutcome outcome) => outcome switch
    {
        StoreOutcome.Ok => FileStatus.Ok,
        StoreOutcome.NoSpace => FileStatus.NoSpace,
        StoreOutcome.Damaged => FileStatus.InputOutput,
        StoreOutcome.ReadOnly => FileStatus.ReadOnly,
        StoreOutcome.Dropped => FileStatus.VersionDropped,
        StoreOutcome.Pruned => FileStatus.Stale,
        _ => FileStatus.Unavailable,
    };

    /// <summary>
    /// Returns the result of a read once it is certain that this gateway owned the volume after it; otherwise
    /// <paramref name="unavailable"/>. Completes synchronously while the owner lease is valid.
    /// </summary>
    public static ValueTask<T> ConfirmAsync<T>(
        this IVolumeStore store, T result, T unavailable, CancellationToken cancellation)
    {
        var confirmed = store.ConfirmReadAsync(cancellation);
        return confirmed.IsCompletedSuccessfully
            ? ValueTask.FromResult(confirmed.Result == StoreOutcome.Ok ? result : unavailable)
            : WaitAsync(confirmed, result, unavailable);
    }

    private static async ValueTask<T> WaitAsync<T>(ValueTask<StoreOutcome> confirmed, T result, T unavailable) =>
        await confirmed == StoreOutcome.Ok ? result : unavailable;
}
