using System.CommandLine;
using Gateway.Api.Files;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>file</c>.</summary>
internal sealed class FileCommands(Verbs verbs)
{
    private readonly Argument<string> _path = Verbs.Argument("PATH", "path from the root of the volume");
    private readonly Argument<string> _to = Verbs.Argument("TO", "the new path");
    private readonly Option<string> _at = Verbs.Option<string>("--at", "read from a snapshot or a time, such as 2h (ago)", "TIME");
    private readonly Option<bool> _replace = Verbs.Option<bool>("--replace", "overwrite an existing file");
    private readonly Option<bool> _recursive = Verbs.Option<bool>("--recursive", "delete a directory with all its contents");

    public Command File() => new("file", "Work with files without a mount")
    {
        verbs.Make("list", "List a directory", [_path, _at, verbs.Volume, verbs.Json], ListAsync),
        verbs.Make("get", "Write a file to standard output, unchanged even with --json", [_path, _at, verbs.Volume, verbs.Json], GetAsync),
        verbs.Change("put", "Store standard input as a file", [_path, _replace, verbs.Volume], run =>
            run.SendAsync(
                $"PUT volumes/{run.Volume}/content?path={run.Get(_path)}&replace={run.Get(_replace)}", Console.OpenStandardInput())),
        verbs.Change("mkdir", "Create a directory", [_path, verbs.Volume], run =>
            run.SendAsync($"POST volumes/{run.Volume}/directories?path={run.Get(_path)}")),
        verbs.Change("move", "Rename or move a file or directory", [_path, _to, verbs.Volume], run =>
            run.SendAsync($"POST volumes/{run.Volume}/rename", new Rename(run.Get(_path), run.Get(_to)))),
        verbs.Change("remove", "Delete a file or a directory", [_path, _recursive, verbs.Volume], run =>
            run.SendAsync($"DELETE volumes/{run.Volume}/files?path={run.Get(_path)}&recursive={run.Get(_recursive)}")),
    };

    private static object?[] Row(FileEntry one) => one.Type == InodeType.Directory
        ? [one.Modified, one.Owner, "", one.Fate, one.Name + "/"]
        : [one.Modified, one.Owner, StatusTables.Size(one.Bytes), one.Fate, one.Name];

    private async Task<string> ReadAtAsync(Invocation run) =>
        run.Get(_at) is { Length: > 0 } at ? await HistoryPoint.ForApiAsync(run, at) : "";

    private async Task ListAsync(Invocation run)
    {
        var (entries, at) = (new List<FileEntry>(), await ReadAtAsync(run));
        for (ulong? after = 0; after is not null;)
        {
            (var items, after) = await run.AskAsync<Listing>($"GET volumes/{run.Volume}/files?path={run.Get(_path)}&at={at}&after={after}");
            entries.AddRange(items);
        }

        run.Print(entries, "modified,owner,size,,name", entries.OrderBy(entry => entry.Name, StringComparer.Ordinal).Select(Row));
    }

    private async Task GetAsync(Invocation run)
    {
        var at = await ReadAtAsync(run);
        using var response = await run.Api.OpenAsync($"GET volumes/{run.Volume}/content?path={run.Get(_path)}&at={at}", null, run.Stop);
        await using var output = Console.OpenStandardOutput();
        await (await response.Content.ReadAsStreamAsync(run.Stop)).CopyToAsync(output, run.Stop);
    }
}
