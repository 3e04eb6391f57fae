using System.CommandLine;
using Gateway.Administration.Operations.History;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.FileSystem.History;
using Gateway.Nfs.Exports;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>snapshot</c>.</summary>
internal sealed class SnapshotCommands(Verbs verbs)
{
    private readonly Argument<string> _name = new("NAME") { Description = "the snapshot's name" };
    private readonly Argument<string?> _newName = new("NAME")
    {
        Description = "the snapshot's name; if omitted, one is built from the current time",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<ushort?> _hourly = Count("--hourly", "hours");
    private readonly Option<ushort?> _daily = Count("--daily", "days");
    private readonly Option<ushort?> _weekly = Count("--weekly", "weeks");
    private readonly Option<ushort?> _monthly = Count("--monthly", "months");

    private static (ushort Count, string Kind)[] CountsOf(ScheduleReport kept) =>
        [(kept.Hourly, "hourly"), (kept.Daily, "daily"), (kept.Weekly, "weekly"), (kept.Monthly, "monthly")];

    public Command Snapshot() => new("snapshot", "Manage snapshots, which are kept regardless of the history's retention")
    {
        Add(), List(), Show(), Remove(), Schedule(),
    };

    private Command Add() => verbs.Make("add", "Take a snapshot", [_newName, verbs.Volume, verbs.Json], async run =>
    {
        var name = run.Parse.GetValue(_newName) ?? $"at-{TimeName.Format(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds())}";
        if (SnapshotName.Check(name) is { } problem) throw OperationException.Invalid(problem);

        await run.SendAsync($"PUT volumes/{run.Volume}/snapshots/{name}");
        run.Report(new { Name = name }, $"created snapshot {name}: ls {ShellWord.Quote($".snapshots/{name}")}");
    });

    private Command List() => verbs.Make("list", "List the snapshots and their exclusive space", [verbs.Volume, verbs.Json], async run =>
    {
        var snapshots = await run.AskAsync<SnapshotList>($"GET volumes/{run.Volume}/snapshots");
        run.Show(snapshots, console => WriteTable(console, snapshots));
    });

    private Command Show() => verbs.Make("show", "Show a snapshot", [_name, verbs.Volume, verbs.Json], async run =>
    {
        var snapshots = await run.AskAsync<SnapshotList>($"GET volumes/{run.Volume}/snapshots");
        var one = snapshots.Items.FirstOrDefault(snapshot => snapshot.Name.Equals(run.Get(_name), StringComparison.OrdinalIgnoreCase))
            ?? throw OperationException.NotFound("snapshot", run.Get(_name));
        run.PrintFields(
            one, ("name", one.Name), ("created", one.Made), ("would free", StatusTables.Size(one.Bytes)),
            ("path", $"/.snapshots/{one.Name}"));
    });

    private Command Remove() => verbs.Make("remove", "Delete a snapshot", [_name, verbs.Volume, verbs.Json], async run =>
    {
        var name = run.Get(_name);
        var users = await FindUsersAsync(run, name);
        await run.SendAsync($"DELETE volumes/{run.Volume}/snapshots/{name}");
        run.Report(new { Done = true }, $"deleted snapshot {name}");

        // Only a warning: backup scripts recreate the snapshot behind a permanent export.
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

    /// <summary>Prints snapshots as a table.</summary>
    private static void WriteTable(IAnsiConsole console, SnapshotList answer)
    {
        var table = TextTable.Of("name", "created", "would free");
        foreach (var one in answer.Items) table.AddRow(TextTable.Cell(one.Name), $"{one.Made:u}", StatusTables.Size(one.Bytes));
        console.Write(table);

        // Content that several snapshots share counts only in the total.
        console.Print($"total: {StatusTables.Size(answer.Bytes)}");
    }

    private static Option<ushort?> Count(string name, string of) =>
        new(name) { Description = $"keep one snapshot for each of the last COUNT {of}", HelpName = "COUNT" };

    private Command Schedule() => verbs.Make(
        "schedule", "Show or change the schedule of automatic snapshots",
        [_hourly, _daily, _weekly, _monthly, verbs.Volume, verbs.Json], ScheduleAsync);

    private async Task ScheduleAsync(Invocation run)
    {
        var before = await run.AskAsync<ScheduleReport>($"GET volumes/{run.Volume}/schedule");
        var change = new ScheduleChange(run.Get(_hourly), run.Get(_daily), run.Get(_weekly), run.Get(_monthly));
        var kept = change == new ScheduleChange()
            ? before
            : await run.AskAsync<ScheduleReport>($"PUT volumes/{run.Volume}/schedule", change.ApplyTo(before));
        var removed =
            from pair in CountsOf(before).Zip(CountsOf(kept))
            where pair.Second.Count < pair.First.Count
            select $"removed: {pair.First.Count - pair.Second.Count} of {pair.First.Count} {pair.First.Kind} snapshots, the oldest";
        run.Report(kept, [$"kept: {string.Join(", ", CountsOf(kept).Select(one => $"{one.Count} {one.Kind}"))} snapshots", .. removed]);
    }
}
