using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Files;
using Gateway.Cli.Printing;
using Gateway.Cli.Processes;
using Gateway.Cluster.Backups;
using Gateway.Hosting.Following;
using Gateway.Replication;
using Gateway.Replication.Backups;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Backups;

/// <summary>The commands under <c>backup</c> that need only the location and the recovery key. They never write to a backup.</summary>
internal sealed class BackupReaders(CommonSettings common, Func<string, string?> environment)
{
    private readonly PlaceOptions _place = new();
    private readonly SecondSiteSettings _site = new(common, environment);
    private readonly Argument<string> _target = Verbs.Argument("TARGET", "a new or empty directory for the files");
    private readonly Option<string?> _keyFile =
        Verbs.Option<string?>("--key-file", "a file with the recovery key; otherwise it is asked for", "FILE");
    private readonly Option<long?> _at = ValueOptions.Time("--at", "the last state up to this time, instead of the latest");
    private readonly Option<string?> _point = Verbs.Option<string?>("--point", "the state with this id, from points --all", "ID");
    private readonly Option<bool> _all = Verbs.Option<bool>("--all", "list each point with its id, and not only ranges of time");
    private readonly Option<long?> _since = ValueOptions.Time("--since", "list each point from this time on");
    private readonly Option<bool> _oldAccess =
        Verbs.Option<bool>("--old-access", "bring back users, tokens and exports that were removed or restricted later");
    private readonly Option<string?> _volume = Verbs.Option<string?>("--volume", "only this volume", "NAME");
    private readonly Option<bool> _partial = Verbs.Option<bool>("--partial", "accept a state whose content was not all sent");
    private readonly Option<string?> _path = Verbs.Option<string?>("--path", "copy only this directory or file of the volume", "PATH");
    private readonly Option<int?> _nodes = ValueOptions.Count("--nodes", "the number of nodes, as for up; 3 by default");
    private readonly Option<bool> _newSecret =
        Verbs.Option<bool>("--new-secret", "after a break-in: drop the secret, passwords and tokens");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    private delegate Task<int> Reading(ParseResult parse, Request request, CancellationToken stop);

    public IEnumerable<Command> All =>
    [
        Make("points", "List the times that a backup can restore", [_all, _since, common.UnusedData], (_, _) => { }, ListAsync),
        Make("extract", "Copy files out of a backup", [_target, _point, _path, _partial, common.UnusedData], (_, _) => { }, ExtractAsync),
        Make(
            "restore", "Make an empty directory the data directory of a backed-up cluster",
            [common.Data.Option, common.Config, _point, _partial, _oldAccess, _nodes, _newSecret, _yes], CheckRestore, RestoreAsync),
        Make(
            "serve", "Serve a backup read-only over NFS and SMB, and follow it", [_point, _partial, _oldAccess, .. _site.Options],
            CheckServe, ServeAsync),
    ];

    private static DateTimeOffset? TimeOf(long? second) => second is { } known ? DateTimeOffset.FromUnixTimeSeconds(known) : null;

    private static T? GetIfOffered<T>(ParseResult parse, Option<T> option) =>
        parse.CommandResult.Command.Options.Contains(option) ? parse.GetValue(option) : default;

    private static IEnumerable<string> Describe(RestoreReport report)
    {
        foreach (var warning in report.Warnings) yield return $"Warning: {warning}";
        foreach (var volume in report.Volumes)
            yield return $"Restored the volume {volume.Volume} as of {PointInTimeText.FormatPoint(volume.Time)}.";
        var data = $"--data {ShellWord.Quote(report.Data)}";
        yield return $"Start it: nasgate up {data}";
        yield return "Clients can work at once. The backup must stay reachable until the content is copied back.";
        yield return $"The site is a rehearsal, and is not backed up, until you run: nasgate backup resume {data}";
    }

    /// <param name="check">Refuses a request before the key is asked for.</param>
    private Command Make(string name, string description, Symbol[] symbols, Action<ParseResult, TextReader> check, Reading read)
    {
        var command = new Command(name, description) { _place.Location };
        foreach (var argument in symbols.OfType<Argument>()) command.Add(argument);
        foreach (var option in (Option[])[_keyFile, _at, _volume, .. symbols.OfType<Option>(), .. _place.Options, common.Json])
            command.Add(option);
        command.SetAction((parse, stop) => RunAsync(parse, check, read, stop));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parse, Action<ParseResult, TextReader> check, Reading read, CancellationToken stop)
    {
        var place = _place.Read(parse);
        var target = place.Open(null, BootTimeProvider.Instance);
        using var owned = target as IDisposable;
        using var input = new StandardInput(stop);
        var point = ReadPoint(parse);
        check(parse, input);
        try
        {
            var key = RecoveryKey.Parse(ReadKey(parse, input));
            var choice = new PointChoice(TimeOf(parse.GetValue(_at)), parse.GetValue(_volume), GetIfOffered(parse, _partial))
            {
                KeepsOldAccess = GetIfOffered(parse, _oldAccess),
            };
            if (point is not null) choice = await choice.NameAsync(await Backup.OpenAsync(target, key, stop), point, stop);
            return await read(parse, new Request(target, place, key, choice), stop);
        }
        catch (BackupException error)
        {
            throw error.ToOperation();
        }
    }

    private string? ReadPoint(ParseResult parse)
    {
        if (GetIfOffered(parse, _point) is not { } id) return null;
        return parse.GetValue(_at) is null ? PointChoice.ReadId(id) : throw new SettingException("give --at or --point, not both");
    }

    private string ReadKey(ParseResult parse, StandardInput input)
    {
        try
        {
            return parse.GetValue(_keyFile) is { } file ? WrittenText.ReadFile(file)
                : Console.IsInputRedirected
                    ? input.ReadLine() ?? throw new SettingException("the recovery key is missing: give --key-file")
                : input.Prompt(new TextPrompt<string>("Recovery key:"));
        }
        catch (InvalidDataException error)
        {
            throw new SettingException($"--key-file: {error.Message}");
        }
    }

    private async Task<int> ListAsync(ParseResult parse, Request request, CancellationToken stop)
    {
        var volumes = await request.Choice.ListAsync(await request.OpenAsync(stop), stop);
        var list = new PointList(volumes, request.Choice.Time.GetUtcNow(), parse.GetValue(common.Json));
        var since = TimeOf(parse.GetValue(_since));
        await (parse.GetValue(_all) || since is not null ? list.PrintPointsAsync(since, stop) : list.PrintRangesAsync(stop));
        return ExitCode.Success;
    }

    private async Task<int> ExtractAsync(ParseResult parse, Request request, CancellationToken stop)
    {
        if (parse.GetRequiredValue(_target) is not [_, ..] target) throw new SettingException("TARGET must not be empty");
        var backup = await request.OpenAsync(stop);
        var report = await new BackupExtraction(backup, request.Choice, target, parse.GetValue(_path)).RunAsync(stop);
        var origin = $"The files are as of {PointInTimeText.FormatPoint(report.LastChange)}.";
        Output.Write(parse.GetValue(common.Json), report, ExtractCommand.Describe(report, origin, "Try another time with --at."));
        return report.Complete ? ExitCode.Success : ExitCode.Failure;
    }

    private string FindData(ParseResult parse) =>
        new Deployment.RecoveryFiles(common).FindData(parse, common.OpenSources(parse, environment));

    private void CheckRestore(ParseResult parse, TextReader input)
    {
        if (parse.GetValue(_nodes) is not (null or 1 or 3 or 5 or 7))
            throw new SettingException("--nodes must be an odd number from 1 to 7");
        BackupRestore.RequireEmpty(FindData(parse));
        const string question =
            "With a new secret, users need new passwords, and tokens, backups and the domain must be set up again. Go on?";
        if (parse.GetValue(_newSecret) && !parse.GetValue(_yes) && !Consent.Ask(question, input, Console.Error))
            throw new SettingException("nothing was changed; --yes does it without asking", ErrorCode.Conflict);
    }

    private async Task<int> RestoreAsync(ParseResult parse, Request request, CancellationToken stop)
    {
        var backup = await request.OpenAsync(stop);
        var restore = new BackupRestore(backup, request.Place, request.Key, FindData(parse), BootTimeProvider.Instance)
        {
            Choice = request.Choice,
            Nodes = parse.GetValue(_nodes) ?? BackupRestore.UsualNodes,
            HasNewSecret = parse.GetValue(_newSecret),
        };
        var report = await restore.RunAsync(stop);
        Output.Write(parse.GetValue(common.Json), report, Describe(report));
        return ExitCode.Success;
    }

    private void CheckServe(ParseResult parse, TextReader _)
    {
        var data = _site.Read(parse).Process.DataDirectory;
        if (SecondSiteOptions.HasGateway(data))
            throw new SettingException($"{data} is the data directory of a gateway: give --data another one, for caches");
        if (_site.ReadMirror(parse) is not null && (parse.GetValue(_at) is not null || parse.GetValue(_point) is not null))
            throw new SettingException("--mirror follows the backup, so it takes no --at or --point: serve the directory of the mirror");
    }

    private Task<int> ServeAsync(ParseResult parse, Request request, CancellationToken stop) => SecondSiteProcess.RunAsync(
        new SecondSiteOptions(_site.Read(parse), request.Target, request.Key, request.Choice) { Mirror = _site.ReadMirror(parse) }, stop);

    /// <summary>The backup is not open yet, because a site with a mirror starts without it.</summary>
    private sealed record Request(IBackupTarget Target, BackupPlace Place, RecoveryKey Key, PointChoice Choice)
    {
        public Task<Backup> OpenAsync(CancellationToken stop) => Backup.OpenAsync(Target, Key, stop);
    }
}
