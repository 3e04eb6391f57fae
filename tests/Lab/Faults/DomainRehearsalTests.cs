namespace Gateway.Lab.Faults;

/// <summary>A member of Samba's Active Directory, and its restore on the same network.</summary>
[TestFixture, Category("Faults")]
public sealed class DomainRehearsalTests : DomainFixture
{
    [Test]
    public async Task A_rehearsal_leaves_the_domain_alone_and_takes_the_account_when_it_is_resumed()
    {
        await CreateAsync();
        var (backup, key) = (Machines.Directory["backup"], Machines.Directory["key"]);

        // The new keys change no file, and must reach the backup all the same.
        await Machines.ShellAsync(1, $"""
            {LabDomain.JoinLine}
            nasgate backup add {backup}
            nasgate backup key > {key}
            nasgate backup sync
            nasgate domain rotate
            nasgate backup sync
            """);

        // The controller is also the name server, so this counts searches for it too.
        await Machines.ShellAsync(2, $"nft 'table ip sent {{ chain out {{ type filter hook output priority 0; ip daddr {LabDomain.Address} counter; }}; }}'");
        Machines.Environments[2] = Machines.Environments[1];
        await Machines.RunAsync(2, "backup", "restore", backup, "--key-file", key);
        await Machines.UpAsync(2, "--listen", "0.0.0.0");
        await Machines.AwaitAlertAsync(2, "rehearsal");
        var rehearsal = LabMachines.AddressOf(2);
        Assert.That((Lists(null, address: rehearsal), Lists(Domain.Kinit("ann"), address: rehearsal)), Is.EqualTo((true, false)));
        Assert.That(await Machines.RunAsync(2, "domain", "status"), Does.Contain("rehearsal").And.Contain("backup resume"));
        await RefusesAsync("rotate", "in no domain", machine: 2);
        Assert.That((await Machines.TryAsync(2, "check")).Output, Does.Contain("rehearsal"));
        Assert.That(ReadCounter(), Does.Contain("packets 0 "));
        Assert.That(Lists(Domain.Kinit("bob")), () => Machines.Tails);
        await Machines.RunAsync(1, "domain", "status");

        Machines.PowerOff(1);
        await Machines.RunAsync(2, "backup", "resume", "--yes");
        Assert.That(await Machines.OwnerAsync(), Is.EqualTo(2));
        await AwaitListsAsync(Domain.Kinit("ann"));
        await Machines.RunAsync(2, "domain", "rotate");
        Assert.That(Lists(Domain.Kinit("bob")), () => Machines.Tails);
        Assert.That(ReadCounter(), Does.Not.Contain("packets 0 "), "the counter sees what is sent to the controller");
    }

    private string ReadCounter() => HostCommand.Run("ip", [.. Machines.PrefixOf(2).Skip(1), "nft", "list table ip sent"]);
}
