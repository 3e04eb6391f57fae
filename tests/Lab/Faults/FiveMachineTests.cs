namespace Gateway.Lab.Faults;

/// <summary>A spread volume grows to five machines, and shrinks to one.</summary>
[TestFixture, Category("Faults")]
public sealed class FiveMachineTests : SpreadMachinesFixture
{
    [Test]
    public async Task Five_machines_survive_two_failures_and_become_one_again()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "3", "--yes");
        var token = await InviteAsync(machines, 1);
        await machines.JoinAsync(4, token);
        await machines.JoinAsync(5, token);
        await machines.AwaitAsync(1, ["volume", "set", "files", "--voters", "5"], _ => true);
        await machines.ShellAsync(1, $"{Content} | nasgate file put /before");
        await AwaitVotersAsync(machines, 1, 5);
        await machines.AwaitAsync(1, ["volume", "show", "files"], volume =>
            volume.TryGetProperty("layout", out var layout) && layout.GetProperty("journalSurvives").GetInt32() == 2 && layout.GetProperty("survives").GetInt32() == 2);

        machines.PowerOff(1);
        machines.PowerOff(2);
        await CompareAsync(machines, 5, "before");
        await machines.ShellAsync(5, $"{Content} | nasgate file put /after");

        await RemoveAsync(1);
        await RemoveAsync(2);
        await AwaitVotersAsync(machines, 5, 3);
        await machines.RunAsync(5, "volume", "set", "files", "--protect", "1", "--voters", "1", "--yes");
        await RemoveAsync(3);
        await RemoveAsync(4);
        foreach (var machine in (int[])[3, 4, 5]) machines.PowerOff(machine);
        await machines.UpAsync(5);
        await CompareAsync(machines, 5, "before after");

        async Task RemoveAsync(int machine)
        {
            await machines.AwaitAsync(5, ["machine", "remove", LabMachines.NameOf(machine), "--yes", "--no-wait"], _ => true);
            await machines.AwaitAsync(5, ["machine", "list"], list => list.GetProperty("machines").GetArrayLength() == 5 - machine);
        }
    }
}
