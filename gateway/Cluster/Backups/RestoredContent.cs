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
    private string _location = "the backup";

    /// <summary>Why the last read has failed; null if it has not.</summary>
    public string? Problem { get; private set; }

    public static string DirectoryOf(string data, Guid volume) => Path.Join(CatalogFiles.RootIn(data), "restored", $"{volume:D}");

    public async Task<(StoreOutcome Outcome, byte[]? Content)> ReadAsync(SliceRef slice, bool isBulk, CancellationToken cancellation)
    {
        using var patience = new CancellationTokenSource(isBulk ? Timeout.InfiniteTimeSpan : ClientWaitMax, site.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellation);
        try
        {
            var content = await OpenAsync().WaitAsync(either.Token) is { } slices
                ? await slices.ReadAsync(slice, isBulk, either.Token)
                : null;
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

    /// <summary>Later reads find nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        Task<BackupSlices?>? opening;
        lock (_gate) (opening, _opening) = (_opening, Task.FromResult<BackupSlices?>(null));
        await _closing.CancelAsync();
        if (opening is not null) await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening is { IsCompletedSuccessfully: true } && await opening is { } slices) await slices.DisposeAsync();
        Close();
        _closing.Dispose();
    }

    private Task<BackupSlices?> OpenAsync()
    {
        lock (_gate)
        {
            if (_opening is { IsFaulted: true }) _opening = Task.Run(() => OpenAsync(RetryAfter, _closing.Token));
            return _opening ??= Task.Run(() => OpenAsync(TimeSpan.Zero, _closing.Token));
        }
    }

    private async Task<BackupSlices?> OpenAsync(TimeSpan delay, CancellationToken closing)
    {
        Close();
        await Task.Delay(delay, site.Time, closing);
        if (await RestoredRecord.In(site.Control).FindAsync(closing) is not { } record || !record.Volumes.TryGetValue(volume, out var id))
            return null;
        _location = record.Place.Location;
        var (target, files) = (record.Place.Unseal(site.Seal).Open(null, site.Time), new CatalogFiles(DirectoryOf(site.Data, volume)));
        _owned.AddRange([files, .. new object[] { target }.OfType<IDisposable>()]);
        var backup = await Backup.OpenAsync(target, RecoveryKey.Parse(site.Seal.OpenSetting(record.RecoveryKey)), closing);
        var search = await PointSearch.OpenAsync(backup.Of(volume), null, closing)
            ?? throw new BackupException(BackupFault.NotFound, $"{_location} no longer has the volume");
        return await (await FindAsync(search, id, closing)).OpenSlicesAsync(files.Open("catalog"), () => files.Open("newest"), closing);
    }

    // The point may expire before all is copied. Later ones have what the volume still needs.
    private static async Task<FoundPoint> FindAsync(PointSearch search, ObjectId id, CancellationToken closing)
    {
        try
        {
            return await search.ReadAsync(id, closing);
        }
        catch (BackupException error) when (error.Fault == BackupFault.Damaged)
        {
            if (await search.FindAsync(mayBePartial: true, closing) is { } latest) return latest;
            throw;
        }
    }

    private void Close()
    {
        _owned.ForEach(owned => owned.Dispose());
        _owned.Clear();
    }
}
