namespace Gateway.Lab.Life.Steps;

/// <summary>Links are cut, switch ports lose frames, and addresses change.</summary>
internal sealed class NetworkSteps(ClusterLife life)
{
    private static readonly string[] NetworkAlerts = ["LinkCut", "WritesBlocked", "OwnerSilent"];

    public IEnumerable<LifeStep> All =>
    [
        new("cut-cluster-link", CutClusterLinkAsync),
        new("cut-client-link", CutClientLinkAsync),
        new("cut-between", CutBetweenAsync),
        new("cut-relay", () => life.Protection is null && life.Administrator.Members is { Count: 3 } all && !all.Exists(one => one.IsWitness), CutRelayAsync),
        new("drop-large-frames", () => EndureBadPortAsync(machine => life.Site.Lab.DropLargeFrames(machine))),
        new("drop-one-way", () => EndureBadPortAsync(machine => life.Site.Lab.DropFrames(machine, DrawDirection()))),
        new("change-address", ChangeAddressAsync),
        new("change-subnet", ChangeSubnetAsync),
    ];

    private async Task CutClusterLinkAsync()
    {
        var machine = await life.PickAsync(Duty.Owner);
        life.Site.SetClusterLink(machine, isUp: false);
        machine.IsFaulty = true;
        await life.EndureAsync();
        life.Site.SetClusterLink(machine, isUp: true);
        machine.IsFaulty = false;
    }

    private async Task CutClientLinkAsync()
    {
        var machine = await life.PickAsync(Duty.Owner, one => !one.IsWitness);
        life.Site.SetClientLink(machine, isUp: false);
        machine.IsFaulty = true;
        await life.EndureAsync();
        life.Site.SetClientLink(machine, isUp: true);
        machine.IsFaulty = false;
    }

    private Direction DrawDirection() => life.IsScripted ? Direction.ToMachine : life.OneOf([Direction.ToMachine, Direction.FromMachine]);

    private async Task EndureBadPortAsync(Action<int> spoil)
    {
        var machine = await life.PickAsync(Duty.Owner);

        // A small write would block the journal's connection, and with it the heartbeats. A large one blocks only itself.
        await life.Office.WhileIdleAsync(() =>
        {
            spoil(machine.Number);
            machine.IsFaulty = true;
            return life.Office.StoreAsync("large", 1);
        });
        await life.Office.RemoveAsync("large");
        await life.EndureAsync();
        life.Site.Lab.MendPort(machine.Number);
        machine.IsFaulty = false;
        await life.Administrator.SettleAsync();

        // A machine that was cut off may be the only one that still blames the network.
        foreach (var asked in life.Administrator.DataMachines)
        {
            await life.Administrator.AwaitAsync(
                "no alert blames the network", ["alert", "list"],
                alerts => !Array.Exists(NetworkAlerts, rule => alerts.GetRawText().Contains(rule, StringComparison.Ordinal)), asked);
        }
    }

    private async Task CutBetweenAsync()
    {
        var one = await life.PickAsync(Duty.Owner);
        var other = life.OneOf(life.Administrator.Members.Where(machine => machine != one));
        life.Tell($"  and {other}");
        life.Site.Divert(one, other, receiver: null);
        life.Site.Divert(other, one, receiver: null);
        await life.EndureAsync();
        life.Site.EndDiversions();
    }

    private async Task CutRelayAsync()
    {
        // After an earlier fault, the owner sends directly for up to a minute.
        for (var tries = 1; await StoreEverywhereAsync() > 1.5; tries++)
        {
            if (tries == 8) throw new FindingException("The owner sends large writes twice.");
            await life.Office.WorkAsync(TimeSpan.FromSeconds(10));
        }

        var owner = await life.Administrator.OwnerAsync();
        var others = life.Administrator.Members.FindAll(machine => machine != owner);
        life.Site.Divert(others[0], others[1], receiver: null);
        life.Site.Divert(others[1], others[0], receiver: null);
        await StoreEverywhereAsync();
        life.Site.EndDiversions();
        await life.Administrator.VerifyAsync();
        await life.Office.RemoveAsync("relayed");
    }

    // Returns how often the content has left the owner.
    private async Task<double> StoreEverywhereAsync()
    {
        const int mebibytes = 32;
        var owner = await life.Administrator.OwnerAsync();
        var sent = -life.Site.CountSent(owner);
        await life.Office.StoreAsync("relayed", mebibytes);
        sent += life.Site.CountSent(owner);
        await life.Administrator.AwaitAsync("all nodes have the file", ["volume", "show", "files"], volume => volume.GetProperty("nodes").EnumerateArray()
            .All(node => node.GetProperty("owedSlices").GetInt64() == 0 && node.GetProperty("pendingBytes").GetInt64() < 1 << 20));
        return (double)sent / (mebibytes << 20);
    }

    private async Task ChangeAddressAsync()
    {
        var machine = await life.PickAsync(Duty.Standby);
        life.Site.PowerOff(machine);
        life.Site.Renumber(machine);
        await life.Site.PowerOn(machine).LineAsync("nasgate: ready", LabMachines.StepMax);
    }

    private async Task ChangeSubnetAsync()
    {
        var members = life.Administrator.Members;
        var founder = await life.PickAsync(Duty.Standby, machine => !machine.IsWitness);
        life.Site.PowerOff(members);
        life.Site.ChangeSubnet();
        var addresses = string.Join(',', members.Select(machine => $"{machine.Name}={life.Site.Renumber(machine)}"));
        var others = members.Where(machine => machine != founder).Select(machine => life.Site.PowerOn(machine)).ToList();
        foreach (var other in others) await other.LineAsync("nasgate: waiting for the cluster", LabMachines.StepMax);
        life.Site.Boot(founder);
        await life.Administrator.RunOnAsync(founder, "recover", "--from", addresses);
        life.Site.PowerOn(founder);
        await life.Office.GoOnAsync();
    }
}
