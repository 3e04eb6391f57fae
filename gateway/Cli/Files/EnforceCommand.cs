using System.CommandLine;
using System.Globalization;
using Gateway.Administration.Operations.Grants;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The command <c>share enforce</c>.</summary>
internal sealed class EnforceCommand(Verbs verbs)
{
    private readonly Argument<string> _name = new("NAME")
    {
        Description = "the share's name; without it, all shares that have an ACL",
        DefaultValueFactory = _ => "",
    };

    private readonly Option<bool> _dryRun = Verbs.Option<bool>("--dry-run", "show who would lose access where, and change nothing");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    public Command Enforce() =>
        verbs.Make("enforce", "Let nobody have more in a share than its ACL gives", [_name, _dryRun, _yes, verbs.Json], RunAsync);

    public static IEnumerable<string> Describe(UnenforcedShare share)
    {
        if (share is { WiderCount: 0, IsComplete: true }) yield return $"share {share.Share}: nothing in it gives more than its ACL now";
        foreach (var (path, who) in share.Wider) yield return $"share {share.Share}: {path} gives {who} more than its ACL";
        if (share.WiderCount - share.Wider.Count is > 0 and var rest)
            yield return string.Create(CultureInfo.InvariantCulture, $"share {share.Share}: so do {rest:N0} more");
        if (!share.IsComplete) yield return $"share {share.Share}: it is too large to search to its end";
        foreach (var warning in share.Warnings) yield return $"share {share.Share}: {warning}";
    }

    private async Task RunAsync(Invocation run)
    {
        var (name, shares) = (run.Get(_name), await run.AskAsync<List<ShareOptions>>($"GET shares"));
        if (name.Length > 0) shares = [shares.Find(share => share.IsNamed(name)) ?? throw OperationException.NotFound("share", name)];

        var found = new List<(string Volume, UnenforcedShare Share)>();
        foreach (var volume in shares.Where(one => name.Length > 0 || one.Directory.Length > 0).Select(one => one.Volume).Distinct())
        {
            var listed = await run.AskAsync<UnenforcedShares>($"GET volumes/{volume}/unenforced?name={name}");
            found.AddRange(listed.Items.Select(one => (volume, one)));
        }

        var (report, lines) = (new UnenforcedShares(found.ConvertAll(one => one.Share)), found.SelectMany(one => Describe(one.Share)));
        if (found.Count == 0 || run.Get(_dryRun))
        {
            run.Report(report, lines.DefaultIfEmpty("There is nothing to enforce."));
            return;
        }

        var takesAccess = found.Exists(one => one.Share is not { WiderCount: 0, IsComplete: true, Warnings: [] });
        AccessConsent.Tell(run, lines, takesAccess && AccessConsent.MayAsk(run, run.Get(_yes)));
        var done = new List<string>();
        foreach (var (volume, share) in found) done.AddRange(await EnforceAsync(run, volume, share.Share));
        run.Report(report, done);
    }

    private static async Task<IEnumerable<string>> EnforceAsync(Invocation run, string volume, string share)
    {
        var job = await PermissionWait.FollowAsync(
            run, volume, await run.AskAsync<PermissionJobReport>($"POST volumes/{volume}/shares/{share}/enforce"));
        string[] result = job.Problem is null ? [$"Nobody has more in the share {share} than its ACL gives."] : [];
        return [.. result, .. PermissionText.Describe(run, volume, job)];
    }
}
