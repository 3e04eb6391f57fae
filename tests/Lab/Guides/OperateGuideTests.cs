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
        await RequireWholeAsync('a');
    }

    [Test]
    public async Task A_backup_is_made_and_restored()
    {
        const string Describe = "find . -mindepth 1 ! -type d -printf '%p %y %m %U:%G %n %s %Ts %l\\n' | sort; find . -type f | sort | xargs sha256sum; getfacl -n private private/notes";
        var page = new GuidePage("operate/backup.md");
        await TypeAsync('a', "nasgate address add 10.0.0.50; nasgate export set /files --client 10.0.0.9,no_root_squash", "yes");
        var client = await AddGuestAsync();
        await client.RepeatAsync("mount --mkdir 10.0.0.50:/files /mnt/files");
        await client.RunAsync(
            "cd /mnt/files; rm file; mkdir -m 700 private; echo secret > private/notes; chmod 600 private/notes; chown -R 1500:1500 private; setfacl -m u:1600:r private/notes\n"
            + "head -c 3M /dev/urandom > large; ln large linked; ln -s large symbolic; mkdir projects; echo one > projects/plan.txt");
        await TypeAsync('b', page["export"]);
        await client.RunAsync(page["init"]);
        await client.WriteAsync("/usr/local/sbin/backup-files", page["script"]);
        Assert.That(await client.RunAsync(page["run"]), Does.Match("Files: +4 new"));

        // The schedule can take a minute, so this snapshot stands in for its first.
        var expected = await client.RunAsync($"cd /mnt/files; echo two >> projects/plan.txt; {Describe}");
        await TypeAsync('b', "nasgate snapshot add daily-1");
        await client.RunAsync("rm -r /mnt/files/*");
        Assert.That(await client.RunAsync("backup-files"), Does.Match("Files: +0 new, +1 changed, +3 unmodified"));
        await TypeAsync('b', page["schedule"] + page["lists"] + "grep /backup export.json");

        await client.RunAsync(page["restore"] + page["restore-file"] + page["copy-back"]);
        Assert.That(await client.RunAsync("find /srv/one-file -type f | xargs cat"), Is.EqualTo("one\ntwo\n"));
        Assert.That(await client.RunAsync($"cd /mnt/files; {Describe}"), Is.EqualTo(expected));
        Assert.That(page.Unused, Is.Empty);
    }

    /// <summary>That machine is a guest kernel, because the host may have no dm-crypt.</summary>
    [Test]
    public async Task A_machine_with_an_encrypted_disk_joins()
    {
        // User-Mode Linux has little address space, changes page permissions slowly, and has no udev.
        var runtime = Path.GetFullPath("../../..", System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory());
        var environment = $"export DOTNET_ROOT={runtime} DOTNET_EnableWriteXorExecute=0 DOTNET_GCHeapHardLimit=20000000 DM_DISABLE_UDEV=1\n";
        var guest = await AddGuestAsync();
        await guest.RunAsync(environment + """
            hostname d; modprobe -a loop dm-crypt xts ecb
            truncate -s 4G $LAB_WORK/sdb; disk=$(losetup --find --show $LAB_WORK/sdb)
            cryptsetup() { command cryptsetup "$@" <<< passphrase; }

            """ + new GuidePage("operate/encryption.md")["format"].Replace("/dev/sdb", "$disk").Replace("luksFormat", "luksFormat --pbkdf pbkdf2"));

        var program = Path.Combine(LabRun.Repository, "artifacts/publish/");
        await guest.RunAsync($"{environment}{program}{await InviteAsync()} --data /var/lib/nasgate > $LAB_WORK/nasgate.log 2>&1 &");
        var status = "";
        await Poll.UntilAsync(async () => (status = await TypeAsync('b', "sleep 3; nasgate status")).Contains("LUKS on gateway d"), TimeSpan.FromMinutes(5));
        Assert.That(status, Does.Contain("LUKS on gateway d"), await guest.RunAsync("cat $LAB_WORK/nasgate.log"));
    }

    private static string[] Lines(string block) => block.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
