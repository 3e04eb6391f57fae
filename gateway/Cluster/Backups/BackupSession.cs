using System.Security.Cryptography;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.Replication;
using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>One <see cref="BackupWriter"/> with the files of its catalog, from its start to its first failure.</summary>
internal sealed class BackupSession(VolumeBackup backup, BackupWriter writer, CatalogFiles files) : IDisposable
{
    public VolumeBackup Backup => backup;

    public BackupWriter Writer => writer;

    /// <param name="pinned">See <see cref="BackupWriter.Pinned"/>.</param>
    /// <exception cref="BackupException">The place cannot be used.</exception>
    public static async Task<BackupSession> StartAsync(
        BackupTask task, IBackupTarget target, ObjectId? pinned, CancellationToken cancellation)
    {
        var (site, entry) = (task.Site, task.Entry);
        var opened = await Replication.Backups.Backup.TryOpenAsync(target, task.Key.Value, cancellation);
        if (opened?.Id != entry.Id)
        {
            var question = entry.Place.IsBucket() ? "." : ": is its disk plugged in and mounted on this machine?";
            var advice = $"{question} If the backup is lost, run nasgate backup remove {entry.Name}, and add it again";
            throw new BackupException(BackupFault.NotFound, $"{target.Location} has {(opened is null ? "no" : "another")} backup{advice}");
        }

        var turn = entry.Turn ?? await TakeTurnAsync(task, opened, cancellation);
        var id = new WriterId(turn, task.Source.Epoch, site.NextStart(), BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)));
        var (backup, files) = (opened.Of(task.VolumeId), new CatalogFiles(task.Directory));
        BackupWriter? writer = null;
        try
        {
            var label = new BackupLabel(task.Volume, site.Secret.Export());
            writer = new BackupWriter(backup, id, task.Source, label, files.Open("catalog"), task.Options, site.Time) { Pinned = pinned };
            var began = site.Time.GetUtcNow();
            await writer.StartAsync(cancellation);
            writer.Upkeep = writer.Upkeep with { LockedUntil = BackupLocks.Continue(writer.Tip, turn, entry, began) };
            if (writer.Retention != entry.Retention()) await AdoptAsync(task, writer.Retention, cancellation);
            return new BackupSession(backup, writer, files);
        }
        catch
        {
            writer?.Dispose();
            files.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        writer.Dispose();
        files.Dispose();
    }

    // So that the settings show what is kept, and the next cut counts. All runs of the backup then begin again.
    private static async Task AdoptAsync(BackupTask task, RetentionPolicy kept, CancellationToken cancellation)
    {
        var (entry, site) = (task.Entry, task.Site);
        if (kept.KeepSeconds != entry.KeepSeconds || kept.Months != entry.Months)
            Log.RetentionAdopted(site.Logger, entry.Name, kept.KeepSeconds / (double)TimeSpan.SecondsPerDay, kept.Months);
        await BackupsRecord.In(site.Control).ChangeAsync(
            known => known?.Change(entry.Id, now => now.With(now.Retention().Continue(kept))), cancellation);
    }

    // The owners of several volumes may try at once. All use the turn that was recorded first.
    private static async Task<uint> TakeTurnAsync(BackupTask task, Backup backup, CancellationToken cancellation)
    {
        var next = await backup.FindNextTurnAsync(cancellation);
        var record = await BackupsRecord.In(task.Site.Control).ChangeAsync(
            known => known?.Backups.Exists(one => one.Id == backup.Id && one.Turn is null) == true
                ? known.Change(backup.Id, one => one with { Turn = next })
                : known,
            cancellation);
        return record?.Backups.Find(one => one.Id == backup.Id)?.Turn
            ?? throw new BackupException(BackupFault.NotFound, $"backup {task.Entry.Name} was removed");
    }
}

/// <summary>One volume that is to be sent to one backup.</summary>
/// <param name="Key">Unsealed by the run, which reports it if that fails.</param>
/// <param name="Rate">Shared by the volumes of this gateway; null for no limit.</param>
internal sealed record BackupTask(
    BackupSite Site, BackupEntry Entry, Lazy<RecoveryKey> Key, RateLimit? Rate, string Volume, Guid VolumeId, IBackupSource Source)
{
    public BackupOptions Options { get; } = new() { Retention = Entry.Retention(), Rate = Rate, Filter = ExcludedContent.Open };

    public string Directory => Path.Join(CatalogFiles.RootIn(Site.Data), $"{Entry.Id:D}", $"{VolumeId:D}");

    public required OpenedPoints Points { private get; init; }

    public int CountLeftOut()
    {
        using var rows = Source.OpenSnapshot();
        return BackupExclusionRows.List(rows).Count;
    }

    /// <summary>True while a restore into the volume may need this backup. After a failover, only the rows know that at first.</summary>
    public bool IsRestoredFrom()
    {
        using var rows = Source.OpenSnapshot();
        return Points.IsReadFor(Volume) || BackupOrigin.Find(rows)?.Backup == Entry.Id;
    }
}
