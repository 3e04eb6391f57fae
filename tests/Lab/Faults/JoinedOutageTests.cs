namespace Gateway.Lab.Faults;

/// <summary>A joined cluster loses all power, or has a machine switched off for maintenance.</summary>
[TestFixture, Category("Faults")]
public sealed class JoinedOutageTests : JoinedClusterFixture
{
    [Test]
    public async Task AllMachines_lose_power_and_come_back_in_any_order()
    {
        await GrowUnderLoadAsync(withWitness: false);
        foreach (var order in (int[][])[[3, 2, 1], [1, 3, 2], [2, 1, 3]])
        {
            foreach (var machine in order) Machines.PowerOff(machine);
            Machines.PowerOn(order[0]);
            await Machines.AwaitPortAsync(order[0]);
            Machines.PowerOn(order[1]);
            await ProgressAsync();
            await Machines.UpAsync(order[2]);
            await Machines.SettleAsync(1, 2, 3);
        }

        await CompareAsync(1);
    }

    [Test]
    public async Task A_standby_forwards_the_first_request_to_an_owner_that_lost_power()
    {
        await Machines.CreateAsync();
        await MoveAndUploadAsync("before");
        Machines.PowerOff(2);
        await Machines.UpAsync(2);
        await MoveAndUploadAsync("after");

        async Task MoveAndUploadAsync(string file)
        {
            await Machines.MoveAsync("files", 2);
            await Machines.ShellAsync(1, $"seq 30000 | nasgate file put /{file}");
        }
    }

    [Test]
    public async Task Maintenance_with_a_small_witness_keeps_the_history()
    {
        var witness = Machines.Directory.MountSmall(LabMachines.NameOf(3), 600);
        await Machines.CreateAsync(withWitness: true);
        var (small, large) = (Machines.Directory["small"], Machines.Directory["large"]);
        await Machines.ShellAsync(1, $"""
            head -c 5M /dev/urandom > {small}
            head -c 150M /dev/urandom > {large}
            nasgate file put /deleted < {small}
            nasgate file put /large < {large}
            """);
        var before = $"{TimeProvider.System.GetUtcNow():yyyy-MM-ddTHH:mm:ssZ}";
        await Machines.RunAsync(1, "file", "remove", "/deleted");

        // Less than a ninth of the files.
        var nodes = (await Machines.AskAsync(1, "history"))[0].GetProperty("nodes").EnumerateArray();
        var available = nodes.Single(node => node.GetProperty("role").GetString() == "witness").GetProperty("availableBytes").GetInt64();
        await Machines.RunAsync(1, "machine", "maintenance", "m2", "on");
        HostCommand.Run("fallocate", "-l", $"{available - (8 << 20)}", Path.Combine(witness, "filler"));
        Machines.PowerOff(2);
        await Machines.AwaitAsync(1, ["history"], volumes => volumes[0].GetProperty("availableBytes").GetInt64() <= 8 << 20);

        // The history is asked for space before a change is refused.
        var (code, output) = await Machines.TryAsync(1, "file", "put", "/more", "--from", large);
        Assert.That(code, Is.Not.Zero, output);
        Assert.That(output, Does.Match("space|full"));
        await Machines.ShellAsync(1, $"nasgate file get /deleted --at {before} | cmp - {small}");
    }
}
