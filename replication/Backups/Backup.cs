namespace Gateway.Replication.Backups;

/// <summary>A target that has a backup, with the key that opens it. Any thread; failures throw <see cref="BackupException"/>.</summary>
public sealed class Backup
{
    private readonly RecoveryKey _key;

    private Backup(IBackupTarget target, RecoveryKey key, Guid id) => (Target, _key, Id) = (target, key, id);

    public IBackupTarget Target { get; }

    /// <summary>A copy of the objects in another place has the same.</summary>
    public Guid Id { get; }

    public static async Task<Backup> OpenAsync(IBackupTarget target, RecoveryKey key, CancellationToken cancellation) =>
        await TryOpenAsync(target, key, cancellation)
        ?? throw new BackupException(
            BackupFault.NotFound, $"{target.Location} has no backup: check the location, and that its disk is plugged in and mounted");

    /// <summary>Null if the target has no backup.</summary>
    public static async Task<Backup?> TryOpenAsync(IBackupTarget target, RecoveryKey key, CancellationToken cancellation)
    {
        if (await target.GetAsync(BackupMarker.Name, 0, BackupMarker.BytesMax, cancellation) is not { } content) return null;
        var marker = BackupMarker.Read(content) ?? throw BackupException.Damaged(BackupMarker.Name, "is damaged");
        if (marker.Format != BackupMarker.FormatNow)
            throw new BackupException(BackupFault.TooNew, $"the backup in {target.Location} needs a newer version of Nasgate");
        return marker.IsOf(key)
            ? new Backup(target, key, marker.Id)
            : throw new BackupException(BackupFault.WrongKey, $"the backup in {target.Location} has another recovery key");
    }

    /// <summary>Begins a backup at a target that has none.</summary>
    public static async Task<Backup> CreateAsync(IBackupTarget target, RecoveryKey key, Guid id, CancellationToken cancellation)
    {
        await target.PutAsync(BackupMarker.Name, BackupMarker.Of(id, key).ToUtf8(), cancellation);
        return await OpenAsync(target, key, cancellation);
    }

    public VolumeBackup Of(Guid volume) => new(Target, _key, volume);

    /// <summary>The volumes that have a folder. One request for each.</summary>
    public async Task<List<VolumeBackup>> ListVolumesAsync(CancellationToken cancellation)
    {
        var volumes = new List<VolumeBackup>();
        for (var after = ""; await Target.ListAsync("", after, cancellation).FirstOrDefaultAsync(cancellation) is { } next;)
        {
            var folder = next.Name.Split('/')[0];
            var isVolume = Guid.TryParseExact(folder, "D", out var volume);
            if (isVolume) volumes.Add(Of(volume));
            var end = $"{folder}/~";
            after = folder != next.Name && string.CompareOrdinal(end, next.Name) > 0 ? end : next.Name;
        }

        return volumes;
    }

    /// <summary>The turn with which a cluster becomes the highest writer of all volumes.</summary>
    public async Task<uint> FindNextTurnAsync(CancellationToken cancellation)
    {
        var highest = 0u;
        foreach (var volume in await ListVolumesAsync(cancellation))
        {
            await foreach (var (id, _) in volume.ListPointsAsync(null, cancellation)) highest = Math.Max(highest, id.Writer.Turn);
        }

        return highest < uint.MaxValue
            ? highest + 1
            : throw new BackupException(BackupFault.Damaged, $"the backup in {Target.Location} has forged points: use another location");
    }
}
