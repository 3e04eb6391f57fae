using Gateway.Lab.Life.World;

namespace Gateway.Lab.Life.Steps;

/// <summary>Machines come and go.</summary>
internal sealed class MemberSteps(ClusterLife life)
{
    private const int MembersMin = 3;
    private const int MembersMax = 5;

    public IEnumerable<LifeStep> All =>
    [
        new("join", () => Members.Count < MembersMax, () => Administrator.JoinAsync(life.Buy())),
        new("remove", () => Members.Count > MembersMin, () => RemoveAsync(isDead: false)),
        new("remove-dead", () => Members.Count > MembersMin, () => RemoveAsync(isDead: true)),
        new("reinstall", ReinstallAsync),
        new("remove-and-rejoin", RemoveAndRejoinAsync),
        new("upgrade", () => life.RunsOlderVersion, UpgradeAsync) { SuitsOlderVersion = true },
        new("recover", EachMachineHasAllContent, RecoverAsync),
    ];

    private Administrator Administrator => life.Administrator;

    private List<Machine> Members => Administrator.Members;

    private bool EachMachineHasAllContent() =>
        Members.Count == MembersMin && life.Protection is null or "3" && Members.TrueForAll(machine => machine.AddedDisks.Count == 0);

    private async Task RemoveAsync(bool isDead)
    {
        var machine = await life.PickAsync(Duty.Owner);
        if (isDead) await LoseAsync(machine);
        await Administrator.RemoveAsync(machine);
        life.Site.Scrap(machine);
    }

    private async Task ReinstallAsync()
    {
        var machine = await life.PickAsync(Duty.Standby);
        await LoseAsync(machine);
        await ReinstallAsync(life, machine);
    }

    private async Task RemoveAndRejoinAsync()
    {
        var machine = await life.PickAsync(Duty.Standby);
        await LoseAsync(machine);
        await Administrator.AwaitOfflineAsync(machine);
        await Administrator.RemoveAsync(machine);
        await life.Office.GoOnAsync();
        life.Site.RemoveAddedDisks(machine);
        life.Site.ReplaceDisk(machine, life.DrawDiskSize());
        await Administrator.JoinAsync(machine);
    }

    /// <summary>Installs a machine again, with its name and address.</summary>
    public static async Task ReinstallAsync(ClusterLife life, Machine machine)
    {
        life.Site.ReplaceDisk(machine, life.DrawDiskSize());
        await life.Office.GoOnAsync();
        await life.Administrator.AwaitOfflineAsync(machine);
        await life.Administrator.JoinAsync(machine);
    }

    private async Task LoseAsync(Machine machine)
    {
        life.Site.PowerOff(machine);
        await life.EndureAsync();
    }

    private async Task UpgradeAsync()
    {
        // The older version refuses a maintenance while a volume returns to the machine before.
        Machine? upgraded = null;
        foreach (var machine in Members.OrderBy(_ => life.Random.Next()).ToList())
        {
            life.Tell($"  {machine}");
            string[] maintenance = ["machine", "maintenance", machine.Name, "on"];
            await (upgraded is null ? Administrator.RunAsync(maintenance) : Administrator.RunOnAsync(upgraded, maintenance));
            life.Site.PowerOff(machine);
            life.Site.Lab.Programs.Remove(machine.Number);
            await life.Site.PowerOn(machine).LineAsync("nasgate: ready", LabMachines.StepMax);
            await Administrator.RunAsync("machine", "maintenance", machine.Name, "off");
            await Administrator.SettleAsync();
            await life.Office.GoOnAsync();
            if (!machine.IsWitness) upgraded = machine;
        }

        // After the power cut, the older gateway of the last machine stays announced until its lease ends.
        await Administrator.AwaitOneVersionAsync();
    }

    // The last machine may lack the writes of the last moments, so there are none.
    private async Task RecoverAsync()
    {
        var last = await life.PickAsync(Duty.Standby, machine => !machine.IsWitness);
        var lost = Members.FindAll(machine => machine != last);
        await life.Office.WhileIdleAsync(async () =>
        {
            await Administrator.SettleAsync();
            await Administrator.VerifyAsync();
            life.Site.PowerOff(Members);
            Members.RemoveAll(lost.Contains);
            life.Site.Boot(last);
            await Administrator.RunOnAsync(last, "recover", "--from", last.Name, "--yes");
            life.Site.PowerOn(last);
            await life.Office.CompareAsync();
        });
        await life.Office.GoOnAsync();
        foreach (var machine in lost)
        {
            life.Site.ReplaceDisk(machine, life.DrawDiskSize());
            await Administrator.JoinAsync(machine);
        }
    }
}
