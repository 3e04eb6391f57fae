using Gateway.Lab.Life.World;

namespace Gateway.Lab.Life.Steps;

/// <summary>Virtual machines are restored from snapshots, and copied.</summary>
internal sealed class CopySteps(ClusterLife life)
{
    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(15);

    public IEnumerable<LifeStep> All =>
        [new("roll-back", RollBackAsync), new("clone", () => life.Administrator.Members.Exists(CanBeCloned), CloneAsync)];

    private string Image => life.Site.Lab.Directory["snapshot.image"];

    // In the lab, the copy would find the added disks of the original at their paths.
    private static bool CanBeCloned(Machine machine) => machine is { IsWitness: false, AddedDisks.Count: 0 };

    // The manual allows this while all other machines run, and the machine serves no volume.
    private async Task RollBackAsync()
    {
        var owner = await life.Administrator.OwnerAsync();
        var machine = await life.PickAsync(Duty.Standby, one => one != owner);
        machine.Disk.SaveAs(Image);
        await life.Office.WorkAsync(TimeSpan.FromSeconds(5));

        // A write that only the machine and the owner have would be left with one copy, and that is to be expected.
        await life.Office.WhileIdleAsync(async () =>
        {
            await life.Administrator.VerifyAsync();
            life.Site.PowerOff(machine);
        });
        machine.Disk.RestoreFrom(Image);
        await life.Site.PowerOn(machine).LineAsync("nasgate: ready", LabMachines.StepMax);
    }

    private async Task CloneAsync()
    {
        var original = await life.PickAsync(Duty.Owner, CanBeCloned);
        var copy = life.Buy();
        original.Disk.SaveAs(Image);
        copy.Disk.RestoreFrom(Image);
        life.Site.Lab.Addresses[copy.Number] = life.Site.Lab.Addresses[original.Number];
        await life.Administrator.SettleAsync();

        // Both have one IP address. At worst, one of the others reaches the copy, the rest the original, and the clients each in turn.
        var others = life.Administrator.Members.FindAll(machine => machine != original);
        var misled = life.OneOf(others);
        foreach (var other in others) life.Site.Divert(other, original, other == misled ? copy : original);
        life.Site.PowerOn(copy);
        foreach (var receiver in new[] { copy, original, copy, original })
        {
            life.Site.DivertClients(receiver);
            await life.Office.GoesOnAsync(TurnMax);
        }

        life.Site.Scrap(copy);
        life.Site.EndDiversions();
        await life.Office.GoOnAsync();
    }
}
