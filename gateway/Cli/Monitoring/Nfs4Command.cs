using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli.Monitoring;

/// <summary><c>setting set nfs4</c> and <c>setting show nfs4</c>.</summary>
internal sealed class Nfs4Command(Verbs verbs)
{
    public const string Name = "nfs4";

    private const string Consequence =
        $"{Name} is on, so new mounts of Linux get version 4.2. setfacl fails there: use nfs4_setfacl, or mount with vers=3.";

    private const string Question = "Clients that have mounted with NFS version 4 will get errors until they mount again, and lose "
        + "what they have not saved. Unmount them first; nasgate clients lists them. Go on?";

    private readonly Argument<string> _state = Verbs.Argument("STATE", "on or off").AcceptOnlyFromAmong("on", "off");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");
    private readonly Option<TimeSpan?> _silence =
        ValueOptions.Duration("--silence", "how long a client that is cut off keeps its locks: from 15s to 1d; 90s at first");

    public static async Task ShowAsync(Invocation run)
    {
        var setting = await run.AskAsync<Nfs4Setting>($"GET settings/nfs4");
        var silence = DurationText.Format(TimeSpan.FromSeconds(setting.SilenceSeconds ?? 0));
        run.Report(
            new { Name, setting.On, Value = new { setting.SilenceSeconds } },
            setting.On ? [$"{Name} is on", $"A client that is cut off keeps its locks for {silence}."] : [$"{Name} is off"]);
    }

    public Command Make() => verbs.Change(
        Name, "Serve NFS version 4.1 and 4.2 too", [_state, _silence, _yes], SetAsync,
        run => run.Get(_state) == "on" ? Consequence : $"{Name} is off");

    private async Task SetAsync(Invocation run)
    {
        var isOn = run.Get(_state) == "on";
        var needsConsent = !isOn && !run.Get(_yes) && (await run.AskAsync<Nfs4Setting>($"GET settings/nfs4")).On;
        if (needsConsent && !Consent.Ask(Question, run.Input, Console.Error))
            throw new SettingException("nothing was changed; --yes does it without asking", ErrorCode.Conflict);

        await run.SendAsync($"PUT settings/nfs4", new Nfs4Setting(isOn, (long?)run.Get(_silence)?.TotalSeconds));
    }
}
