using System.CommandLine;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.FileSystem.Quotas;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>The commands under <c>quota</c>.</summary>
internal sealed class QuotaCommands(Verbs verbs)
{
    private readonly Argument<string> _kind = Verbs.Argument("KIND", "directory, user or group")
        .AcceptOnlyFromAmong("directory", "user", "group");
    private readonly Argument<string> _name = Verbs.Argument("NAME", "a path from the root of the volume, a name or a number");
    private readonly Option<string> _hard = Verbs.Option<string>("--hard", "never more than this, such as 50G", "SIZE");
    private readonly Option<string> _soft = Verbs.Option<string>("--soft", "more than this for seven days at most", "SIZE");
    private readonly Option<long> _hardFiles = Verbs.Option<long>("--hard-files", "never more files and directories than this", "COUNT");
    private readonly Option<long> _softFiles = Verbs.Option<long>("--soft-files", "more of them for seven days at most", "COUNT");

    public Command Quota() => new("quota", "Limit what directories, users and groups may store")
    {
        verbs.Make("list", "Show limits and usage", [verbs.Volume, verbs.Json], ListAsync),
        verbs.Make("set", "Replace all limits of one", [_kind, _name, _hard, _soft, _hardFiles, _softFiles, verbs.Volume], SetAsync),
        verbs.Make("remove", "Remove all limits of one", [_kind, _name, verbs.Volume], run =>
            run.SendAsync($"DELETE volumes/{run.Volume}/quotas/{run.Get(_kind)}?name={run.Get(_name)}")),
    };

    private static async Task ListAsync(Invocation run)
    {
        var list = await run.AskAsync<QuotaList>($"GET volumes/{run.Volume}/quotas");
        run.Print(list, "kind,name,used,soft,hard,files,soft,hard,binds from", list.Items.Select(Row));
        if (list.IsCounting) Console.Error.WriteLine("nasgate: the files are still being counted");
    }

    private static object?[] Row(QuotaReport quota) =>
    [
        quota.Kind, quota.Name, StatusTables.Size(quota.Bytes), Size(quota.Limits.SoftBytes), Size(quota.Limits.HardBytes),
        quota.Files, $"{quota.Limits.SoftFiles:#}", $"{quota.Limits.HardFiles:#}", quota.GraceEnds,
    ];

    private static string Size(long limit) => limit == 0 ? "" : StatusTables.Size(limit);

    private static long ReadSize(Invocation run, Option<string> option) => SizeText.TryParse(run.Get(option) ?? "0", out var bytes)
        ? bytes
        : throw new SettingException($"{option.Name}: '{run.Get(option)}' is not a size such as 50G");

    private Task SetAsync(Invocation run)
    {
        var limits = new QuotaLimits(ReadSize(run, _soft), ReadSize(run, _hard), run.Get(_softFiles), run.Get(_hardFiles));
        return limits == default
            ? throw new SettingException("name a limit, such as --hard 50G")
            : run.SendAsync($"PUT volumes/{run.Volume}/quotas/{run.Get(_kind)}?name={run.Get(_name)}", limits);
    }
}
