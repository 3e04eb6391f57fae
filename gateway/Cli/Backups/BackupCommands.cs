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
    private readonly Option<bool> _takeOver = Verbs.Option<bool>("--take-over", "also if another site writes to it now, which then stops");
    private readonly Option<bool> _all = Verbs.Option<bool>("--all", "read all of the present state, and not only a sample");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    private Option[] Settings => [_keep, _monthly, _lock, _rate, _warn, .. _place.Options];

    /// <param name="readers">The commands that need no gateway.</param>
    public Command Backup(IEnumerable<Command> readers)
    {
        var command = new Command("backup", "Back up all volumes continuously, and restore them")
        {
            verbs.Make(
                "add", "Back up all volumes to a directory or bucket", [_place.Location, _newName, .. Settings, _takeOver, verbs.Json],
                AddAsync),
            verbs.Make("list", "List the backups, and how far they are", [verbs.Json], ListAsync),
            verbs.Make("show", "Show a backup and its settings", [_name, verbs.Json], ShowAsync),
            verbs.Change("set", "Change the settings of a backup", [_name, .. Settings, _yes], SetAsync, _ => "Changed."),
            verbs.Change("remove", "Stop writing to a backup", [_name], RemoveAsync, _ => "Removed. Nothing at its location was deleted."),
            verbs.Make("key", "Print the recovery key", [verbs.Json], KeyAsync),
            verbs.Make("sync", "Wait until the backups have all changes", [_name, verbs.Json], run => ForEachAsync(run, SyncAsync)),
            verbs.Make("verify", "Check the backups now", [_name, _all, verbs.Json], run => ForEachAsync(run, VerifyAsync)),
            new RetrieveCommand(verbs, async (run, name) => (await ChooseAsync(run, name, takesAll: false))[0].Name).Retrieve(),
            verbs.Make("resume", "Make a restored site the real one", [_yes, verbs.Json], ResumeAsync),
            verbs.Change(
                "source", "Change where a restored site finds its backup", [_place.Location, .. _place.Options], SetSourceAsync,
                _ => "Changed. The content is copied back from there."),
        };
        foreach (var more in new ExclusionCommands(verbs).All.Concat(readers)) command.Add(more);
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

    private static async Task<IReadOnlyList<BackupReport>> GatherAsync(Invocation run) =>
        (await run.AskAsync<Gathered<BackupReport>>($"GET backups")).Items;

    private static string ExplainRehearsal(Invocation run) =>
        $"this site is a rehearsal, which gets its backups back with {run.FormatCommand("backup resume")}";

    private static async Task ListAsync(Invocation run)
    {
        await run.GatherAsync<BackupReport>(
            $"GET backups", "name,location,state", backup => [backup.Name, backup.Location, BackupText.StateOf(backup)]);
        if (!run.IsJson && await Reports.IsRehearsalAsync(run)) await Console.Error.WriteLineAsync($"nasgate: {ExplainRehearsal(run)}");
    }

    private static async Task SyncAsync(Invocation run, BackupReport backup)
    {
        var volumes = new List<BackupProgress>();
        foreach (var volume in VolumesOf(backup))
            volumes.Add(await run.AskAsync<BackupProgress>($"POST volumes/{volume}/backups/{backup.Name}/sync"));
        backup = backup with { Volumes = volumes, UnknownVolumes = [] };
        run.HasFailed |= volumes.Exists(volume => volume.LostBytes > 0);
        run.Report(backup, $"{backup.Name}: {BackupText.StateOf(backup)}");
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

    private async Task<BackupReport> FindAsync(Invocation run) => (await ChooseAsync(run, run.Parse.GetValue(_name), takesAll: false))[0];

    private static async Task<IReadOnlyList<BackupReport>> ChooseAsync(Invocation run, string? name, bool takesAll)
    {
        var all = await GatherAsync(run);
        if (all.Count == 0 && await Reports.IsRehearsalAsync(run)) throw OperationException.Conflict(ExplainRehearsal(run));
        if (name is not null) return [all.FirstOrDefault(one => one.Name == name) ?? throw OperationException.NotFound("backup", name)];
        if (all.Count == 0)
            throw new OperationException(ErrorCode.NotFound, $"there is no backup: run {run.FormatCommand("backup add LOCATION")}");
        return all.Count == 1 || takesAll
            ? all
            : throw new SettingException($"name one of the backups: {string.Join(", ", all.Select(backup => backup.Name))}");
    }

    // A disk that is away does not keep the other backups from their turn. JSON has one result, and so needs one backup.
    private async Task ForEachAsync(Invocation run, Func<Invocation, BackupReport, Task> work)
    {
        var chosen = await ChooseAsync(run, run.Parse.GetValue(_name), takesAll: !run.IsJson);
        foreach (var backup in chosen)
        {
            try
            {
                await work(run, backup);
            }
            catch (OperationException error) when (chosen.Count > 1)
            {
                run.HasFailed = true;
                await Console.Error.WriteLineAsync(PlainText.Of($"nasgate: {backup.Name}: {error.Message}"));
            }
        }
    }

    private void Confirm(Invocation run, string question)
    {
        if (!run.Get(_yes) && !Consent.Ask(question, run.Input, Console.Error))
            throw new SettingException("nothing was changed; --yes does it without asking", ErrorCode.Conflict);
    }

    private async Task AddAsync(Invocation run)
    {
        var asked = ReadSettings(run, new NewBackup(_place.Read(run.Parse).Location, run.Get(_newName), run.Get(_takeOver)));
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

    private async Task RemoveAsync(Invocation run)
    {
        await run.SendAsync($"DELETE backups/{(await FindAsync(run)).Name}");
        if (await GatherAsync(run) is []) await Console.Error.WriteLineAsync("Warning: no backup is left.");
    }

    private async Task VerifyAsync(Invocation run, BackupReport backup)
    {
        var checks = new List<BackupCheckReport>();
        foreach (var volume in VolumesOf(backup))
            checks.Add(await run.AskAsync<BackupCheckReport>($"POST volumes/{volume}/backups/{backup.Name}/verify?all={run.Get(_all)}"));
        run.HasFailed |= checks.Exists(check => check.DamagedObjects > 0);
        run.Report(checks, checks.SelectMany(BackupText.Describe).Prepend($"Backup {backup.Name}:"));
    }

    private async Task SetSourceAsync(Invocation run)
    {
        var place = _place.Read(run.Parse);
        await run.SendAsync($"PUT restored-site/source", new BackupSource(place.Location, place.Endpoint, place.Region, place.Credentials));
    }

    private async Task ResumeAsync(Invocation run)
    {
        const string question =
            "This site will take over the backups, service addresses and domain account. Is the old site gone for good?";
        if (await Reports.IsRehearsalAsync(run)) Confirm(run, question);
        else throw OperationException.Conflict("this site was not restored from a backup, or is resumed already");

        await run.SendAsync($"POST restored-site/resume");
        var backups = (await GatherAsync(run)).Select(backup => $"It continues the backup {backup.Name} in {backup.Location}.");
        run.Report(new { Done = true }, backups.DefaultIfEmpty("It has no backup.").Prepend("This is the real site now."));
    }
}
