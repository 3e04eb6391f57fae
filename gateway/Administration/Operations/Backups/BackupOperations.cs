using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.Hosting;
using Gateway.Hosting.Monitoring;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;

namespace Gateway.Administration.Operations.Backups;

/// <summary>Adds, changes and removes backups, and has the owner of a volume send or check one now.</summary>
internal sealed partial class BackupOperations(GatewayParts gateway)
{
    private const int DamagedShown = 20;
    private const int AttemptsMax = 3;

    private readonly StoredRecord<BackupsRecord> _record = BackupsRecord.In(gateway.Control);

    private BackupKeeper Keeper => gateway.Backups;

    private BackupSite Site => Keeper.Site;

    private BackupDirectories Directories => new(Site.Data, gateway.Disks?.Nodes ?? []);

    /// <summary>With the volumes that are served here.</summary>
    public List<BackupReport> List() => [.. Keeper.Backups.Select(Describe)];

    public async Task<BackupEntry> FindAsync(string name, CancellationToken cancellation)
    {
        await Keeper.ReadAsync(cancellation);
        return Keeper.Backups.Find(backup => backup.Name == name) ?? throw OperationException.NotFound("backup", name);
    }

    /// <summary>Tests the place, and begins a backup there or takes over the one that it has.</summary>
    public async Task<AddedBackup> AddAsync(NewBackup asked, CancellationToken cancellation)
    {
        if (await RestoredRecord.In(gateway.Control).FindAsync(cancellation) is { Withheld: not null })
            throw OperationException.Conflict("this site is a rehearsal of a restore", "run nasgate backup resume first");
        var entry = asked.ApplyTo(new BackupEntry(NameOf(asked), Guid.Empty, new BackupPlace(asked.Location), gateway.Time.GetUtcNow()));
        RequireRoom(await _record.FindAsync(cancellation) ?? new(), entry);
        await gateway.Formats.RequireAsync(BackupsRecord.Need, cancellation);
        var target = entry.Place.Open(entry.LockFor(), gateway.Time);
        using var owned = target as IDisposable;
        await InspectAsync(target, entry, cancellation);
        await TargetProbe.RunAsync(target, entry.LockSeconds > 0, cancellation);

        // The key is durable before anything is written with it.
        await gateway.Formats.RaiseAsync(gateway.Control, BackupsRecord.Need, cancellation);
        var sealedKey = Site.Seal.SealSetting(RecoveryKey.Create().Reveal());
        var key = KeyOf(await _record.ChangeAsync(
            known => known?.RecoveryKey is null ? new BackupsRecord { RecoveryKey = sealedKey } : known, cancellation));
        var continued = await TryOpenOwnAsync(target, key, cancellation);
        var backup = continued ?? await Backup.CreateAsync(target, key, new Guid(RandomNumberGenerator.GetBytes(16)), cancellation);
        entry = entry with { Id = backup.Id, Place = entry.Place.Seal(Site.Seal), Turn = await backup.FindNextTurnAsync(cancellation) };

        // Nobody was asked whether older points may go, so a value below the default is no cut.
        entry = entry.With(new RetentionPolicy(entry.KeepSeconds, entry.Months).Continue(await backup.FindRetentionAsync(cancellation)));
        await ChangeAsync(known => RequireRoom(asked.TakeOver ? known : RequireOwn(known, entry), entry).Add(entry), cancellation);
        var ofPlace = entry.Place.IsBucket()
            ? WarnOfLocks(asked, entry, continued is not null)
            : Directories.WarnOfSameDisk(target.Location);
        var warning = string.Join(' ', new[] { WarnOfRetention(asked, entry), ofPlace, WarnOfVersions(target) }.OfType<string>());
        return new AddedBackup(Describe(entry), key.Reveal(), warning is "" ? null : warning);
    }

    public async Task ChangeAsync(string name, BackupSettings settings, CancellationToken cancellation)
    {
        var before = await FindAsync(name, cancellation);
        var open = before with { Place = before.Place.Unseal(Site.Seal) };
        var after = settings.ApplyTo(open);
        if (after.Place != open.Place || after.LockSeconds > before.LockSeconds) await TestAsync(after, cancellation);
        var place = after.Place == open.Place ? before.Place : after.Place.Seal(Site.Seal);
        await ChangeAsync(known => known.Change(before.Id, now => settings.ApplyTo(now) with { Place = place }), cancellation);
        if (place != before.Place) await new RestoreSource(Site).FollowAsync(before.Place, place, cancellation);
    }

    /// <summary>Deletes no object.</summary>
    public async Task RemoveAsync(string name, CancellationToken cancellation)
    {
        var id = (await FindAsync(name, cancellation)).Id;
        await ChangeAsync(known => known.Remove(id), cancellation);
        foreach (var key in (await gateway.Control.ListAsync(BackedUpRecord.PrefixOf(id), cancellation)).Values.Keys)
            await gateway.Control.DeleteAsync(key, cancellation);
    }

    public async Task<RecoveryKeyReport> GetKeyAsync(CancellationToken cancellation) =>
        new(KeyOf(await _record.FindAsync(cancellation)).Reveal());

    /// <summary>Flushes buffered writes and the cluster's records, and waits for a whole point with them.</summary>
    public async Task<BackupProgress> SyncAsync(string name, string volume, CancellationToken cancellation)
    {
        await FindRunAsync(name, volume, cancellation);
        var isFlushed = gateway.Server.Find(volume) is { } tree && await tree.FlushAsync() == FileStatus.Ok;
        if (!isFlushed || !await gateway.Records.FlushAsync(volume))
            throw new OperationException(ErrorCode.Unavailable, $"volume {volume} cannot store its last changes now", "see nasgate status");
        return await AskRunAsync(name, volume, SyncAsync, cancellation);

        static async Task<BackupProgress> SyncAsync(BackupRun run)
        {
            await run.SyncAsync();
            return run.Progress;
        }
    }

    /// <param name="all">Reads every pack of the present chain, and not only the share of a day.</param>
    public async Task<BackupCheckReport> VerifyAsync(string name, string volume, bool all, CancellationToken cancellation)
    {
        var found = await AskRunAsync(name, volume, run => run.CheckAsync(all ? CheckDepth.All : CheckDepth.Rows), cancellation);
        return new BackupCheckReport(
            volume, found.StoredBytes, found.ReadBytes, found.HasRebuilt, found.Damaged.Count,
            [.. found.Damaged.Take(DamagedShown).Select(id => $"{id}")])
        {
            EarlierObjects = found.Earlier.Count,
        };
    }

    public async Task ResumeAsync(CancellationToken cancellation)
    {
        if (!await Rehearsals.ResumeAsync(gateway.Control, cancellation))
            throw OperationException.Conflict("this site was not restored from a backup, or is resumed already");
        new RestoreMarks(Site.Data).Resume();
        await Keeper.ReadAsync(cancellation);
    }

    public Task SetSourceAsync(BackupSource asked, CancellationToken cancellation) =>
        new RestoreSource(Site).SetAsync(new BackupPlace(asked.Location, asked.Endpoint, asked.Region, asked.Credentials), cancellation);

    private static string NameOf(NewBackup asked)
    {
        var name = asked.Name ?? asked.Location.TrimEnd('/').Split('/')[^1].ToLowerInvariant();
        return NameForm().IsMatch(name) ? name
            : asked.Name is null ? "backup"
            : throw OperationException.Invalid("the name of a backup has 1 to 32 small letters, digits, hyphens and underscores");
    }

    private static string? WarnOfRetention(NewBackup asked, BackupEntry added) =>
        asked.KeepSeconds < added.KeepSeconds || asked.Monthly < added.Months
            ? $"The backup still keeps as much as before. To delete older states, run nasgate backup set {added.Name}."
            : null;

    // The backup does not store how long its locks were, and a guess could not be undone.
    private static string? WarnOfLocks(NewBackup asked, BackupEntry added, bool isContinued) => isContinued && asked.LockSeconds is null
        ? $"The backup continues without locks. If it had any, run nasgate backup set {added.Name} --lock DURATION."
        : null;

    private static string? WarnOfVersions(IBackupTarget target) => target.VersionAccess == VersionAccess.Lacking
        ? "The bucket keeps versions that this key cannot see. So the key cannot restore, and frees no space. To change that, "
            + $"{Backup.VersionsAdvice}, and also s3:DeleteObjectVersion."
        : null;

    private static BackupsRecord RequireRoom(BackupsRecord record, BackupEntry added)
    {
        if (record.Backups.Find(backup => backup.Id == added.Id) is { } same)
        {
            throw OperationException.Conflict(
                $"{added.Place} has the backup {same.Name}, or a copy of it", "name a new place, or remove that one first");
        }

        if (record.Backups.Exists(backup => backup.Name == added.Name))
        {
            throw OperationException.AlreadyExists(
                "backup", added.Name, $"change it with nasgate backup set {added.Name}, or give the new one another name");
        }

        return record.Backups.Count < BackupsRecord.BackupsMax
            ? record
            : throw OperationException.LimitExceeded(BackupsRecord.BackupsMax, "backups");
    }

    // An old site that returns after a disaster would lock the real one out, and the next restore would give its stale files.
    private static BackupsRecord RequireOwn(BackupsRecord record, BackupEntry added) =>
        record.Removed.Exists(removed => removed.Id == added.Id && removed.Turn + 1 < added.Turn)
            ? throw OperationException.Conflict(
                $"another site has taken over the backup in {added.Place}",
                "name a new place, or add --take-over if the files here are to replace that site's as the latest state")
            : record;

    private static async Task<Backup?> TryOpenOwnAsync(IBackupTarget target, RecoveryKey key, CancellationToken cancellation)
    {
        try
        {
            return await Backup.TryOpenAsync(target, key, cancellation);
        }
        catch (BackupException error) when (error.Fault == BackupFault.WrongKey)
        {
            throw OperationException.Conflict(error.Message, "name a new place, or bring that backup back with nasgate backup restore");
        }
    }

    // The cleaning deletes only names of its own, but a mistyped location should not get a marker among other files.
    private static async Task RequireEmptyAsync(IBackupTarget target, CancellationToken cancellation)
    {
        var names = target.ListAsync("", "", cancellation).Select(stored => stored.Name);
        if (await names.AllAsync(name => name.StartsWith("probe/", StringComparison.Ordinal), cancellation)) return;
        throw OperationException.Conflict(
            $"{target.Location} has other files", $"name a new place, such as {target.Location.TrimEnd('/')}/nasgate");
    }

    [GeneratedRegex(@"\A[a-z0-9][a-z0-9_-]{0,31}\z")]
    private static partial Regex NameForm();

    // It writes nothing, so a place that is refused stays as it was.
    private async Task InspectAsync(IBackupTarget target, BackupEntry entry, CancellationToken cancellation)
    {
        if (!entry.Place.IsBucket()) Directories.Require(target.Location);
        var known = await _record.FindAsync(cancellation) ?? new();
        var found = await TryOpenOwnAsync(target, known.RecoveryKey is null ? RecoveryKey.Create() : KeyOf(known), cancellation);
        RequireRoom(known, entry with { Id = found?.Id ?? Guid.Empty });
        if (found is not null) return;
        await RequireEmptyAsync(target, cancellation);
        await BackupDirectories.RequireRoomAsync(target, cancellation);
    }

    private async Task TestAsync(BackupEntry entry, CancellationToken cancellation)
    {
        var target = entry.Place.Open(entry.LockFor(), gateway.Time);
        using var owned = target as IDisposable;
        if ((await Backup.OpenWithAnyAccessAsync(target, KeyOf(await _record.FindAsync(cancellation)), cancellation)).Id != entry.Id)
            throw OperationException.Conflict($"{target.Location} has another backup there");
        await TargetProbe.RunAsync(target, entry.LockSeconds > 0, cancellation);
    }

    private RecoveryKey KeyOf(BackupsRecord? record) => record?.RecoveryKey is { } key
        ? RecoveryKey.Parse(Site.Seal.OpenSetting(key))
        : throw new OperationException(ErrorCode.NotFound, "there is no backup, and so no recovery key", "run nasgate backup add");

    private BackupReport Describe(BackupEntry backup) => BackupReports.Describe(gateway, backup);

    private async Task ChangeAsync(Func<BackupsRecord, BackupsRecord> change, CancellationToken cancellation)
    {
        await _record.ChangeAsync(known => change(known ?? new()), cancellation);
        await Keeper.ReadAsync(cancellation);
    }

    // A run ends when its volume moves, or a setting changes. The first one after a restore may change a setting itself.
    private async Task<T> AskRunAsync<T>(string name, string volume, Func<BackupRun, Task<T>> ask, CancellationToken cancellation)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            try
            {
                return await ask(await FindRunAsync(name, volume, cancellation)).WaitAsync(cancellation);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // The next run is asked.
            }
        }

        throw new OperationException(ErrorCode.Unavailable, $"volume {volume} has moved, or its backup was changed", "try again");
    }

    private async Task<BackupRun> FindRunAsync(string name, string volume, CancellationToken cancellation) =>
        Keeper.Find(await FindAsync(name, cancellation), volume)
        ?? throw OtherOwner.Of(volume, (await gateway.Volumes.RequireAsync(volume, cancellation)).Status);
}
