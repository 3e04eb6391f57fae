namespace Gateway.Lab.Life.Steps;

/// <summary>Links are cut, and addresses change.</summary>
internal sealed class NetworkSteps(ClusterLife life)
{
    public IEnumerable<LifeStep> All =>
    [
        new("cut-cluster-link", CutClusterLinkAsync),
        new("cut-client-link", CutClientLinkAsync),
        new("cut-between", CutBetweenAsync),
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
