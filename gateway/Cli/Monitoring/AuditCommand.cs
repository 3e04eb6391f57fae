using System.CommandLine;
using System.Runtime.CompilerServices;
using Gateway.Administration.Api.Transport;
using Gateway.Cli.Calls;
using Gateway.Settings;
using Gateway.Telemetry.Audit;

namespace Gateway.Cli.Monitoring;

/// <summary>The command <c>audit</c>.</summary>
internal sealed class AuditCommand(Verbs verbs)
{
    private readonly Option<string> _path =
        Verbs.Option<string>("--path", "only this path and those below it, from the volume's root", "PATH");
    private readonly Option<string> _find = Verbs.Option<string>("--find", "only records whose path, user or address has this", "TEXT");
    private readonly Option<string> _did =
        Verbs.Option<string>("--did", "only this action: " + string.Join(", ", AuditRecord.Verbs), "VERB");
    private readonly Option<string> _user = Verbs.Option<string>("--user", "only this user, or a uid that has no name", "NAME");
    private readonly Option<string> _volume = Verbs.Option<string>("--volume", "only this volume", "NAME");
    private readonly Option<long?> _since = ValueOptions.Time("--since", "only records since this time, such as 2h (ago) or yesterday");
    private readonly Option<long?> _before = ValueOptions.Time("--before", "only records before this time");
    private readonly Option<int?> _limit = ValueOptions.Count("--limit", "maximum number of records; 100 if omitted");
    private readonly Option<bool> _csv = Verbs.Option<bool>("--csv", "print CSV");

    public Command Audit() => verbs.Make(
        "audit", "Search the audit trail, newest first",
        [_path, _find, _did, _user, _volume, _since, _before, _limit, _csv, verbs.Json], RunAsync);

    private static string? ForApi(long? second) => second is null ? null : PointInTimeText.Format(second.Value);

    private static object?[] Row(AuditRecord one) =>
    [
        (DateTimeOffset)one.Time, one.User, one.From, one.By, one.Did, one.Result, one.Volume,
        $"{one.Path}{(one.To is null ? "" : " -> " + one.To)} {one.Detail}".Trim(),
    ];

    private async Task RunAsync(Invocation run)
    {
        var (path, did, user, volume) = (run.Get(_path), run.Get(_did), run.Get(_user), run.Get(_volume));
        var (since, before) = (ForApi(run.Get(_since)), ForApi(run.Get(_before)));
        FormattableString search =
            $"GET audit?path={path}&did={did}&user={user}&volume={volume}&since={since}&before={before}&limit={run.Get(_limit)}";

        // An older gateway refuses the parameter even if it is empty.
        if (run.Get(_find) is [_, ..] find)
            search = FormattableStringFactory.Create($"{search.Format}&find={{{search.ArgumentCount}}}", [.. search.GetArguments(), find]);
        var found = await run.AskAsync<Gathered<AuditRecord>>(search);
        if (run.Get(_csv)) Console.Out.Write(AuditCsv.Format(found.Items, isPlain: true));
        else run.Print(found, "time,user,address,protocol,action,result,volume,details", found.Items.Select(Row));
        Invocation.WarnOfUnreachable(found.Silent);
        if (found.Items.Count == 0 && user is [_, ..] && DomainSuggestion.IsBare(user)
            && await DomainSuggestion.FindAsync(run, user) is { } meant)
        {
            Console.Error.WriteLine($"nasgate: {user} means the local user; for that of the domain, write --user {meant}");
        }
    }
}
