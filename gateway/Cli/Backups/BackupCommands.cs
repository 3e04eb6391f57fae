using System.CommandLine;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations.Backups;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.Settings;

namespace Gateway.Cli.Backups;

/// <summary>The commands under <c>backup</c> that call a gateway.</summary>
internal sealed class BackupCommands(Verbs verbs)
{
    private readonly PlaceOptions _place = new();
    private readonly Argument<string?> _name =
        new("NAME") { Description = "the backup, if there are several", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<string?> _newName = Verbs.Option<string?>("--name", "by default the last part of the location", "NAME");
    private readonly Option<TimeSpan?> _keep = ValueOptions.Duration("--keep", "how long earlier states can be restored; 30 days at first");
    private readonly Option<int?> _monthly = ValueOptions.Count("--monthly", "also keep the first state of so many months");
    private readonly Option<TimeSpan?> _lock =
        ValueOptions.DurationOrZero("--lock", "let nobody delete what is kept for so long; needs object lock; 0 for no lock");
    private readonly Option<double?> _rate =
        Verbs.Option<double?>("--rate", "the most that a gateway sends in a second; 0 for no limit", "MIB");
    private readonly Option<TimeSpan?> _warn =
        ValueOptions.Duration("--warn-after", "alert at this age; an hour, or 8 days for a directory");
    private readonly Option<bool> _all = Verbs.Option<bool>("--all", "read all of the present state, and not only a sample");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    private Option[] Settings => [_keep, _monthly, _lock, _rate, _warn, .. _place.Options];

    /// <param name="readers">The commands that need no gateway.</param>
    public Command Backup(IEnumerable<Command> readers)
    {
        var command = new Command("backup", "Back up all volumes continuously, and restore them")
        {
            verbs.Make(
                "add", "Back up all volumes to a directory or bucket", [_place.Location, _newName, .. Settings, verbs.Json], AddAsync),
            verbs.Make("list", "List the backups, and how far they are", [verbs.Json], run => run.GatherAsync<BackupReport>(
                $"GET backups", "name,location,state", backup => [backup.Name, backup.Location, BackupText.StateOf(backup)])),
            verbs.Make("show", "Show a backup and its settings", [_name, verbs.Json], ShowAsync),
            verbs.Change("set", "Change the settings of a backup", [_name, .. Settings, _yes], SetAsync, _ => "Changed."),
            verbs.Change("remove", "Stop writing to a backup", [_name], RemoveAsync, _ => "Removed. Nothing at its location was deleted."),
            verbs.Make("key", "Print the recovery key", [verbs.Json], KeyAsync),
            verbs.Make("sync", "Wait until the backup has all changes", [_name, verbs.Json], SyncAsync),
            verbs.Make("verify", "Check the backup now", [_name, _all, verbs.Json], VerifyAsync),
            verbs.Change("resume", "Make a restored site the real one", [_yes], ResumeAsync, _ => "This is the real site now."),
        };
        foreach (var reader in readers) command.Add(reader);
        return command;
    }

    private static long? SecondsOf(TimeSpan? duration) => (long?)duration?.TotalSeconds;

    private static IEnumerable<string> VolumesOf(BackupReport backup) =>
        backup.Volumes.Select(one => one.Volume).Concat(backup.UnknownVolumes);

    private static async Task KeyAsync(Invocation run)
    {
        var key = await run.AskAsync<RecoveryKeyReport>($"GET backup-key");
        run.Report(key, key.RecoveryKey);
    }

    private T ReadSettings<T>(Invocation run, T settings)
        where T : BackupSettings
    {
        var (place, rate) = (_place.ReadAccess(run.Parse), run.Get(_rate));
        if (rate is not (null or >= 0 and <= 1 << 20)) throw new SettingException("--rate must be a number of MiB, or 0 for no limit");
        return (T)((BackupSettings)settings with
        {
            KeepSeconds = SecondsOf(run.Get(_keep)),
            Monthly = run.Get(_monthly),
            LockSeconds = SecondsOf(run.Get(_lock)),
            BytesPerSecond = (long?)(rate * (1 << 20)),
            WarnAfterSeconds = SecondsOf(run.Get(_warn)),
            Endpoint = place.Endpoint,
            Region = place.Region,
            Credentials = place.Credentials,
        });
    }

    private async Task<BackupReport> FindAsync(Invocation run)
    {
        var (name, all) = (run.Parse.GetValue(_name), (await run.AskAsync<Gathered<BackupReport>>($"GET backups")).Items);
        if (name is not null) return all.FirstOrDefault(backup => backup.Name == name) ?? throw OperationException.NotFound("backup", name);
        return all switch
        {
            [var only] => only,
            [] => throw new OperationException(ErrorCode.NotFound, $"there is no backup: run {run.FormatCommand("backup add LOCATION")}"),
            _ => throw new SettingException($"name one of the backups: {string.Join(", ", all.Select(backup => backup.Name))}"),
        };
    }

    private void Confirm(Invocation run, string question)
    {
        if (!run.Get(_yes) && !Consent.Ask(question, Console.In, Console.Error))
            throw new SettingException("nothing was changed; --yes does it without asking", ErrorCode.Conflict);
    }

    private async Task AddAsync(Invocation run)
    {
        var asked = ReadSettings(run, new NewBackup(_place.Read(run.Parse).Location, run.Get(_newName)));
        var added = await run.AskAsync<AddedBackup>($"POST backups", asked);
        if (added.Warning is { } warning) await Console.Error.WriteLineAsync(PlainText.Of($"Warning: {warning}"));
        run.Report(
            added, $"Added the backup {added.Backup.Name} in {added.Backup.Location}. Its recovery key is:",
            "", $"  {added.RecoveryKey}", "",
            "Print the key, and keep it in another building. Without it, nobody can read the backup.",
            $"To wait until all is sent: {run.FormatCommand($"backup sync {added.Backup.Name}")}");
    }

    private async Task ShowAsync(Invocation run)
    {
        var backup = await FindAsync(run);
        run.PrintFields(backup, BackupText.FieldsOf(backup));
    }

    private async Task SetAsync(Invocation run)
    {
        var settings = ReadSettings(run, new BackupSettings());
        if (settings == new BackupSettings()) throw new SettingException("name a setting to change, such as --keep");
        var backup = await FindAsync(run);
        if (settings.KeepSeconds < backup.KeepSeconds || settings.Monthly < backup.Monthly)
            Confirm(run, "Older states will be deleted from the backup within a day. Go on?");
        await run.SendAsync($"PATCH backups/{backup.Name}", settings);
    }

    private async Task RemoveAsync(Invocation run) => await run.SendAsync($"DELETE backups/{(await FindAsync(run)).Name}");

    private async Task SyncAsync(Invocation run)
    {
        var (backup, volumes) = (await FindAsync(run), new List<BackupProgress>());
        foreach (var volume in VolumesOf(backup))
            volumes.Add(await run.AskAsync<BackupProgress>($"POST volumes/{volume}/backups/{backup.Name}/sync"));
        backup = backup with { Volumes = volumes, UnknownVolumes = [] };
        run.HasFailed = volumes.Exists(volume => volume.LostBytes > 0);
        run.Report(backup, $"{backup.Name}: {BackupText.StateOf(backup)}");
    }

    private async Task VerifyAsync(Invocation run)
    {
        var (backup, checks) = (await FindAsync(run), new List<BackupCheckReport>());
        foreach (var volume in VolumesOf(backup))
            checks.Add(await run.AskAsync<BackupCheckReport>($"POST volumes/{volume}/backups/{backup.Name}/verify?all={run.Get(_all)}"));
        run.HasFailed = checks.Exists(check => check.DamagedObjects > 0);
        run.Report(checks, checks.SelectMany(BackupText.Describe));
    }

    private Task ResumeAsync(Invocation run)
    {
        Confirm(run, "This site will take over the backups, the service addresses and the domain account. Is the old site gone for good?");
        return run.SendAsync($"POST restored-site/resume");
    }
}
