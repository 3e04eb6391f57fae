namespace Gateway.Lab.Faults;

/// <summary>The machines of a joined cluster fail one after the other, and one is replaced, while a kernel client writes.</summary>
[TestFixture, Category("Faults")]
public sealed class JoinedClusterTests : JoinedClusterFixture
{
    [Test]
    public async Task Any_machine_loses_power_and_one_is_replaced([Values] bool withWitness)
    {
        await GrowUnderLoadAsync(withWitness);
        int[] all = [1, 2, 3];
        foreach (var machine in all)
        {
            Machines.PowerOff(machine);
            await ProgressAsync();
            await Machines.UpAsync(machine);
            await Machines.SettleAsync(all);
        }

        // The first machine, which has founded the cluster, is not needed afterwards. With a witness it is removed while it is dead.
        if (withWitness) Machines.PowerOff(1);
        await ProgressAsync();
        await Machines.RunAsync(2, "machine", "remove", "m1", "--yes");
        await Machines.JoinAsync(4, await Machines.InviteAsync(2), inviter: 2);
        await Machines.SettleAsync(2, 3, 4);
        if (withWitness) Machines.PowerOn(1);
        Assert.That(await Machines[1].EndAsync(LabMachines.StepMax), Is.Zero, () => Machines.Tails);
        Assert.That(Machines[1].Tail, Does.Contain("was removed from its cluster"));

        Machines.PowerOff(2);
        await ProgressAsync();
        await Machines.UpAsync(2);
        await Machines.SettleAsync(2, 3, 4);
        await CompareAsync(4);
    }
}
