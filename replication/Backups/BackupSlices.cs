using Gateway.Replication.Checksums;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>The content of a point. It never returns other bytes than the slice had.</summary>
/// <remarks>Any thread. A target that does not answer throws <see cref="BackupException"/>, and never counts as damage.</remarks>
public sealed class BackupSlices : IAsyncDisposable
{
    private readonly VolumeBackup _backup;
    private readonly Catalog _catalog;
    private readonly Func<IRowStore> _openSpare;
    private readonly PackCache _cache;
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();
    private Catalog? _spare;
    private Lazy<Task<Catalog>>? _newest;

    internal BackupSlices(VolumeBackup backup, Catalog catalog, Func<IRowStore> openSpare) =>
        (_backup, _catalog, _openSpare, _cache) = (backup, catalog, openSpare, new PackCache(backup));

    /// <summary>The object that was last found missing or damaged; null if none was.</summary>
    public string? Problem { get; internal set; }

    /// <summary>For a reader that needs every slice, in the order in which they were written. Damage throws, too.</summary>
    internal ISliceSource Strict => new StrictReader(this);

    internal Catalog Catalog => _catalog;

    /// <summary>Whether the catalog has a place for the slice.</summary>
    public bool Has(SliceRef slice) => _catalog.Find(slice) is { IsNowhere: false };

    /// <summary>Whether the slice was not sent on purpose.</summary>
    public bool IsLeftOut(SliceRef slice) => _catalog.Find(slice) is { IsNowhere: true };

    /// <summary>Null if the backup has no intact copy.</summary>
    /// <param name="isBulk">The following slices will be read too, so whole packs are fetched.</param>
    public async Task<byte[]?> ReadAsync(SliceRef slice, bool isBulk, CancellationToken cancellation)
    {
        if (await ReadAsync(_catalog, slice, isBulk, cancellation) is { } content) return content;
        if (IsLeftOut(slice)) return null;
        var newest = await LoadNewestAsync().WaitAsync(cancellation);
        return newest.Find(slice) == _catalog.Find(slice) ? null : await ReadAsync(newest, slice, isBulk, cancellation);
    }

    /// <summary>To be called when no read is under way, and before the rows of the catalogs are closed.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested) return;
        await _closing.CancelAsync();
        if (_newest is { } loading) await ((Task)loading.Value).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closing.Dispose();
    }

    private async Task<byte[]?> ReadAsync(Catalog catalog, SliceRef slice, bool isBulk, CancellationToken cancellation)
    {
        if (catalog.Find(slice) is not { IsNowhere: false } place) return null;
        var reading = _cache.ReadAsync(place, catalog.SizeOf(place.Pack), isBulk, _closing.Token);
        if (isBulk && place.Pack.Number < uint.MaxValue && place.Pack with { Number = place.Pack.Number + 1 } is var next
            && catalog.SizeOf(next) is > 1 << 20 and <= Pack.BytesMax and var bytes)
        {
            _cache.ReadAhead(new ObjectSize(next, bytes), _closing.Token);
        }

        var content = await reading.WaitAsync(cancellation);
        if (content?.Length == slice.Length && Crc32C.Compute(content) == slice.Crc32C) return content;
        Problem = _backup.NameOfPack(place.Pack);
        return null;
    }

    // A later point may have the slice in another pack, after a repair or a compaction.
    private Task<Catalog> LoadNewestAsync()
    {
        Lazy<Task<Catalog>> newest;
        lock (_gate)
        {
            if (_newest is null or { IsValueCreated: true, Value.IsFaulted: true }) _newest = new Lazy<Task<Catalog>>(LoadAsync);
            newest = _newest;
        }

        return newest.Value;

        async Task<Catalog> LoadAsync()
        {
            try
            {
                var search = await PointSearch.OpenAsync(_backup, null, _closing.Token);
                if (search is null || search.Head.Id == _catalog.Point) return _catalog;
                var chain = await search.ReadHeadAsync(_closing.Token);
                await chain.LoadCatalogAsync(_spare ??= new Catalog(_openSpare()), _closing.Token);
                return _spare;
            }
            catch (BackupException error) when (error.Fault is BackupFault.Damaged or BackupFault.TooNew)
            {
                // Later points may be forged, and must not stop the reader of an earlier one.
                return _catalog;
            }
        }
    }

    private sealed class StrictReader(BackupSlices slices) : ISliceSource
    {
        public async ValueTask<StoreOutcome> ReadSliceAsync(
            SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation)
        {
            var content = await slices.ReadAsync(slice, isBulk: true, cancellation)
                ?? throw BackupException.Damaged(slices.Problem ?? $"slice {slice.Id}", "is missing or damaged");
            content.AsMemory(offset, destination.Length).CopyTo(destination);
            return StoreOutcome.Ok;
        }
    }
}
