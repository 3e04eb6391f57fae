namespace Gateway.Lab.Kernel;

/// <summary>What the flavors cost the kernel's client (nfs-security.md).</summary>
[TestFixture, Category("Lab")]
public sealed class NfsKerberosCost
{
    [Test]
    public async Task Measure()
    {
        using var machines = new LabMachines();
        using var domain = await LabDomain.CreateAsync(machines.Network, LabMachines.AddressOf(1));
        await machines.UpAsync(1, "--listen", "0.0.0.0", "--portmap");
        await machines.ShellAsync(1, $"""
            {LabDomain.JoinLine}
            nasgate export set /files --security sys,krb5,krb5i,krb5p
            nasgate permission set / --write everyone
            """);
        var variables = new Dictionary<string, string>(domain.GuestVariables) { ["LAB_FLAVORS"] = "krb5,krb5i,krb5p", ["LAB_COST"] = "yes" };
        using var guest = await machines.BootClientAsync("nfs-kerberos.sh", LabMachines.AddressOf(1), variables);
        var report = await guest.ReportAsync(TimeSpan.FromMinutes(5));
        report.AssertPassed("cost");
        TestContext.Out.WriteLine(report.Output);
    }
}
