namespace Gateway.Lab.Kernel;

/// <summary>Accounts of Samba's Active Directory, as its clients see them by ticket.</summary>
[TestFixture, Category("Lab")]
public sealed class DomainAccountTests
{
    private const string Server = $"//{LabDomain.Files}";

    [Test]
    public async Task They_have_names_shares_home_folders_and_quotas()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        using var domain = await LabDomain.CreateAsync(network);
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        await nasgate.AddUserAsync("ann");
        await nasgate.ShellAsync($"""
            {LabDomain.JoinLine}
            nasgate share add pay --write 'CORP\payroll'
            nasgate homes on
            nasgate quota set user bob@corp.test --hard 1M
            echo small >small; head -c 3M /dev/urandom >large
            """);
        var (ann, bob) = (domain.Kinit("ann"), domain.Kinit("bob"));

        var calls = $@"lookupnames CORP\\payroll bob@corp.test; lookupsids {LabDomain.Sid}-1105; lsaquery 12; dsroledominfo; getusername";
        Assert.That(
            await AsAsync(ann, $"rpcclient {LabDomain.Files} -c '{calls}'"),
            Does.Contain($"{LabDomain.Sid}-1106 (Domain Group").And.Contain($"{LabDomain.Sid}-1104 (User").And.Contain(@"CORP\staff (2)")
                .And.Contain("Domain DNS Name: corp.test").And.Contain("Machine Role = [3]").And.Contain("Account Name: ann, Authority Name: CORP"));

        Assert.That(await PutAsync(ann, "pay"), Does.Contain("putting file"));
        Assert.That(await PutAsync(bob, "pay"), Does.Contain("ACCESS_DENIED"));
        Assert.That(await AsAsync(ann, $"smbcacls {Server}/pay small"), Does.Contain(@"OWNER:CORP\ann").And.Contain(@"ACL:CORP\payroll:ALLOWED"));

        Assert.That(await PutAsync(ann, "files"), Does.Contain("ACCESS_DENIED"));
        await nasgate.ShellAsync(@"nasgate permission set / --write 'CORP\Domain Users' --recursive");
        foreach (var user in new[] { ann, bob }) Assert.That(await PutAsync(user, "files"), Does.Contain("putting file"));
        await AsAsync(ann, $@"smbcacls {Server}/files small --set 'ACL:CORP\ann:ALLOWED/0/FULL,ACL:CORP\staff:ALLOWED/0/READ'");
        Assert.That(await nasgate.ShellAsync("nasgate permission show /small"), Does.Contain(@"read: CORP\staff"));
        Assert.That(await AsAsync(bob, $"smbclient {Server}/files -c 'get small copy; put small'"), Does.Contain("getting file").And.Contain("ACCESS_DENIED"));

        Assert.That(await PutAsync(ann, "ann"), Does.Contain("putting file"));
        Assert.That(await nasgate.ShellAsync("nasgate audit --user ann@corp.test"), Does.Contain("/homes/ann@corp.test/small"));
        Assert.That(await PutAsync(bob, "homes", "large"), Does.Match("DISK_FULL|QUOTA_EXCEEDED"));

        domain.Administer("user", "delete", "ann");
        domain.Administer("user", "add", "ann", LabDomain.Password);
        Assert.That(await PutAsync(domain.Kinit("ann"), "ann"), Does.Contain("ACCESS_DENIED"));
        Assert.That(await nasgate.ShellAsync(@"nasgate share set pay --read 'CORP\payroll'; nasgate event list"), Does.Contain("belongs to another account"));

        // The output is asserted, also of a refusal.
        Task<string> AsAsync(string cache, string command) => nasgate.ShellAsync($"KRB5CCNAME={cache} {command} -s /dev/null -N --use-krb5-ccache={cache} 2>&1 || true");

        Task<string> PutAsync(string cache, string share, string file = "small") => AsAsync(cache, $"smbclient {Server}/{share} -c 'put {file}'");
    }
}
