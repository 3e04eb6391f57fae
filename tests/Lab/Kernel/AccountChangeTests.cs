namespace Gateway.Lab.Kernel;

/// <summary>Changes of groups and roles, as Samba's clients see them with sessions and tickets from before.</summary>
[TestFixture, Category("Lab")]
public sealed class AccountChangeTests
{
    [Test]
    public async Task An_own_user_leaves_a_group_and_an_administrator_manages_its_share()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        await nasgate.ShellAsync("""
            nasgate group add accounting; nasgate group add auditors
            for user in 'bob' 'carl --groups auditors' 'adam --role administrator'; do echo own-password | nasgate user add $user --password-stdin; done
            nasgate group add-member accounting bob
            nasgate share add Team --write accounting
            echo small >small
            """);

        // One session, before and after the change.
        var session = await nasgate.ShellAsync($$"""
            { echo 'put small'; until nasgate file list /Team | grep -q small; do sleep 0.1; done; nasgate group remove-member accounting bob >&2; echo 'get small copy'; } |
                smbclient //{{LabNetwork.HostAddress}}/Team -s /dev/null -U bob%own-password 2>&1 || true
            """);
        Assert.That(session, Does.Contain("putting file").And.Contain("ACCESS_DENIED").And.Not.Contain("getting file"));

        Assert.That(await AsAsync("adam", "smbclient", "-c 'get small copy'"), Does.Contain("ACCESS_DENIED"));
        Assert.That(await AsAsync("bob", "smbcacls", "/ -a ACL:auditors:ALLOWED/0/READ"), Does.Contain("ACCESS_DENIED"));
        foreach (var change in new[] { "small -C adam", "small -a ACL:auditors:ALLOWED/0/READ", "/ -a ACL:auditors:ALLOWED/0/READ" })
            Assert.That(await AsAsync("adam", "smbcacls", change), Is.Empty, change);
        Assert.That(await AsAsync("adam", "smbcacls", "small"), Does.Match(@"OWNER:.*\\adam"));
        Assert.That(await AsAsync("carl", "smbclient", "-c 'get small copy'"), Does.Contain("getting file"));

        await nasgate.ShellAsync("nasgate setting set second-factor administrators");
        Assert.That(await AsAsync("adam", "smbcacls", "/ -a ACL:adam:ALLOWED/0/FULL"), Does.Contain("ACCESS_DENIED"));

        Task<string> AsAsync(string user, string tool, string arguments) =>
            nasgate.ShellAsync($"{tool} //{LabNetwork.HostAddress}/Team {arguments} -s /dev/null -U {user}%own-password 2>&1 || true");
    }

    [Test]
    public async Task Accounts_of_a_domain_follow_its_controller()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        using var domain = await LabDomain.CreateAsync(network);
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--smb-port", "445");
        domain.Administer("user", "rename", "bob", "--upn=robert.long@corp.test");
        var status = await nasgate.ShellAsync($"""
            {LabDomain.JoinLine}
            nasgate share add pay --write 'CORP\payroll' --read robert.long@corp.test
            nasgate domain role set 'CORP\Domain Admins' --role administrator
            echo small >small
            nasgate domain status
            """);
        Assert.That(status, Does.Match(@"given out RIDs below \d{4},").And.Contain("cifs/nasgate.local open").And.Not.Contain("warning"));
        Assert.That(await nasgate.ShellAsync("nasgate domain find robert"), Does.Contain(@"CORP\bob"));

        domain.Administer("user", "rename", "ann", "--upn=ann.lee@example.test");
        await nasgate.ShellAsync($$"""
            key=$(nasgate console 2>&1 | grep -oE '[0-9a-f]{64}')
            unset NASGATE_SECRET_FILE
            login() { echo "$1" | nasgate login https://{{LabNetwork.HostAddress}}:8443 --user ann.lee@example.test --password-stdin --fingerprint "$key"; }
            if login wrong-password; then exit 1; fi
            login {{LabDomain.Password}}
            rm "$NASGATE_LOGIN"
            """);

        var (ann, bob, chief) = (domain.Kinit("ann"), domain.Kinit("bob"), domain.Kinit("Administrator"));
        foreach (var name in new[] { "NASGATE", "nasgate.local" })
            Assert.That(await AsAsync(ann, $"smbclient //{name}/pay -I {LabNetwork.HostAddress} -c 'put small'"), Does.Contain("putting file"), name);

        Assert.That(await DoAsync(chief, "get small copy"), Does.Contain("ACCESS_DENIED"));
        foreach (var change in new[] { @"small -C 'CORP\Administrator'", "/ -a ACL:S-1-5-32-544:ALLOWED/0/FULL" })
            Assert.That(await AsAsync(chief, $"smbcacls //{LabDomain.Files}/pay {change}"), Is.Empty, change);
        Assert.That(await DoAsync(chief, "put small his"), Does.Contain("putting file"));

        // Their caches keep the tickets for the server. So only its own questions can tell it of the changes.
        foreach (var user in new[] { ann, bob }) Assert.That(await DoAsync(user, "ls"), Does.Contain("small"));
        domain.Administer("group", "removemembers", "payroll", "ann");
        domain.Administer("user", "disable", "bob");
        Assert.That(await nasgate.ShellAsync("nasgate permission explain /pay bob@corp.test"), Does.Contain("cannot log on"));
        Assert.That(await Poll.UntilAsync(async () => (await DoAsync(ann, "ls")).Contains("ACCESS_DENIED") && (await DoAsync(bob, "ls")).Contains("ACCOUNT_DISABLED"), TimeSpan.FromMinutes(5)));
        Assert.That(await nasgate.ShellAsync("nasgate event list"), Does.Contain("is disabled, expired or deleted in the domain"));

        Task<string> AsAsync(string cache, string command) => nasgate.ShellAsync($"KRB5CCNAME={cache} {command} -s /dev/null -N --use-krb5-ccache={cache} 2>&1 || true");

        Task<string> DoAsync(string cache, string commands) => AsAsync(cache, $"smbclient //{LabDomain.Files}/pay -c '{commands}'");
    }
}
