namespace Gateway.Lab.Kernel;

/// <summary>What the account of a computer may do after a new join.</summary>
[TestFixture, Category("Lab")]
public sealed class DomainComputerTests
{
    [Test]
    public async Task It_gets_only_what_names_it_until_that_is_switched()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        using var domain = await LabDomain.CreateAsync(network);
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        var cache = $"FILE:{directory["ws1.cc"]}";
        await nasgate.ShellAsync($"""
            {LabDomain.JoinLine}
            kinit -c {cache} -k -t {domain.GuestVariables["LAB_DOMAIN"]}/ws1.keytab 'WS1$'
            nasgate share add open --write everyone
            nasgate share add setup --write everyone --read 'CORP\Domain Computers'
            nasgate share add own --write 'CORP\WS1$'
            for path in /note /open/note /setup/note; do echo text | nasgate file put $path; done
            echo text >note
            """);

        foreach (var (share, command) in new[] { ("files", "ls"), ("files", "get note"), ("open", "put note"), ("setup", "put note") })
            Assert.That(await RunAsync(share, command), Does.Contain("ACCESS_DENIED"), $"{share}: {command}");
        Assert.That(await RunAsync("setup", "get note"), Does.Contain("getting file"));
        Assert.That(await RunAsync("own", "put note"), Does.Contain("putting file"));
        Assert.That(await nasgate.ShellAsync(@"nasgate permission explain /open 'CORP\WS1$'"), Does.Contain("computers do not count as everyone"));

        await nasgate.ShellAsync("nasgate domain computers everyone");
        Assert.That(await RunAsync("open", "put note"), Does.Contain("putting file"));

        await nasgate.ShellAsync("nasgate domain computers named; nasgate export set /files --security krb5; nasgate permission set / --write everyone");
        using var guest = await GuestKernel.BootAsync(
            network, directory, "nfs-kerberos.sh",
            new Dictionary<string, string>(domain.GuestVariables) { ["LAB_FLAVORS"] = "krb5", ["LAB_ANN"] = $"{LabDomain.Ann}", ["LAB_COMPUTER"] = "yes" });
        var report = await guest.ReportAsync(TimeSpan.FromMinutes(5));
        foreach (var check in new[] { "krb5", "computer" }) report.AssertPassed(check);

        Task<string> RunAsync(string share, string command) => nasgate.ShellAsync(
            $"KRB5CCNAME={cache} smbclient //{LabDomain.Files}/{share} -c '{command}' -s /dev/null -N --use-krb5-ccache={cache} 2>&1 || true");
    }
}
