using System.CommandLine;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Cli.Files;

/// <summary>The command <c>homes</c>, which switches the share of that name.</summary>
internal sealed class HomeCommands(Verbs verbs)
{
    private readonly SharePeople _people = new();

    private readonly Option<string> _directory =
        Verbs.Option<string>("--directory", $"where the folders are; the default is {Share.HomesName}", "PATH");

    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    public Command Homes() => verbs.MakeWithDefault(
        "homes", "Show whether each user has a home folder", "show", [verbs.Json], ShowAsync,
        verbs.Make(
            "on", "Give each user a private folder, or change its limit",
            [_people.Quota, _directory, _yes, verbs.Volume, verbs.Json], OnAsync),
        verbs.Change("off", "Stop sharing the home folders; their files are kept", [], OffAsync, _ => "home folders are off"));

    private static async Task<ShareOptions?> FindAsync(Invocation run) =>
        (await run.AskAsync<List<ShareOptions>>($"GET shares")).Find(share => share.PerUser && share.IsNamed(Share.HomesName));

    private static async Task ShowAsync(Invocation run)
    {
        var share = await FindAsync(run);
        run.Report(new { On = share is not null, Share = share }, share is null ? "home folders are off" : Describe(share));
    }

    private static string Describe(ShareOptions share) =>
        $"home folders are on: /{share.Directory}/USER in the volume {share.Volume}, shared under the user's name, "
        + (share.UserQuota == 0 ? "without a limit" : $"with {StatusTables.Size(share.UserQuota)} each");

    private static async Task OffAsync(Invocation run)
    {
        if (await FindAsync(run) is not null) await run.SendAsync($"DELETE shares/{Share.HomesName}");
    }

    private async Task OnAsync(Invocation run)
    {
        var (quota, directory) = (_people.ReadQuota(run), run.Get(_directory) ?? "");
        if (await FindAsync(run) is not { } known)
        {
            var share = new ShareOptions { Name = Share.HomesName, Volume = run.Volume, Directory = directory, PerUser = true };
            var asked = new NewShare { Share = share with { TimeMachine = false, UserQuota = quota ?? 0 } };
            await AccessConsent.RequireAsync(run, $"POST volumes/{run.Volume}/shares/preview", asked, run.Get(_yes));
            SharingText.Warn((await run.AskAsync<ShareMade>($"POST volumes/{run.Volume}/shares", asked)).Warnings);
        }
        else if (directory.Length > 0 && directory.Trim('/') != known.Directory)
        {
            throw OperationException.Conflict($"the home folders are in /{known.Directory}", "run nasgate homes off first");
        }
        else if (quota is not null)
        {
            await run.SendAsync($"PATCH shares/{Share.HomesName}", new { Name = Share.HomesName, UserQuota = quota });
        }

        await ShowAsync(run);
    }
}
