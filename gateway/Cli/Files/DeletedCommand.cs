using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;

namespace Gateway.Cli.Files;

/// <summary>The command <c>deleted</c>.</summary>
internal sealed class DeletedCommand(Verbs verbs)
{
    private readonly Argument<string> _path = new("PATH")
    {
        Description = "a directory, from the root of the volume",
        DefaultValueFactory = _ => "/",
    };

    private readonly Option<long?> _since =
        ValueOptions.Time("--since", "only files deleted since this time, such as 2h (ago) or yesterday");

    public Command Deleted() =>
        verbs.Make("deleted", "List the files that were deleted from a directory", [_path, _since, verbs.Volume, verbs.Json], RunAsync);

    private async Task RunAsync(Invocation run)
    {
        var (path, first) = (run.Get(_path), run.Get(_since) ?? 0);
        var deleted = await run.AskAsync<List<DeletedReport>>($"GET volumes/{run.Volume}/deleted?path={path}");
        var shown = deleted.Where(one => one.At.ToUnixTimeSeconds() >= first).ToList();
        var restore = run.FormatVolumeCommand($"restore {ShellWord.Quote(path.TrimEnd('/') + "/")}NAME --at TIME");
        run.Show(shown, console => DeletedTables.Write(console, path, shown, restore));
    }
}
