using System.CommandLine;
using Gateway.Administration.Api;
using Gateway.Administration.Importing;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The command <c>import</c>.</summary>
internal sealed class ImportCommand(Verbs verbs)
{
    private readonly Option<string[]> _exports = Verbs.Option<string[]>("--exports", "a copy of /etc/exports; repeatable", "FILE");
    private readonly Option<string> _smbConf =
        Verbs.Option<string>("--smb-conf", "a copy of smb.conf, or the output of testparm -s", "FILE");
    private readonly Option<bool> _dryRun = Verbs.Option<bool>("--dry-run", "show what would be made, and make nothing");
    private readonly Option<bool> _force = Verbs.Option<bool>("--force", "also make what would lose a restriction");
    private readonly Option<bool> _strict = Verbs.Option<bool>("--strict", "exit with 1 if a share or an export is left out");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    private readonly Option<string> _root = Verbs.Option<string>(
        "--root", "the directory of the other server that is the root of the volume; the default is the deepest above all", "PATH");

    public Command Import() => verbs.Make(
        "import", "Make the shares and exports of a Samba or an NFS server",
        [_exports, _smbConf, _root, _dryRun, _force, _strict, _yes, verbs.Volume, verbs.Json], RunAsync);

    // A pipe has no length, so the limit is on what is read.
    private static string ReadText(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var letters = new char[ConfigText.LettersMax + 1];
            var count = reader.ReadBlock(letters);
            return count < letters.Length ? new string(letters, 0, count) : throw new SettingException($"{path} is too large");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new SettingException($"'{path}' cannot be read: {error.Message}");
        }
    }

    private static IEnumerable<string> Describe(ImportReport report) =>
        report.Items.SelectMany(Describe).Prepend($"{report.Root} of the other server is the root of the volume.");

    private static IEnumerable<string> Describe(ImportStep step) => step.State == ImportState.Exists
        ? [$"{step.Kind} {step.Name}: exists, and is left as it is"]
        :
        [
            $"{step.Kind} {step.Name}: "
                + (step.State == ImportState.Skipped ? "NOT made" : $"{ApiJson.NameOf(step.State)}, directory {step.Directory}"),
            .. step.Problems.Select(problem => $"  problem: {problem}"),
            .. step.State == ImportState.Skipped ? [] : step.Details.Select(line => $"  {line}"),
            .. step.Notes.Select(note => $"  note: {note}"),
        ];

    private async Task RunAsync(Invocation run)
    {
        var (exports, smbConf) = (run.Get(_exports) ?? [], run.Get(_smbConf));
        if (exports.Length == 0 && smbConf is null) throw new SettingException("give --exports FILE, --smb-conf FILE, or both");

        var request = new ImportRequest(
            string.Join('\n', exports.Select(ReadText)), smbConf is null ? "" : ReadText(smbConf), run.Get(_root), Force: run.Get(_force));
        var report = await run.AskAsync<ImportReport>($"POST volumes/{run.Volume}/import", request with { DryRun = true });
        if (!run.Get(_dryRun) && report.Items.Any(step => step.State == ImportState.New))
        {
            if (!run.Get(_yes)) await ConfirmAsync(run, report);
            report = await run.AskAsync<ImportReport>($"POST volumes/{run.Volume}/import", request);
        }

        run.Report(report, Describe(report));
        var skipped = report.Items.Count(step => step.State == ImportState.Skipped);
        run.HasFailed = skipped > 0 && run.Get(_strict);
        if (run.IsJson) return;

        if (skipped > 0) SharingText.Warn([$"{skipped} left out; their folders keep their permissions"]);
        SharingText.Warn(report.Warnings);
    }

    private static async Task ConfirmAsync(Invocation run, ImportReport plan)
    {
        foreach (var line in Describe(plan)) await Console.Error.WriteLineAsync(PlainText.Of(line));
        if (!Consent.Ask("Make those that are new?", run.Input, Console.Error))
            throw new SettingException("nothing was changed; --yes confirms it in a script");
    }
}
