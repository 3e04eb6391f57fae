using System.CommandLine;
using Gateway.Administration.Api.Files;
using Gateway.Cli.Calls;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>file</c>.</summary>
internal sealed class FileCommands(Verbs verbs)
{
    private readonly Argument<string> _path = Verbs.Argument("PATH", "path from the root of the volume");
    private readonly Argument<string> _to = Verbs.Argument("TO", "the new path");
    private readonly Option<string> _at = Verbs.Option<string>("--at", "read from a snapshot or a time, such as 2h (ago)", "TIME");
    private readonly Option<bool> _replace = Verbs.Option<bool>("--replace", "overwrite an existing file");
    private readonly Option<bool> _recursive = Verbs.Option<bool>("--recursive", "delete a directory with all its contents");
    private readonly Argument<string> _text = Verbs.Argument("TEXT", "a part of the name in any case, or a pattern with * and ?");
    private readonly Option<string> _in = Verbs.Option<string>("--in", "search only this directory and those below it", "PATH");
    private readonly Option<string> _sort =
        Verbs.Option<string>("--sort", "sort, with directories first", "name|size|time").AcceptOnlyFromAmong("name", "size", "time");
    private readonly Option<bool> _reverse = Verbs.Option<bool>("--reverse", "reverse the order");
    private readonly Option<int?> _limit = ValueOptions.Count("--limit", "maximum number of entries, up to 1000");
    private readonly Option<bool> _zip = Verbs.Option<bool>("--zip", "write a directory as a ZIP file");
    private readonly Option<string> _from =
        Verbs.Option<string>("--from", "upload this local file or directory instead, and resume after a failure", "LOCAL");

    public Command File() => new("file", "Work with files without a mount")
    {
        verbs.Make("list", "List a directory", [_path, _sort, _reverse, _at, verbs.Volume, verbs.Json], ListAsync),
        verbs.Make("find", "Search for files by name", [_text, _in, _sort, _reverse, _limit, _at, verbs.Volume, verbs.Json], FindAsync),
        verbs.Make("usage", "Show what takes the space in a directory", [_path, _limit, _at, verbs.Volume, verbs.Json], CountAsync),
        verbs.Make(
            "get", "Write a file to standard output, unchanged even with --json", [_path, _zip, _at, verbs.Volume, verbs.Json], GetAsync),
        verbs.Change("put", "Store standard input as a file", [_path, _from, _replace, verbs.Volume], PutAsync),
        verbs.Change("mkdir", "Create a directory", [_path, verbs.Volume], run =>
            run.SendAsync($"POST volumes/{run.Volume}/directories?path={run.Get(_path)}")),
        verbs.Change("move", "Rename or move a file or directory", [_path, _to, verbs.Volume], run =>
            run.SendAsync($"POST volumes/{run.Volume}/rename", new Rename(run.Get(_path), run.Get(_to)))),
        verbs.Change("remove", "Delete a file or a directory", [_path, _recursive, verbs.Volume], run =>
            run.SendAsync($"DELETE volumes/{run.Volume}/files?path={run.Get(_path)}&recursive={run.Get(_recursive)}")),
    };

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

        // A sorted page costs the gateway a scan of the whole directory, so all pages are sorted here.
        var order = new EntryOrder(Enum.Parse<SortBy>(run.Get(_sort) ?? "name", ignoreCase: true), run.Get(_reverse));
        FileReports.PrintListing(run, entries, run.Get(_sort) is null && !run.Get(_reverse) ? null : order);
    }

    private async Task FindAsync(Invocation run)
    {
        var (volume, at, path, text) = (run.Volume, await ReadAtAsync(run), run.Get(_in), run.Get(_text));
        var (sort, back, limit) = (run.Get(_sort), run.Get(_reverse), run.Get(_limit));
        FileReports.PrintFound(run, await run.AskAsync<EntryPage>(
            $"GET volumes/{volume}/entries?path={path}&at={at}&find={text}&below=true&sort={sort}&descending={back}&limit={limit}"));
    }

    private async Task CountAsync(Invocation run) => FileReports.PrintSpace(run, await run.AskAsync<SpaceReport>(
        $"GET volumes/{run.Volume}/usage?path={run.Get(_path)}&at={await ReadAtAsync(run)}&limit={run.Get(_limit)}"));

    private Task PutAsync(Invocation run) => run.Get(_from) is { } local
        ? new LocalUpload(run, run.Get(_replace), TimeProvider.System).RunAsync(local, run.Get(_path))
        : run.SendAsync($"PUT volumes/{run.Volume}/content?path={run.Get(_path)}&replace={run.Get(_replace)}", run.Input.OpenBytes());

    private async Task GetAsync(Invocation run)
    {
        var (at, kind) = (await ReadAtAsync(run), run.Get(_zip) ? "archive" : "content");
        using var response = await run.Api.OpenAsync($"GET volumes/{run.Volume}/{kind}?path={run.Get(_path)}&at={at}", null, run.Stop);
        await using var output = Console.OpenStandardOutput();
        await (await response.Content.ReadAsStreamAsync(run.Stop)).CopyToAsync(output, run.Stop);
    }
}
