namespace Gateway.Lab.Kernel;

/// <summary>Accounts of an old Active Directory. The expected ids are those of libsss_idmap 2.8.</summary>
[TestFixture, Category("Lab")]
public sealed class HighRidTests
{
    [Test]
    public async Task They_count_everywhere_with_the_ids_of_SSSD()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        using var domain = await LabDomain.CreateAsync(network);
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        domain.Add("user", "hugh", 250_001);
        domain.Add("user", "ida", 5_000_001);
        domain.Add("group", "late", 7_000_002);
        domain.Administer("group", "addmembers", "late", "hugh");
        await nasgate.ShellAsync($"{LabDomain.JoinLine}\nnasgate homes on; echo small >small; head -c 3M /dev/urandom >large");
        var (hugh, ida) = (domain.Kinit("hugh"), domain.Kinit("ida"));

        // The slice of ida is first met in a ticket, and that of the group in a search.
        Assert.That(await AsAsync(ida, "smbclient", "/homes -c 'put small'"), Does.Contain("putting file"));
        await nasgate.ShellAsync(@"nasgate share add new --write 'CORP\late'; nasgate quota set user hugh@corp.test --hard 1M");
        Assert.That(
            await nasgate.ShellAsync("for name in hugh ida late; do nasgate domain find $name --json; done"),
            Does.Contain("812050001").And.Contain("1907400001").And.Contain("1636800002"));
        Assert.That(
            await AsAsync(ida, "rpcclient", $" -c 'lookupnames late; lookupsids {LabDomain.Sid}-250001'"),
            Does.Contain($"{LabDomain.Sid}-7000002").And.Contain(@"CORP\hugh"));

        Assert.That(await AsAsync(ida, "smbclient", "/new -c 'put small'"), Does.Contain("ACCESS_DENIED"));
        Assert.That(await AsAsync(hugh, "smbclient", "/new -c 'put small; put large'"), Does.Match("DISK_FULL|QUOTA_EXCEEDED"));
        Assert.That(await AsAsync(hugh, "smbcacls", "/new small"), Does.Contain(@"OWNER:CORP\hugh").And.Contain(@"ACL:CORP\late:ALLOWED"));
        await AsAsync(hugh, "smbcacls", @"/new small --set 'ACL:CORP\late:DENIED/0/0x7,ACL:Everyone:ALLOWED/0/FULL'");
        Assert.That(await AsAsync(hugh, "smbclient", "/new -c 'get small copy'"), Does.Contain("ACCESS_DENIED"));
        Assert.That(await nasgate.ShellAsync("nasgate permission explain /new/small hugh@corp.test"), Does.Contain(@"deny CORP\late"));

        var status = await nasgate.ShellAsync(@"nasgate domain role set 'CORP\late' --role viewer; nasgate domain status");
        Assert.That(status, Does.Contain("1907400000 to 1907599999").And.Not.Match("warning.*RID"));
        await nasgate.ShellAsync($$"""
            key=$(nasgate console 2>&1 | grep -oE '[0-9a-f]{64}')
            unset NASGATE_SECRET_FILE
            echo {{LabDomain.Password}} | nasgate login https://{{LabNetwork.HostAddress}}:8443 --user hugh@corp.test --password-stdin --fingerprint "$key"
            nasgate share list; rm "$NASGATE_LOGIN"
            """);
        await nasgate.ShellAsync("nasgate domain block late");
        Assert.That(await AsAsync(hugh, "smbclient", "/new -c ls"), Does.Contain("session setup failed"));

        await nasgate.ShellAsync("nasgate export set /files --security krb5; nasgate permission set / --write everyone");
        domain.Administer("user", "delete", "ann");
        domain.Add("user", "ann", 2_200_000);
        using var guest = await GuestKernel.BootAsync(
            network, directory, "nfs-kerberos.sh",
            new Dictionary<string, string>(domain.GuestVariables) { ["LAB_FLAVORS"] = "krb5", ["LAB_ANN"] = "104600000" });
        (await guest.ReportAsync(TimeSpan.FromMinutes(5))).AssertPassed("krb5");

        // The output is asserted, also of a refusal.
        Task<string> AsAsync(string cache, string program, string rest) =>
            nasgate.ShellAsync($"KRB5CCNAME={cache} {program} //{LabDomain.Files}{rest} -s /dev/null -N --use-krb5-ccache={cache} 2>&1 || true");
    }
}
