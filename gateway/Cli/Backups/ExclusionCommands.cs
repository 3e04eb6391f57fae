using System.CommandLine;
using Gateway.Administration.Operations.Backups;
using Gateway.Cli.Calls;

namespace Gateway.Cli.Backups;

/// <summary>The commands under <c>backup</c> that leave directories out.</summary>
internal sealed class ExclusionCommands(Verbs verbs)
{
    private readonly Argument<string> _path = Verbs.Argument("PATH", "a directory, from the root of the volume; / for all");

    public IEnumerable<Command> All =>
    [
        verbs.Change(
            "exclude", "Leave the content of a directory out of all backups", [_path, verbs.Volume],
            run => run.SendAsync($"PUT volumes/{run.Volume}/backup-exclusions?path={run.Get(_path)}"),
            run => PlainText.Of($"The files below {run.Get(_path)} are no longer backed up. A restore does not bring them back.")),
        verbs.Change(
            "include", "Back up a directory again", [_path, verbs.Volume],
            run => run.SendAsync($"DELETE volumes/{run.Volume}/backup-exclusions?path={run.Get(_path)}"),
            run => $"The files are being sent. To wait for that: {run.FormatCommand("backup sync")}"),
        verbs.Make("exclusions", "List the directories that the backups leave out", [verbs.Volume, verbs.Json], ListAsync),
    ];

    private static async Task ListAsync(Invocation run)
    {
        var list = await run.AskAsync<BackupExclusionList>($"GET volumes/{run.Volume}/backup-exclusions");
        run.Report(list, list.Items.Select(one => PlainText.Of(one.Path)).DefaultIfEmpty("No directory is left out."));
    }
}
