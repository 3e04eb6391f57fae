using System.CommandLine;
using Gateway.Administration.Operations.Quotas;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem.Tables;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>quota</c>.</summary>
internal sealed class QuotaCommands(Verbs verbs)
{
    /// <summary>A smaller limit without a unit is probably a mistake.</summary>
    private const long PlainBytesMin = 1 << 20;

    private readonly Argument<string> _kind = Verbs.Argument("KIND", "directory, user or group")
        .AcceptOnlyFromAmong("directory", "user", "group");
    private readonly Argument<string> _name = Verbs.Argument("NAME", "a path from the root of the volume, a name or a number");
    private readonly Option<string> _hard = Verbs.Option<string>("--hard", "hard limit, such as 50G; 0 for none", "SIZE");
    private readonly Option<string> _soft = Verbs.Option<string>("--soft", "soft limit, which may be exceeded for seven days", "SIZE");
    private readonly Option<string> _hardFiles =
        Verbs.Option<string>("--hard-files", "hard limit on the number of files and directories", "COUNT");
    private readonly Option<string> _softFiles = Verbs.Option<string>("--soft-files", "soft limit on that number", "COUNT");

    public Command Quota() => new("quota", "Manage the quotas of directories, users and groups")
    {
        verbs.Make("list", "List limits and usage", [verbs.Volume, verbs.Json], QuotaReports.ListAsync),
        verbs.Make("show", "Show the limits and usage of a directory, user or group", [_kind, _name, verbs.Volume, verbs.Json], run =>
            QuotaReports.ShowAsync(run, run.Get(_kind), run.Get(_name))),
        verbs.Make(
            "set", "Set limits of a directory, user or group",
            [_kind, _name, _hard, _soft, _hardFiles, _softFiles, verbs.Volume, verbs.Json], SetAsync),
        verbs.Change(
            "remove", "Remove all limits of a directory, user or group", [_kind, _name, verbs.Volume],
            run => run.SendAsync($"DELETE volumes/{run.Volume}/quotas/{run.Get(_kind)}?name={run.Get(_name)}"),
            run => $"removed the limits of {run.Get(_kind)} {run.Get(_name)}"),
    };

    private static (string Name, string? Value)[] Describe(QuotaLimits limits)
    {
        static string? Bytes(long limit) => limit == 0 ? null : StatusTables.Size(limit);
        static string? Files(long limit) => limit == 0 ? null : CountText.Format(limit, "file");
        return
        [
            ("hard", Bytes(limits.HardBytes)), ("soft", Bytes(limits.SoftBytes)),
            ("hard", Files(limits.HardFiles)), ("soft", Files(limits.SoftFiles)),
        ];
    }

    private static long? Read(Invocation run, Option<string> option, Setting<long>.TryParse tryParse, Func<string, string> mistakeIn) =>
        run.Get(option) is not { } text ? null
        : text.ToLowerInvariant() is "none" or "unlimited" ? 0
        : tryParse(text, out var limit) ? limit
        : throw new SettingException($"{option.Name}: {mistakeIn(text)}");

    private static long? ReadSize(Invocation run, Option<string> option)
    {
        var bytes = Read(run, option, SizeText.TryParse, SizeText.MistakeIn);
        if (bytes is > 0 and < PlainBytesMin && !run.Get(option)!.Any(char.IsLetter))
            Console.Error.WriteLine($"nasgate: {option.Name} has no unit, so it is {bytes} bytes; for more, write {bytes}M or {bytes}G");
        return bytes;
    }

    private static long? ReadCount(Invocation run, Option<string> option) => Read(run, option, CountText.TryParse, CountText.MistakeIn);

    private async Task SetAsync(Invocation run)
    {
        var change = new QuotaChange(ReadSize(run, _soft), ReadSize(run, _hard), ReadCount(run, _softFiles), ReadCount(run, _hardFiles));
        if (change == new QuotaChange()) throw new SettingException("specify a limit, such as --hard 50G");

        var (kind, name) = (run.Get(_kind), run.Get(_name));
        var done = await run.AskAsync<QuotaChanged>($"PATCH volumes/{run.Volume}/quotas/{kind}?name={name}", change);
        var now = Describe(done.Limits);
        var kept = now.Where(limit => limit.Value is not null).Select(limit => $"{limit.Name} limit {limit.Value}");
        var removed = Describe(done.Before).Where((limit, at) => limit.Value is not null && now[at].Value is null);
        run.Report(
            done,
            [
                $"{kind} {name}: {string.Join(", ", kept.DefaultIfEmpty("no limit"))}",
                .. removed.Select(limit => $"removed: {limit.Name} limit {limit.Value}"),
            ]);
    }
}
