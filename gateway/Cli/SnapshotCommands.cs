using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.FileSystem.History;
using Gateway.Nfs.Exports;
using Gateway.Operations;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>The commands under <c>snapshot</c>.</summary>
internal sealed class SnapshotCommands(Verbs verbs)
{
    private readonly Argument<string> _name = new("NAME") { Description = "the snapshot's name" };
    private readonly Argument<string?> _newName = new("NAME")
    {
        Description = "a name; without one, the time is in it",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public Command Snapshot() => new("snapshot", "Keep what the files are now, beyond the history")
    {
        Create(), List(), Delete(), new ScheduleCommand(verbs).Schedule(),
    };

    private Command Create() => verbs.Make("create", "Take a snapshot", [_newName, verbs.Volume, verbs.Json], async run =>
    {
        var name = run.Parse.GetValue(_newName) ?? $"at-{TimeName.Format(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds())}";
        if (SnapshotName.Check(name) is { } problem) throw new StartException(problem);

        await run.SendAsync($"PUT volumes/{run.Volume}/snapshots/{name}");
        run.Report(new { Name = name }, $"snapshot {name} is taken: ls {RestoreCommand.Quote($".snapshots/{name}")}");
    });

    private Command List() => verbs.Make("list", "Show the snapshots, and what each would free", [verbs.Volume, verbs.Json], async run =>
    {
        var snapshots = await run.AskAsync<SnapshotList>($"GET volumes/{run.Volume}/snapshots");
        run.Show(snapshots, console => SnapshotTables.Write(console, snapshots));
    });

    private Command Delete() => verbs.Make("delete", "Delete a snapshot", [_name, verbs.Volume, verbs.Json], async run =>
    {
        var name = run.Get(_name);
        var users = await FindUsersAsync(run, name);
        await run.SendAsync($"DELETE volumes/{run.Volume}/snapshots/{name}");
        run.Report(new { Done = true }, $"snapshot {name} is deleted");

        // No refusal: backup scripts renew a snapshot below a standing export.
        foreach (var user in users)
            Console.Error.WriteLine(PlainText.Of($"nasgate: warning: the {user} served it, and is unusable until {name} is taken again"));
    });

    private static async Task<List<string>> FindUsersAsync(Invocation run, string snapshot)
    {
        bool Serves(string volume, string directory) =>
            volume == run.Volume && $"/{directory}/".Contains($"/.snapshots/{snapshot}/", StringComparison.Ordinal);

        var shares = await run.AskAsync<List<ShareOptions>>($"GET shares");
        var exports = await run.AskAsync<List<ExportOptions>>($"GET exports");
        return
        [
            .. shares.Where(share => Serves(share.Volume, share.Directory)).Select(share => $"share {share.Name}"),
            .. exports.Where(export => Serves(export.Volume, export.Directory)).Select(export => $"export {export.Path}"),
        ];
    }
}
