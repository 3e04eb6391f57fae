using Gateway.FileSystem.Restores;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Cluster.Backups;

/// <summary>A point whose rows were rebuilt in a scratch directory, for a restore into the running cluster.</summary>
internal sealed class OpenedPoint(string scratch, TimeProvider time, Action<OpenedPoint> closed) : IBackedUpFiles
{
    /// <summary>A restore may take days, and should outlast the restart of a router.</summary>
    private static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly CatalogFiles _files = new(scratch);
    private IBackupTarget? _target;
    private BackupSlices? _slices;
    private Func<IRowView>? _openRows;

    public BackupOrigin Origin { get; private set; } = null!;

    public BackupPoint Point { get; private set; } = null!;

    public long Second => Point.Time.ToUnixTimeSeconds();

    /// <summary>Repeats a request while the backup does not answer. Every failure becomes a <see cref="BackupException"/>.</summary>
    public static async Task<T> AskAsync<T>(Func<Task<T>> request, bool isPatient, TimeProvider time, CancellationToken cancellation)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(RetryAfter, time, cancellation))
        {
            try
            {
                return await request();
            }
            catch (Exception error) when (error is BackupException { Fault: BackupFault.Unreachable } or ControlPlaneException)
            {
                if (!isPatient || time.GetElapsedTime(began) >= OutageMax)
                    throw new BackupException(BackupFault.Unreachable, error.Message, error);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or DiskException or LmdbException)
            {
                throw new BackupException(BackupFault.Refused, $"the data directory cannot hold the metadata: {error.Message}", error);
            }
        }
    }

    /// <summary>The target is closed with this.</summary>
    public Task<Backup> ConnectAsync(IBackupTarget target, RecoveryKey key, CancellationToken cancellation) =>
        Backup.OpenAsync(_target = target, key, cancellation);

    public async Task LoadAsync(Guid backup, FoundPoint point, CancellationToken cancellation)
    {
        (Origin, Point) = (new BackupOrigin(backup, point.Backup.Volume, point.Id), point.Point);
        LinuxDisk.MakeDirectory(scratch);
        if (!CatalogFiles.HasRoomFor(Point, scratch))
            throw new BackupException(BackupFault.Full, "the data directory has no space for the names and attributes of the backup");
        _slices = await point.OpenSlicesAsync(_files.Open("catalog"), () => _files.Open("newest"), cancellation);
        var rows = _files.Open("rows");
        await point.RebuildAsync(_slices, rows, cancellation);
        _openRows = rows.OpenSnapshot;
    }

    public IRowView OpenRows() => _openRows!();

    public bool Has(SliceRef slice) => _slices!.Has(slice);

    public Task<byte[]?> ReadAsync(SliceRef slice, CancellationToken cancellation) =>
        AskAsync(() => _slices!.ReadAsync(slice, isBulk: false, cancellation), isPatient: true, time, cancellation);

    public async ValueTask DisposeAsync()
    {
        closed(this);
        if (_slices is not null) await _slices.DisposeAsync();
        _files.Dispose();
        (_target as IDisposable)?.Dispose();
        CatalogFiles.Delete(scratch);
    }
}
