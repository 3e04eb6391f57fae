using System.CommandLine;
using Gateway.Admin;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>The command <c>deleted</c>.</summary>
internal sealed class DeletedCommand(Verbs verbs)
{
    private readonly Argument<string> _path = new("PATH")
    {
        Description = "a directory, from the root of the volume",
        DefaultValueFactory = _ => "/",
    };

    private readonly Option<string?> _since = new("--since") { Description = "only what was deleted since: 1d, 2h", HelpName = "TIME" };

    public Command Deleted() =>
        verbs.Make("deleted", "Show what was deleted in a directory, and when", [_path, _since, verbs.Volume], RunAsync);

    private async Task RunAsync(Invocation run)
    {
        var (path, since) = (run.Get(_path), run.Get(_since));
        var first = 0L;
        if (since is not null && !PastTimeText.TryParse(since, TimeProvider.System, out first))
            throw new SettingException($"'{since}' is no time of the past: write 1d, \"2026-12-18 14:05\" or 2026-12-18T14:05:00Z");

        var deleted = await run.AskAsync<List<DeletedReport>>($"GET volumes/{run.Volume}/deleted?path={path}");
        var shown = deleted.Where(one => one.At.ToUnixTimeSeconds() >= first).ToList();
        DeletedTables.Write(Terminal.Open(Console.IsOutputRedirected, Console.Out), path, shown);
    }
}
