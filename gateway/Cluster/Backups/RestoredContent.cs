using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Cluster.Backups;

/// <summary>Reads the content of one restored volume from its backup, which it opens when the first slice is asked for.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class RestoredContent(BackupSite site, Guid volume) : IRestoredContent, IAsyncDisposable
{
    /// <summary>Less than clients wait. The request goes on, and their next attempt shares it.</summary>
    private static readonly TimeSpan ClientWaitMax = TimeSpan.FromSeconds(20);

    /// <summary>Each waiting client and each node would otherwise open the backup again at once.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();
    private readonly List<IDisposable> _owned = [];
    private Task<BackupSlices?>? _opening;
    private bool _isOutdated;
    private bool _isClosed;
    private string _location = "the backup";

    /// <summary>Why the last read has failed; null if it has not.</summary>
    public string? Problem { get; private set; }

    public static string DirectoryOf(string data, Guid volume) => Path.Join(CatalogFiles.RootIn(data), "restored", $"{volume:D}");

    public Task<(StoreOutcome Outcome, byte[]? Content)> ReadAsync(SliceRef slice, bool isBulk, CancellationToken cancellation) =>
        UseAsync((backup, waiting) => backup.ReadAsync(slice, isBulk, waiting), isBulk, cancellation);

    public async Task<SliceRef[]?> FindLackingAsync(SliceRef[] slices, CancellationToken cancellation)
    {
        var (outcome, lacking) = await UseAsync(
            (backup, _) => Task.FromResult<SliceRef[]?>(Array.FindAll(slices, slice => !backup.Has(slice))), isBulk: true, cancellation);
        return outcome == StoreOutcome.Unavailable ? null : lacking ?? slices;
    }

    /// <summary>The place or the access key has changed. The next read opens the backup again.</summary>
    public void Reopen()
    {
        lock (_gate) _isOutdated = !_isClosed;
    }

    /// <summary>Later reads find nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        Task<BackupSlices?>? opening;
        lock (_gate)
        {
            opening = _opening;
            _opening = Task.FromResult<BackupSlices?>(null);
            _isOutdated = false;
            _isClosed = true;
        }

        await _closing.CancelAsync();
        await CloseAsync(opening);
        _closing.Dispose();
    }

    private async Task<(StoreOutcome Outcome, T? Content)> UseAsync<T>(
        Func<BackupSlices, CancellationToken, Task<T?>> read, bool isBulk, CancellationToken cancellation)
        where T : class
    {
        using var patience = new CancellationTokenSource(isBulk ? Timeout.InfiniteTimeSpan : ClientWaitMax, site.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellation);
        try
        {
            var content = await OpenAsync().WaitAsync(either.Token) is { } slices ? await read(slices, either.Token) : null;
            Problem = null;
            return (content is null ? StoreOutcome.Damaged : StoreOutcome.Ok, content);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            cancellation.ThrowIfCancellationRequested();
        }
        catch (Exception error) when (error is BackupException or ControlPlaneException or StartException or OperationException
            or FormatException or IOException or UnauthorizedAccessException or DiskException or LmdbException)
        {
            if (Problem != error.Message) Log.RestoreWaits(site.Logger, _location, error.Message);
            Problem = error.Message;
        }

        return (StoreOutcome.Unavailable, null);
    }

    private Task<BackupSlices?> OpenAsync()
    {
        lock (_gate)
        {
            if (_opening is { IsFaulted: false } && !_isOutdated) return _opening;
            var earlier = _opening;
            _isOutdated = false;
            return _opening = Task.Run(() => OpenAsync(earlier, _closing.Token));
        }
    }

    private async Task<BackupSlices?> OpenAsync(Task<BackupSlices?>? earlier, CancellationToken closing)
    {
        await CloseAsync(earlier);
        if (earlier is { IsFaulted: true }) await Task.Delay(RetryAfter, site.Time, closing);
        if (await RestoredRecord.In(site.Control).FindAsync(closing) is not { } record || !record.Volumes.ContainsKey(volume)
            || await RestoredPointRecord.FindAsync(site.Control, volume, closing) is not { } origin)
        {
            return null;
        }

        _location = record.Place.Location;
        var (target, files) = (record.Place.Unseal(site.Seal).Open(null, site.Time), new CatalogFiles(DirectoryOf(site.Data, volume)));
        _owned.AddRange([files, .. new object[] { target }.OfType<IDisposable>()]);
        var backup = await Backup.OpenAsync(target, RecoveryKey.Parse(site.Seal.OpenSetting(record.RecoveryKey)), closing);
        var point = await origin.OpenAsync(backup, volume, closing);
        return await point.OpenSlicesAsync(files.Open("catalog"), () => files.Open("newest"), closing);
    }

    // Reads that are still under way end as unavailable, and are repeated.
    private async Task CloseAsync(Task<BackupSlices?>? opening)
    {
        if (opening is not null) await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening is { IsCompletedSuccessfully: true } && await opening is { } slices) await slices.DisposeAsync();
        _owned.ForEach(owned => owned.Dispose());
        _owned.Clear();
    }
}
