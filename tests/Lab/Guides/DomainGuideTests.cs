using Gateway.Lab.Faults;

namespace Gateway.Lab.Guides;

/// <summary>Runs the commands of the two pages on domains, on joined machines in Samba's Active Directory.</summary>
[TestFixture, Category("Lab")]
public sealed class DomainGuideTests : DomainFixture
{
    private const string WithPassword = $" --password-stdin <<< {LabDomain.Password}\n";

    [Test]
    public async Task A_cluster_joins_uses_the_accounts_and_imports_a_keytab()
    {
        var (domain, accounts) = (new OperatePage("domain"), new OperatePage("domain-accounts"));
        await CreateAsync();
        await Machines.GrowAsync();

        await Machines.ShellAsync(2, accounts.Take("--remove everyone") + domain.Take("domain join", "\n", WithPassword));
        await Machines.ShellAsync(2, domain.Take("alias add", "\n", WithPassword));
        var ann = Domain.Kinit("ann");
        Assert.That(Lists(ann), Is.False);
        await Machines.ShellAsync(3, accounts.Take("--recursive"));
        await AwaitListsAsync(ann);

        // The lab's groups have other names.
        await Machines.ShellAsync(3, accounts.Take("Sales", @"\sales", @"\payroll", @"\it", @"\staff") + accounts.Take("Setup") + accounts.Take("Domain Admins"));
        Assert.That(await Machines.RunAsync(1, "permission", "explain", "/Sales", "bob@corp.test"), Does.Contain("may only read"));
        foreach (var line in domain.Take("block").Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            await Machines.ShellAsync(2, line);
            await AwaitListsAsync(Domain.Kinit("ann"), wanted: line.Contains("unblock", StringComparison.Ordinal));
        }

        // The controller makes the keytab, in the place of kadmin.
        await Machines.RunAsync(2, "domain", "leave", "--yes");
        await Machines.ShellAsync(2, domain.Take("keytab import", "files.keytab", Domain.ExportKeytab()));
        await AwaitListsAsync(Domain.Kinit("bob"));
        Assert.That(domain.Unused.Concat(accounts.Unused), Is.Empty);
    }
}
