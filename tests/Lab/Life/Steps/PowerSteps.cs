using System.Text.Json;
using Gateway.Lab.Life.World;

namespace Gateway.Lab.Life.Steps;

/// <summary>Machines are switched off and on, and their clocks are set.</summary>
internal sealed class PowerSteps(ClusterLife life)
{
    private static readonly string[] TornRows = ["they were not closed cleanly", "their file is truncated", "their files are damaged"];

    /// <summary>Long enough for the owner's upkeep to act on what it sees.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(25);

    // A certificate is renewed after 60 days, and ends after 365.
    private static readonly int[] WrongDays = [90, 400, 1, -1, -4000];

    public IEnumerable<LifeStep> All =>
    [
        new("cut-power", CutPowerAsync),
        new("interrupt-job", InterruptJobAsync),
        new("restart-all", RestartAllAsync),
        new("maintenance", MaintainAsync),
        new("move", MoveAsync) { SuitsOlderVersion = true },
        new("set-clock", () => SetClockAsync(isAtBoot: false)),
        new("boot-with-wrong-clock", () => SetClockAsync(isAtBoot: true)),
    ];

    private async Task CutPowerAsync()
    {
        var machine = await life.PickAsync(Duty.Owner);
        life.Site.PowerOff(machine);
        await ReturnWithRowsAsync(life, machine);
    }

    /// <summary>Starts a machine again after a power cut. It must use the rows that it has.</summary>
    public static async Task ReturnWithRowsAsync(ClusterLife life, Machine machine)
    {
        await life.EndureAsync();
        var process = life.Site.PowerOn(machine);
        await process.LineAsync("nasgate: ready", LabMachines.StepMax);
        if (process.Lines.FirstOrDefault(line => TornRows.Any(reason => line.Contains(reason, StringComparison.Ordinal))) is { } rebuild)
            throw new FindingException($"The rows of {machine} have not survived a power cut: {rebuild}");
    }

    private async Task InterruptJobAsync()
    {
        var owner = await life.Administrator.OwnerAsync();
        var before = NewestOf(await AwaitJobsAsync("the jobs are listed", _ => true));
        using var verifying = life.Site.Lab.Start(owner.Number, "verify");
        await AwaitJobsAsync("the verification has begun", jobs => NewestOf(jobs) > before);
        await verifying.KillAsync();
        life.Site.PowerOff(owner);
        await life.EndureAsync();
        await AwaitJobsAsync("the next owner has ended it", jobs =>
            NewestOf(jobs) > before && jobs.GetProperty("items")[0].GetProperty("verify").ValueKind == JsonValueKind.Object);
        life.Site.PowerOn(owner);

        Task<JsonElement> AwaitJobsAsync(string what, Func<JsonElement, bool> holds) => life.Administrator.AwaitAsync(what, ["job", "list"], holds);
        static long NewestOf(JsonElement jobs) => jobs.GetProperty("items").EnumerateArray().Select(job => job.GetProperty("id").GetInt64()).FirstOrDefault();
    }

    private Task RestartAllAsync()
    {
        life.Site.PowerOff(life.Administrator.Members);
        foreach (var machine in life.Administrator.Members.OrderBy(_ => life.Random.Next())) life.Site.PowerOn(machine);
        return life.Office.GoOnAsync();
    }

    private async Task MaintainAsync()
    {
        var machine = await life.PickAsync(Duty.Standby);
        await life.Administrator.RunAsync("machine", "maintenance", machine.Name, "on");
        life.Site.PowerOff(machine);
        await life.Office.WorkAsync(Outage);
        await life.Site.PowerOn(machine).LineAsync("nasgate: ready", LabMachines.StepMax);
        await life.Administrator.RunAsync("machine", "maintenance", machine.Name, "off");
    }

    private async Task MoveAsync()
    {
        var owner = await life.Administrator.OwnerAsync();
        var machine = await life.PickAsync(Duty.Standby, one => one != owner && !one.IsWitness);
        await life.Administrator.RunAsync("volume", "move", "files", "--to", machine.Name);
    }

    private async Task SetClockAsync(bool isAtBoot)
    {
        var machine = await life.PickAsync(Duty.Standby);
        var days = life.IsScripted ? WrongDays[0] : life.OneOf(WrongDays);
        life.Tell($"  by {days} days");
        if (isAtBoot) life.Site.PowerOff(machine);
        machine.Clock.Ahead = TimeSpan.FromDays(days);
        machine.IsFaulty = true;
        var process = isAtBoot ? life.Site.PowerOn(machine) : null;
        await life.Office.WorkAsync(Outage);
        machine.Clock.Ahead = TimeSpan.Zero;
        machine.IsFaulty = false;

        // As systemd does.
        if (process is { HasExited: true }) life.Site.PowerOn(machine);
    }
}
