using System.CommandLine;
using Gateway.Administration.Api;
using Gateway.Administration.Operations.Claims;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>claim</c>.</summary>
internal sealed class ClaimCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the claim's name");
    private readonly Option<long?> _size = ValueOptions.Size("--size", "its size, such as 50G");
    private readonly Option<int?> _files = ValueOptions.Count("--max-files", "limit on the number of files and directories; 0 for none");
    private readonly Option<string> _mode = Verbs.Option<string>("--mode", "mode of its directory; 0777 if omitted", "OCTAL");
    private readonly Option<uint> _uid = Verbs.Option<uint>("--uid", "owner of its directory", "UID");
    private readonly Option<uint> _gid = Verbs.Option<uint>("--gid", "group of its directory", "GID");
    private readonly Option<bool> _archive = Verbs.Option<bool>("--archive", "keep its files when it is removed");
    private readonly Option<string> _claim = Verbs.Option<string>("--from-claim", "begin as a copy of this claim", "NAME");
    private readonly Option<string> _snapshot = Verbs.Option<string>("--from-snapshot", "begin as a copy of this claim snapshot", "NAME");

    public Command Claim() => new("claim", "Manage claims: the directories that Kubernetes uses as persistent volumes")
    {
        verbs.Make("list", "List the claims and their usage", [verbs.Volume, verbs.Json], ListAsync),
        verbs.Make("show", "Show a claim", [_name, verbs.Volume, verbs.Json], async run =>
            Print(run, await run.AskAsync<ClaimReport>($"GET volumes/{run.Volume}/claims/{run.Get(_name)}"))),
        verbs.Make(
            "add", "Create a claim", [_name, _size, _files, _mode, _uid, _gid, _archive, _claim, _snapshot, verbs.Volume, verbs.Json],
            AddAsync),
        verbs.Make("set", "Expand a claim, or change its limit on files", [_name, _size, _files, verbs.Volume, verbs.Json], SetAsync),
        verbs.Make("remove", "Delete a claim with its files, or archive it", [_name, verbs.Volume, verbs.Json], RemoveAsync),
        new ClaimSnapshotCommands(verbs).Snapshot(),
        new ClaimMachineCommands(verbs).Machine(),
    };

    private static async Task ListAsync(Invocation run)
    {
        var claims = new List<ClaimReport>();
        for (var cursor = ""; cursor is not null;)
        {
            var page = await run.AskAsync<ClaimPage>($"GET volumes/{run.Volume}/claims?cursor={cursor}");
            claims.AddRange(page.Items);
            cursor = page.Next;
        }

        run.Print(claims, "name,state,size,used,files", claims.Select(one => new object?[]
        {
            one.Name, ApiJson.NameOf(one.State), StatusTables.Size(one.Settings.SizeBytes), StatusTables.Size(one.UsedBytes), one.UsedFiles,
        }));
    }

    private static void Print(Invocation run, ClaimReport claim) => run.PrintFields(
        claim, ("name", claim.Name), ("state", ApiJson.NameOf(claim.State)), ("size", StatusTables.Size(claim.Settings.SizeBytes)),
        ("used", StatusTables.Size(claim.UsedBytes)),
        ("files", claim.Settings.MaxFiles == 0 ? claim.UsedFiles : $"{claim.UsedFiles} of {claim.Settings.MaxFiles}"),
        ("on removal", claim.Settings.Archives ? "archive" : "delete"), ("mount path", claim.MountPath));

    private async Task AddAsync(Invocation run)
    {
        var settings = new ClaimSettings(
            run.Get(_size) ?? throw new SettingException("specify a size, such as --size 50G"), run.Get(_files) ?? 0,
            run.Get(_mode) ?? ClaimSettings.DefaultMode, run.Get(_uid), run.Get(_gid), run.Get(_archive), null, run.Get(_claim),
            run.Get(_snapshot));

        // Each request waits some seconds for the copy.
        ClaimReport claim;
        do claim = await run.AskAsync<ClaimReport>($"PUT volumes/{run.Volume}/claims/{run.Get(_name)}", settings);
        while (claim.State != ClaimState.Ready);
        Print(run, claim);
    }

    private async Task SetAsync(Invocation run)
    {
        var change = new ClaimChange(run.Get(_size), run.Get(_files));
        if (change == new ClaimChange()) throw new SettingException("specify a limit, such as --size 50G");
        Print(run, await run.AskAsync<ClaimReport>($"PATCH volumes/{run.Volume}/claims/{run.Get(_name)}", change));
    }

    private async Task RemoveAsync(Invocation run)
    {
        var name = run.Get(_name);
        var done = await run.AskAsync<ClaimRemoved>($"DELETE volumes/{run.Volume}/claims/{name}");
        run.Report(done, done.Archive is null ? $"deleted claim {name}" : $"archived claim {name} in {done.Archive}");
    }
}
