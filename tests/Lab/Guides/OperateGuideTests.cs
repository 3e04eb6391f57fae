namespace Gateway.Lab.Guides;

/// <summary>Runs the commands of the pages in <c>docs/operate</c> as they are printed.</summary>
[TestFixture, Category("Lab")]
public sealed class OperateGuideTests : OperateFixture
{
    private const string Password = "a-long-password";

    [Test]
    public async Task Addresses_volumes_and_failovers()
    {
        await TypeAsync('a', "nasgate volume add video");
        Assert.That(await TypeAsync('a', Page("addresses").Take("address add"), "yes"), Does.Match("10.0.0.51.*video"));

        // It is the alternative to the commands above.
        Page("addresses").LeaveOut("--address");

        await TypeAsync('a', "nasgate export set /files --client 10.0.0.0/24; nasgate share add team; nasgate volume remove video --yes --force");
        foreach (var line in Lines(Page("failover").Take("drill") + Page("failover").Take("volume move") + Page("failover").Take("majority-reads")))
        {
            await SettleAsync('a');
            await TypeAsync('a', line);
        }

        await TypeAsync('c', "nasgate volume unpin files; nasgate status | grep 'gateway b serves it'");
        var lines = Lines(Page("volumes").Take("volume add"));
        foreach (var line in lines[..^1]) await RepeatAsync('a', line);
        await TypeAsync('a', Page("volumes").Take("export add") + "nasgate volume mounts media | grep 10.0.0.50:/media");
        await TypeAsync('a', lines[^1], "media");
        await RequireWholeAsync('a');
    }

    [Test]
    public async Task Accounts_monitoring_and_jobs()
    {
        await RepeatAsync('b', Page("upgrade").Take("heal"));
        await TypeAsync('b', Page("troubleshooting").Take("nasgate check"));
        await TypeAsync('b', """echo '{"shares": [{"name": "team"}]}' > shares.json; """ + Page("etcd").Take("apply", "FILE", "shares.json"));
        await RepeatAsync('c', "nasgate share show team");

        var console = Page("console");
        await TypeAsync('b', "nasgate user add ann --password-stdin\n" + console.Take("user add", "viewer", "viewer --password-stdin"), Password);
        await TypeAsync('b', console.Take("second-factor"));
        var login = console.Take("login", "nas:", "10.0.0.1:", "--user", "--fingerprint $key --password-stdin --user", "top", "top --json");
        await TypeAsync('c', $"key=$(nasgate gateway list --json | grep -oP '\"fingerprint\": \"\\K[^\"]+' | sed -n 1p); unset NASGATE_DATA\n{login}", Password);

        await TypeAsync('b', "nasgate file mkdir /team; echo x | nasgate file put /team/budget; nasgate file remove /team/budget");
        await RepeatAsync('b', $"({Page("audit").Take("--did")}) | grep 'remove.*budget'");
        await TypeAsync('b', "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=nas -keyout nas.key -out nas.pem; cp nas.pem ca.pem");
        await TypeAsync('b', Page("audit").Take("syslog", "logs.example.org", "127.0.0.1") + "nasgate setting show syslog | grep 127.0.0.1");

        // Nothing listens there, which the test of the alerts must report.
        var alerts = Page("monitoring").Take("alert test", "smtp.example.org", "127.0.0.1 --password-stdin", "alert test", "alert test || echo exit $?");
        Assert.That(await TypeAsync('b', $"echo http://127.0.0.1:9/ > url.txt\n{alerts}", Password), Does.Contain("exit 1"));

        // JobTests cancels one that runs.
        Assert.That(await TypeAsync('c', "nasgate verify > /dev/null\n" + Page("jobs").Take("job list", "7", "1")), Does.Contain("clean"));
        Assert.That(await TypeAsync('c', Page("jobs").Take("cancel", "7", "1 || true")), Does.Contain("has ended already"));
        await RequireWholeAsync('a');
    }

    [Test]
    public async Task Machines_nodes_and_space()
    {
        var (machines, nodes, capacity) = (Page("machines"), Page("nodes"), Page("capacity"));
        machines.LeaveOut("NAME");
        await TypeAsync('a', machines.Take("list") + machines.Take("maintenance") + nodes.Take("verify", "[PATH]", "/file", "[--now]", "--now"));
        await JoinAsync('d');
        await JoinAsync('e');

        // Each change waits for the one before it, so none is left to cancel.
        await TypeAsync('a', nodes.Take("node list", "--rate 40", "--rate 40 --wait", "remove c", "remove c --wait", "nasgate node cancel", ""));
        Assert.That(await TypeAsync('a', "nasgate node list"), Does.Match(@"\bd\b").And.Match(@"\be\b").And.Not.Match(@"\b[bc]\b"));
        PowerOff('c');
        await RepeatAsync('a', "nasgate machine list | grep offline");
        Assert.That(await TypeAsync('a', machines.Take("remove"), "c"), Does.Contain("Removed c"));

        // Four machines cannot have 4+2, or five voters.
        await TypeAsync('a', capacity.Take("--protect 3"), "files");
        await TypeAsync('a', "mount --mkdir -t tmpfs tmpfs /mnt/disk2; nasgate file mkdir /old\n" + capacity.Take("disk add"), "files");
        await TypeAsync('a', capacity.Take("4+2", "4+2", "2+1") + capacity.Take("--directory", "4+2", "2+1") + capacity.Take("--voters 5", "5", "3"), "files");
        Assert.That(await TypeAsync('a', capacity.Take("--protect 1") + "nasgate volume show files", "files"), Does.Contain("1 copy:"));
        await TypeAsync('a', "mount --mkdir -t tmpfs tmpfs /mnt/disk3\n" + capacity.Take("--kind", "disk2", "disk3"), "files");
        await RepeatAsync('a', "nasgate disk list | grep /mnt/disk3 | grep -i hdd");
        await RequireWholeAsync('a');
    }

    private static string[] Lines(string block) => block.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
