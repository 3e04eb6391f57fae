using Gateway.Administration.Api.Files;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations.Backups;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Backups. The recovery key opens every file and password, so only administrators choose a place or see the key.</summary>
internal static class BackupRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET backups", Role.Viewer, "backup list", "List the backups, and how far they are").Answers(ListAsync),
        new Route("POST backups", Role.Administrator, "backup add", "Back up all volumes to a directory or bucket")
            .Answers<NewBackup, AddedBackup>(AddAsync),
        new Route("PATCH backups/{name}", Role.Administrator, "backup set", "Change the settings of a backup")
            .Does<BackupSettings>(ChangeAsync),
        new Route("DELETE backups/{name}", Role.Administrator, "backup remove", "Stop writing to a backup. Its objects stay")
            .Does(call => call.Operations.Backups.RemoveAsync(call["name"], call.Aborted)),
        new Route("GET backup-key", Role.Administrator, "backup key", "Get the recovery key of all backups") { IsAudited = true }
            .Answers(call => call.Operations.Backups.GetKeyAsync(call.Aborted)),
        new Route("POST volumes/{volume}/backups/{name}/sync", Role.Operator, "backup sync", "Wait until the backup has all changes")
            .AtOwner().Answers(call => call.Operations.Backups.SyncAsync(call["name"], call["volume"], call.Aborted)),
        new Route("POST volumes/{volume}/backups/{name}/verify?all", Role.Operator, "backup verify", "Check the backup now").AtOwner()
            .Answers(call => call.Operations.Backups.VerifyAsync(call["name"], call["volume"], call.Read("all", false), call.Aborted)),
        .. RetrievalRoutes.All,
        new Route("GET volumes/{volume}/backup-exclusions", Role.Viewer, "backup exclusions", "List the directories that backups leave out")
            .AtOwner().Answers(ListExcludedAsync),
        new Route("PUT volumes/{volume}/backup-exclusions?path", Role.Administrator, "backup exclude", "Leave a directory out of backups")
            .AtOwner().Does(call => call.Operations.BackupExclusions.SetAsync(call["volume"], call["path"], true, call.Aborted)),
        new Route("DELETE volumes/{volume}/backup-exclusions?path", Role.Administrator, "backup include", "Back up a directory again")
            .AtOwner().Does(call => call.Operations.BackupExclusions.SetAsync(call["volume"], call["path"], false, call.Aborted)),
        new Route("POST restored-site/resume", Role.Administrator, "backup resume", "Make a restored site the real one")
            .Does(call => call.Operations.Backups.ResumeAsync(call.Aborted)),
        new Route("PUT restored-site/source", Role.Administrator, "backup source", "Change where a restored site finds its backup")
            .Does<BackupSource>(SetSourceAsync),
    ];

    private static async Task<Gathered<BackupReport>> ListAsync(ApiCall call) =>
        (await call.GatherAsync(call.Operations.Backups.List())).Arrange(BackupReport.Merge);

    private static async Task<BackupExclusionList> ListExcludedAsync(ApiCall call)
    {
        var (volume, mask) = (call.RequireServedVolume(), new PathMask(call));
        var paths = await call.Operations.BackupExclusions.ListAsync(volume, call.Aborted);
        return new([.. paths.Select(path => new BackupExclusion(mask.Apply(volume, path)))]);
    }

    private static async Task<AddedBackup> AddAsync(ApiCall call, NewBackup asked)
    {
        var added = await call.Operations.Backups.AddAsync(asked, call.Aborted);
        call.Subject = $"{added.Backup.Name} at {added.Backup.Location}";
        return added;
    }

    // A location is known to hold no password only after it has been accepted.
    private static async Task SetSourceAsync(ApiCall call, BackupSource source)
    {
        await call.Operations.Backups.SetSourceAsync(source, call.Aborted);
        call.Subject = source.Location;
    }

    private static Task ChangeAsync(ApiCall call, BackupSettings settings)
    {
        call.Subject = settings.Summarize();
        return call.Operations.Backups.ChangeAsync(call["name"], settings, call.Aborted);
    }
}
