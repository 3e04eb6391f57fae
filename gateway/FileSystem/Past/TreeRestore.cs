using Gateway.FileSystem.Changes;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Past;

/// <summary>
/// Makes files of the past present files again: first beside the tree, then in their place at once. Content is not copied. Thread-safe.
/// </summary>
public sealed class TreeRestore
{
    private readonly FileTree _present;
    private readonly PastTrees _trees;
    private readonly DetachedTrees _detached;
    private readonly TimeProvider _clock;
    private readonly TreeCopy _copy;

    internal TreeRestore(FileTree present, IVolumeStore store, PastTrees trees, DetachedTrees detached, TimeProvider clock)
    {
        (_present, _trees, _detached, _clock) = (present, trees, detached, clock);
        _copy = new TreeCopy(store);
    }

    /// <param name="path">Names from the root; none for the whole volume.</param>
    /// <param name="second">The time to go back to.</param>
    /// <param name="to">Where the restored is put beside the present; null to replace what has the path now.</param>
    public async Task<RestoreResult> RunAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> path, long second, IReadOnlyList<ReadOnlyMemory<byte>>? to, CancellationToken cancellation)
    {
        if (_trees.At(second) is not { } past) return new RestoreResult(FileStatus.Stale);

        var source = await past.Paths.WalkAsync(past.Root, path, NameMatch.Exact, null, cancellation);
        if (source.Status != FileStatus.Ok) return new RestoreResult(Explain(source.Status));

        var target = to ?? path;
        var place = await FindPlaceAsync(target, cancellation);
        if (place.Status != FileStatus.Ok) return new RestoreResult(place.Status);
        if (to is not null && place.Present is not null) return new RestoreResult(FileStatus.Exists);

        _detached.BeginBuilding();
        try
        {
            var (status, made, files) = await _copy.MakeAsync(source.Attributes.Node.Inode, second, cancellation);
            if (status != FileStatus.Ok) return new RestoreResult(status);

            if (place.Present is { } replaced)
                status = await RestoredQuotas.CopyAsync(_present, replaced, _present.Paths.IdOf(made), cancellation);
            if (status == FileStatus.Ok) status = await BeginSecondAsync(cancellation);
            if (status != FileStatus.Ok) return new RestoreResult(status);

            return target.Count == 0
                ? await ReplaceAllAsync(made, files)
                : await PutInPlaceAsync(new PutInPlaceMutation(
                    _present.Mutations.Volume, made, place.Directory, target[^1].ToArray(), replaces: to is null), files);
        }
        finally
        {
            _detached.EndBuilding();
        }
    }

    private static FileStatus Explain(FileStatus status) =>
        status is FileStatus.PathNotFound or FileStatus.NotDirectory or FileStatus.StoppedOnSymbolicLink ? FileStatus.NoEntry : status;

    private async ValueTask<(FileStatus Status, NodeId Directory, NodeId? Present)> FindPlaceAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> path, CancellationToken cancellation)
    {
        if (path.Count == 0) return (FileStatus.Ok, _present.Root, _present.Root);

        var found = await _present.Paths.WalkAsync(_present.Root, path, NameMatch.Exact, null, cancellation);
        if (found.Status == FileStatus.Unavailable) return (found.Status, default, null);
        return found.Status is FileStatus.Ok or FileStatus.NoEntry
            ? (FileStatus.Ok, found.Directory.Node, found.Status == FileStatus.Ok ? found.Attributes.Node : null)
            : (FileStatus.PathNotFound, default, null);
    }

    /// <summary>
    /// Writes out what clients have written, and waits for the next second: whatever was there when the restore was asked for can be
    /// restored too.
    /// </summary>
    private async Task<FileStatus> BeginSecondAsync(CancellationToken cancellation)
    {
        var status = await _present.FlushAsync();
        if (status != FileStatus.Ok) return status;

        // Timers count whole milliseconds, so one may end before the second does.
        var second = Second(_clock.GetUtcNow());
        for (var now = _clock.GetUtcNow(); Second(now) == second; now = _clock.GetUtcNow())
        {
            var rest = TimeSpan.FromTicks(TimeSpan.TicksPerSecond - now.Ticks % TimeSpan.TicksPerSecond);
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(rest.TotalMilliseconds)), _clock, cancellation);
        }

        return FileStatus.Ok;

        static long Second(DateTimeOffset time) => time.Ticks / TimeSpan.TicksPerSecond;
    }

    private async Task<RestoreResult> PutInPlaceAsync(PutInPlaceMutation put, long files)
    {
        var result = await _present.Mutations.RunAsync(put, CancellationToken.None);
        return new RestoreResult(result.Status, files, put.Second);
    }

    /// <summary>
    /// The root directory stays, as clients have mounted it. It exchanges its entries with the restored one, in steps.
    /// </summary>
    private async Task<RestoreResult> ReplaceAllAsync(ulong made, long files)
    {
        var exchange = new EntryExchange(_present.Root.Inode, made);
        while (true)
        {
            var result = await _present.Mutations.RunAsync(
                new ExchangeEntriesMutation(_present.Mutations.Volume, _present.Root, exchange), CancellationToken.None);
            if (result.Status != FileStatus.Ok || exchange.Done) return new RestoreResult(result.Status, files, exchange.Second);
        }
    }
}
