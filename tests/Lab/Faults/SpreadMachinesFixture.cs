using System.Text.Json;

namespace Gateway.Lab.Faults;

/// <summary>Steps of tests in which joined machines have a spread volume.</summary>
public abstract class SpreadMachinesFixture
{
    /// <summary>Large enough for a slice.</summary>
    private protected const string Content = "seq 1 30000";

    private protected static void Erase(LabMachines machines, int machine)
    {
        machines.PowerOff(machine);
        Directory.Delete(machines.DataOf(machine), recursive: true);
    }

    private protected static async Task<string> InviteAsync(LabMachines machines, int machine)
    {
        await machines.AwaitAsync(machine, ["file", "list", "/"], _ => true);
        return await machines.InviteAsync(machine);
    }

    private protected static async Task CompareAsync(LabMachines machines, int machine, string files)
    {
        await machines.AwaitAsync(machine, ["file", "list", "/"], _ => true);
        await machines.ShellAsync(machine, $"for file in {files}; do nasgate file get /$file | cmp - <({Content}); done");
    }

    private protected static async Task AwaitWholeAsync(LabMachines machines, params int[] all)
    {
        await machines.SettleAsync(all);

        // Only the owner shows the layout.
        var list = (await machines.AskAsync(all[0], "machine", "list")).GetProperty("machines").EnumerateArray();
        var owner = list.Single(one => one.GetProperty("serves").GetArrayLength() > 0).GetProperty("name").GetString();
        await AwaitLayoutAsync(machines, all.Single(one => LabMachines.NameOf(one) == owner), survives: 1, nodes: all.Length, isCoded: true);
        await machines.AwaitAsync(all[0], ["verify"], verified => verified.GetProperty("clean").GetBoolean());
    }

    private protected static Task AwaitVotersAsync(LabMachines machines, int machine, int voters) => machines.AwaitAsync(machine, ["machine", "list"], list =>
        list.GetProperty("machines").EnumerateArray().Count(one => one.GetProperty("etcd").GetString() is "voter" or "leader") == voters);

    private protected static Task AwaitLayoutAsync(LabMachines machines, int machine, int survives, int nodes, bool isCoded) => machines.AwaitAsync(
        machine, ["volume", "show", "files"], volume => volume.TryGetProperty("layout", out var layout) && layout.ValueKind == JsonValueKind.Object
            && layout.GetProperty("isCurrent").GetBoolean() && layout.GetProperty("work").ValueKind == JsonValueKind.Null
            && layout.GetProperty("survives").GetInt32() == survives && layout.GetProperty("nodes").GetArrayLength() == nodes
            && layout.GetProperty("codedBytes").GetInt64() > 0 == isCoded);
}
