using System.CommandLine;
using Gateway.Administration.Operations.Grants;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>permission</c>.</summary>
internal sealed class PermissionCommands(Verbs verbs)
{
    private readonly PeopleOptions _people = new();
    private readonly Argument<string> _path = Verbs.Argument("PATH", "a file or directory, from the root of the volume");
    private readonly Argument<string> _user = Verbs.Argument("USER", "a user's name, or guests");
    private readonly Argument<string> _names = Verbs.Argument("NAME,…", "users and groups, or everyone");
    private readonly Option<string> _owner = Verbs.Option<string>("--owner", "give it to this user", "USER");
    private readonly Option<string> _only = Verbs.Option<string>("--only", "restore just the entries of these", "NAME,…");
    private readonly Option<bool> _recursive = Verbs.Option<bool>("--recursive", "also everything below, except other shares");
    private readonly Option<bool> _replace = Verbs.Option<bool>("--replace", "remove all who are not named, and the own ACLs below");
    private readonly Option<bool> _inherit = Verbs.Option<bool>("--inherit", "drop its own ACL, so that it follows its parent again");
    private readonly Option<string> _at = Verbs.Option<string>("--at", "a snapshot, or a time such as 2h (ago)", "TIME", isRequired: true);

    public Command Permission() => new("permission", "Manage who may use files and directories")
    {
        verbs.Make("show", "Show who may use a file or directory", [_path, verbs.Volume, verbs.Json], async run =>
        {
            var report = await PermissionWait.ReadAsync(run, run.Volume, run.Get(_path));
            run.Report(report, PermissionText.Describe(report));
        }),
        verbs.Make(
            "explain", "Explain what a user may do with a file or directory", [_path, _user, verbs.Volume, verbs.Json], ExplainAsync),
        verbs.Make(
            "set", "Change the permissions of those who are named",
            [
                _path, _people.Write, _people.Read, _people.Deny, _people.Remove, _owner, _replace, _inherit, _recursive, _people.Yes,
                verbs.Volume, verbs.Json,
            ],
            async run => await ChangeAsync(run, await ReadChangeAsync(run))),
        verbs.Make(
            "remove", "Remove users or groups from the ACL", [_path, _names, _recursive, _people.Yes, verbs.Volume, verbs.Json],
            async run => await ChangeAsync(run, new PermissionChange { Remove = await PeopleOptions.SplitAsync(run, run.Get(_names)) })),
        verbs.Make(
            "restore", "Restore earlier permissions and owners, and keep the content",
            [_path, _at, _only, _recursive, _people.Yes, verbs.Volume, verbs.Json], RestoreAsync),
        verbs.Make("list", "List the last changes of permissions, with their progress", [verbs.Volume, verbs.Json], ListAsync),
    };

    private static async Task ListAsync(Invocation run)
    {
        var all = await run.AskAsync<PermissionJobList>($"GET volumes/{run.Volume}/permissions/jobs");
        run.Print(all, "path,state,progress,changed,undo at", all.Items.Select(job => (object?[])
        [
            job.Path, job.State, PermissionText.Progress(job), job.Changed,
            job.Undo is { } undo ? PointInTimeText.Format(undo.ToUnixTimeSeconds()) : "",
        ]));
    }

    private async Task<PermissionChange> ReadChangeAsync(Invocation run) => (await _people.ReadChangeAsync(run) ?? new()) with
    {
        Owner = run.Get(_owner),
        Replace = run.Get(_replace),
        Inherit = run.Get(_inherit),
    };

    private async Task ChangeAsync(Invocation run, PermissionChange change)
    {
        change = change with { Recursive = run.Get(_recursive), WithoutUndo = run.Get(_people.Yes) };
        await AccessConsent.RequireAsync(
            run, $"POST volumes/{run.Volume}/permissions/preview?path={run.Get(_path)}", change, change.WithoutUndo);
        var job = await run.AskAsync<PermissionJobReport>($"PATCH volumes/{run.Volume}/permissions?path={run.Get(_path)}", change);
        await PermissionWait.ReportAsync(run, run.Volume, job);
        await PermissionWait.WarnOfRemainingAsync(run, run.Volume, job.Path, change.Remove);
    }

    private async Task RestoreAsync(Invocation run)
    {
        var restore = new PermissionRestore(
            await HistoryPoint.ForApiAsync(run, run.Get(_at)!), run.Get(_recursive),
            run.Get(_only) is { } only ? await PeopleOptions.SplitAsync(run, only) : null);
        await AccessConsent.RequireAsync(
            run, $"POST volumes/{run.Volume}/permissions/restore/preview?path={run.Get(_path)}", restore, run.Get(_people.Yes));
        var job = await run.AskAsync<PermissionJobReport>($"POST volumes/{run.Volume}/permissions/restore?path={run.Get(_path)}", restore);
        await PermissionWait.ReportAsync(run, run.Volume, job);
    }

    private async Task ExplainAsync(Invocation run)
    {
        var report = await run.AskAsync<AccessReport>($"GET volumes/{run.Volume}/access?path={run.Get(_path)}&user={run.Get(_user)}");
        run.Report(report, PermissionText.Describe(report));
    }
}
