namespace Gateway.Lab.Faults;

/// <summary>Three machines in Samba's Active Directory.</summary>
[TestFixture, Category("Faults")]
public sealed class DomainClusterTests : DomainFixture
{
    [Test]
    public async Task Tickets_work_through_rotations_a_failover_and_the_loss_of_the_controller()
    {
        await CreateAsync();
        await Machines.ShellAsync(1, LabDomain.JoinLine);
        var (ann, users) = (Domain.Kinit("ann"), await Machines.RunAsync(1, "user", "list"));
        Assert.That(Lists(ann));

        await Machines.GrowAsync();
        await AwaitListsAsync(ann);
        var bob = await RotateUnderLoadAsync(ann);

        await Domain.StopAsync();
        var lost = await Machines.OwnerAsync();
        Machines.PowerOff(lost);
        var standby = 1 + 2 + 3 - lost - await Machines.OwnerAsync();
        await AwaitListsAsync(ann);
        await RefusesAsync("status", "name server", machine: standby);
        await Machines.AwaitAlertAsync(standby, "DomainUnreachable");
        await Machines.RunAsync(standby, "domain", "block", "ann");
        await AwaitListsAsync(ann, wanted: false);
        await RefusesAsync("rotate", "name server", machine: standby);
        Assert.That(Lists(bob));

        await Domain.StartAsync();
        await Machines.RunAsync(standby, "domain", "rotate");
        await Machines.AwaitAsync(standby, ["domain", "status"], domain => $"{domain.GetProperty("blocked")}".Contains($"{LabDomain.Ann}", StringComparison.Ordinal));
        Assert.That(Lists(Domain.Kinit("bob")));

        await RefusesAsync("leave", "nothing was changed", "no", standby);
        await Machines.RunAsync(standby, "domain", "leave", "--yes");
        await AwaitListsAsync(bob, wanted: false);
        Assert.That((Lists(null), await Machines.RunAsync(standby, "user", "list")), Is.EqualTo((true, users)));

        await Machines.ShellAsync(standby, $"{LabDomain.JoinLine} --replace");
        await AwaitListsAsync(Domain.Kinit("bob"));
        Assert.That(Lists(Domain.Kinit("ann")), Is.False, "she is still blocked");
    }

    // No logon may fail, with an old ticket or with one of that very moment. Returns bob's tickets.
    private async Task<string> RotateUnderLoadAsync(string old)
    {
        var rotating = Task.WhenAll(Enumerable.Range(2, 2).Select(machine => Machines.ShellAsync(machine, "for i in 1 2 3; do nasgate domain rotate; done")));
        string fresh;
        do Assert.That((Lists(old), Lists(fresh = Domain.Kinit("bob"))), Is.EqualTo((true, true)), () => Machines.Tails);
        while (!rotating.IsCompleted);

        await rotating;
        Assert.That(await Machines.RunAsync(1, "domain", "status"), Does.Match("open with key [4-7]"));
        return fresh;
    }
}
