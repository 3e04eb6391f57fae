using System.Text.RegularExpressions;
using Gateway.Released;

namespace Gateway.Lab.Guides;

/// <summary>Follows the guides of the manual: runs their marked blocks on the real program and a kernel client, and checks the outcome.</summary>
[TestFixture]
public sealed class GuideTests
{
    private const string Password = "THE-PASSWORD";
    private const string AsClerk = "setpriv --reuid 1500 --regid 1500 --clear-groups";
    private const string Version = "grep ' /mnt/files ' /proc/mounts | grep -o '\\bvers=[0-9.]*'";

    private static readonly int[] Machines = [1, 2, 3];

    private GuideSite _site = null!;

    [SetUp]
    public void Create() => _site = new GuideSite();

    [TearDown]
    public void Remove() => _site.Dispose();

    [Test]
    public async Task OneMachine()
    {
        var page = new GuidePage("start/one-machine.md");
        var (server, client) = await StartAsync(page);
        await client.RunAsync(page["mount"]);
        Assert.That(await client.RunAsync(Version), Is.EqualTo("vers=4.2\n"));
        Assert.That(await client.FailAsync("rm /mnt/files/hello.txt"), Does.Contain("Permission denied"));

        Assert.That(await server.RunAsync(page["check"]), Does.Contain("hello.txt"));
        Assert.That(await server.RunAsync("nasgate file get /hello.txt"), Is.EqualTo("hello\n"));
        Assert.That(page.Unused, Is.Empty);
    }

    [Test]
    public async Task NfsClients()
    {
        var page = new GuidePage("use/nfs-clients.md");
        var (server, client) = await StartAsync(withNfs4: false);
        await server.RunAsync("echo content | nasgate file put /shared");
        Assert.That(await client.RunAsync(page["showmount"]), Does.Contain("/files"));

        foreach (var (kind, isShared) in new[] { ("with-locks", true), ("without-locks", false) })
        {
            await client.RunAsync(page["mount-" + kind]);
            Assert.That(await server.SeesLockAsync(client, "/mnt/files"), Is.EqualTo(isShared), kind);
            await client.RunAsync(page["unmount"]);

            await client.WriteAsync("/etc/fstab", page["fstab-" + kind]);
            await client.RunAsync(page["mount-all"]);
            Assert.That(await server.SeesLockAsync(client, "/mnt/files"), Is.EqualTo(isShared), kind);
            await client.RunAsync(page["unmount"]);
        }

        await client.WriteAsync("/etc/auto.master.d/nasgate.autofs", page["autofs-master"]);
        await client.WriteAsync("/etc/auto.nasgate", page["autofs-map"]);
        Assert.That(await client.RunAsync(page["autofs-start"]), Is.EqualTo("shared\n"));
        Assert.That(await server.SeesLockAsync(client, "/mnt/nasgate/files"), Is.True);
        Assert.That(page.Unused, Is.EqualTo(["use/nfs-clients.md: mount-on-server"]), $"{nameof(PortMapperTests)} runs that one");
    }

    [Test]
    public async Task Nfs4()
    {
        const string Log = "cat $LAB_WORK/started.log /var/lib/nasgate/logs/*";
        var page = new GuidePage("use/nfs4.md");
        var (server, client) = await StartAsync(withNfs4: false);
        var twin = await _site.AddClientAsync(10);
        await server.RunAsync("echo content | nasgate file put /shared; nasgate export set /files --client 10.0.0.0/24,no_root_squash");

        // The hosts are logged in the order in which they have asked, so the line about the second shows that the first gets none.
        Assert.That(await client.RunAsync($"hostname desk\n{page["mount"]}{Version}; umount /mnt/files"), Does.EndWith("vers=3\n"));
        Assert.That(await twin.FailAsync("hostname desk; mount --mkdir -o vers=4.2 10.0.0.1:/files /mnt/files"), Does.Contain("not supported"));
        await server.RepeatAsync($"{Log} | grep 'Client 10.0.0.10 asks for NFS version 4.*nasgate setting set nfs4 on'");
        Assert.That(await server.RunAsync(Log), Does.Not.Contain("Client 10.0.0.9 asks"));

        await server.RunAsync(page["on"] + page["silence"]);
        Assert.That(await client.RunAsync(page["mount"]), Does.Contain("vers=4.2"));
        Assert.That(await server.SeesLockAsync(client, "/mnt/files"), Is.True);
        Assert.That(await client.FailAsync("setfacl -m u:1234:r /mnt/files/shared"), Does.Contain("not supported"));
        Assert.That(await server.RunAsync("nasgate status"), Does.Contain("mount -t nfs 10.0.0.1:/files /mnt"));
        await SetAclsAsync(page, server, client);

        Assert.That(await twin.FailAsync("mount -o vers=4.2 10.0.0.1:/files /mnt/files"), Does.Contain("Operation not permitted"));
        Assert.That(await twin.RunAsync($"{page["mount"]}{Version}; umount /mnt/files"), Does.EndWith("vers=3\n"));
        await server.RepeatAsync("nasgate alert list --json | grep ClientNameInUse");
        await server.RepeatAsync($"{Log} | grep 'client 10.0.0.10 is refused, because another one uses its name .*desk'");
        Assert.That(await twin.RunAsync($"hostname twin\n{page["mount"]}"), Does.Contain("vers=4.2"));
        await server.RepeatAsync("nasgate event list --json | grep 'Resolved: NFSv4 client 10.0.0.10'");
        await twin.RunAsync("umount /mnt/files");
        await MountNestedExportsAsync(server, client);
        await MountWithOneNameAsync(server, twin);

        Assert.That(await client.FailAsync("mount -o vers=4.0 10.0.0.1:/files /mnt"), Does.Contain("Protocol not supported"));
        await client.WriteAsync("/etc/fstab", page["fstab"]);
        Assert.That(await client.RunAsync($"umount /mnt/files; mount /mnt/files; {Version}; umount /mnt/files"), Is.EqualTo("vers=4.2\n"));
        await client.RunAsync(page["mount-three"] + "setfacl -m u:1234:r /mnt/files/shared");
        Assert.That(page.Unused, Is.Empty);
    }

    /// <summary>Neither product runs here. The client makes their calls: Proxmox runs mount.nfs, and Docker calls the kernel directly.</summary>
    [Test]
    public async Task ProxmoxAndDocker()
    {
        var page = new GuidePage("use/proxmox-docker.md");
        var (server, client) = await StartAsync(new GuidePage("start/one-machine.md"));
        await server.RunAsync(page["proxmox-export"] + page["docker-export"]);
        var storage = Regex.Match(page["proxmox"], @"--server (\S+) --export (\S+)");
        var volume = Regex.Match(page["docker"], @"--opt o=(\S+) --opt device=(\S+)");

        Assert.That(await client.RunAsync(storage.Result("showmount --no-headers --exports $1")), Does.Contain(storage.Result("$2")));
        foreach (var mount in new[] { storage.Result("mount -t nfs $1:$2"), volume.Result("mount -i -t nfs -o $1 $2"), volume.Result("mount -i -t nfs -o $1,vers=4.2 $2") })
        {
            await client.RunAsync($"{mount} /mnt/nas; touch /mnt/nas/shared; chown 999:999 /mnt/nas /mnt/nas/shared");
            Assert.That(await server.SeesLockAsync(client, "/mnt/nas"), Is.True, mount);
            await client.RunAsync("umount /mnt/nas");
        }

        Assert.That(page.Unused, Is.Empty);
    }

    [Test]
    public async Task SmbClients()
    {
        var page = new GuidePage("use/smb-clients.md");
        var (server, client) = await StartAsync();
        await server.RunAsync(WithPasswords("nasgate user passwd nas\n") + page["continuous-share"]);
        await client.RunAsync($"modprobe cifs; export PASSWD={Password}\n{page["mount"]}echo hello > /mnt/files/hello.txt; umount /mnt/files");
        Assert.That(await client.RunAsync($"export PASSWD={Password}\n{page["smbclient"]}"), Does.Match("vm +Disk").And.Contain("hello.txt"));

        await client.WriteAsync("/etc/nasgate.credentials", page["credentials"]);
        await client.WriteAsync("/etc/fstab", page["fstab"]);
        Assert.That(await client.RunAsync("mount /mnt/files; cat /mnt/files/hello.txt; umount /mnt/files"), Is.EqualTo("hello\n"));

        await client.RunAsync($"export PASSWD={Password}\n{page["continuous-mount"]}echo disk > /mnt/vm/image; grep persistenthandles /proc/mounts");
        Assert.That(await server.RunAsync("nasgate file get /vm/image"), Is.EqualTo("disk\n"));
        Assert.That(page.Unused, Is.Empty);
    }

    [Test]
    public async Task UsersAndPermissions()
    {
        var (users, permissions) = (new GuidePage("use/users.md"), new GuidePage("use/permissions.md"));
        var (server, client) = await StartMountedAsync();
        await server.RunAsync(WithPasswords(users["add"]) + users["role"] + permissions["group"] + "nasgate group add users --gid 100");
        Assert.That(await server.RunAsync("nasgate user show ann --json"), Does.Contain("viewer").IgnoreCase);
        await client.RunAsync("echo note > /mnt/files/note; chown 1005 /mnt/files/note\n" + users["change-owner"]);
        Assert.That(await client.RunAsync("stat -c %u /mnt/files/note"), Is.EqualTo("1001\n"));
        await server.RunAsync(permissions["share"]);

        await client.RunAsync("echo salaries > pay\n" + OverSmb("bob", "put pay"));
        Assert.That(await client.RunAsync(OverSmb("ann", "get pay copy") + "> /dev/null 2>&1; cat copy"), Is.EqualTo("salaries\n"));
        Assert.That(await client.FailAsync(OverSmb("carol", "get pay")), Does.Contain("NT_STATUS_ACCESS_DENIED"));

        Assert.That(await server.RunAsync(permissions["change"]), Does.Contain("bob may only read /hr"));
        Assert.That(await client.FailAsync(OverSmb("bob", "put pay more")), Does.Contain("NT_STATUS_ACCESS_DENIED"));

        await server.RunAsync(users["disable"]);
        Assert.That(await client.FailAsync(OverSmb("bob", "ls")), Does.Contain("NT_STATUS_ACCOUNT_DISABLED"));
        await server.RunAsync(WithPasswords(users["pass-on"]));
        Assert.That(await server.RunAsync("nasgate user show dana --json"), Does.Contain("1005"));
        Assert.That(await client.FailAsync(OverSmb("bob", "ls")), Does.Contain("NT_STATUS_LOGON_FAILURE"));
        Assert.That(users.Unused.Concat(permissions.Unused), Is.Empty);
    }

    [Test]
    public async Task UpgradeOfTheLastRelease()
    {
        var server = await _site.AddServerAsync(1);
        ReleasedDirectory.Extract("f38f6cf", server.DataDirectory);
        await server.WriteAsync("/etc/nasgate/nasgate.json", """{ "listen": "0.0.0.0" }""");
        await server.RunAsync("systemctl enable --now nasgate");
        var client = await _site.AddClientAsync(9);
        await server.AwaitLineAsync("nasgate", "nasgate: ready");
        await server.RepeatAsync(new GuidePage("operate/upgrade.md")["check"]);

        await client.RunAsync(new GuidePage("use/nfs-clients.md")["mount-without-locks"]);
        Assert.That(await client.RunAsync("cd /mnt/files/docs; cat plan .snapshots/before/plan"), Is.EqualTo("third\nfirst\n"));
        await server.RunAsync("systemctl restart nasgate");
        Assert.That(await client.RunAsync("cd /mnt/files/docs; echo fourth >> plan; cat plan"), Is.EqualTo("third\nfourth\n"));
    }

    [Test]
    public async Task Exports()
    {
        var page = new GuidePage("use/exports.md");
        var (server, client) = await StartAsync();
        await server.RunAsync(page["add"] + "echo film | nasgate file put /media/film");
        await client.RunAsync(page["mount"]);
        Assert.That(await client.RunAsync("cat /mnt/media/film"), Is.EqualTo("film\n"));
        Assert.That(await client.FailAsync("touch /mnt/media/new"), Does.Contain("Read-only file system"));

        await client.RunAsync("mkdir /mnt/files; mount -o vers=3 10.0.0.1:/files /mnt/files; touch /mnt/files/media/new; umount /mnt/files");
        await server.RunAsync(page["restrict"]);
        Assert.That(await client.FailAsync("mount -o vers=3 10.0.0.1:/files /mnt/files"), Does.Contain("access denied by server while mounting"));
        Assert.That(await server.RunAsync("nasgate share list --json"), Does.Contain("\"hr\"").And.Not.Match("\"name\": *\"files\""));

        await server.RunAsync(page["snapshot"] + "nasgate file remove /media/film");
        Assert.That(await client.RunAsync("mount -o vers=3 10.0.0.1:/monday /mnt/files; cat /mnt/files/film"), Is.EqualTo("film\n"));

        await server.RunAsync(page["change"]);
        await client.RunAsync("umount /mnt/media; mount -o vers=3 10.0.0.1:/media /mnt/media; touch /mnt/media/allowed");
        Assert.That(await client.FailAsync("mkdir /mnt/gone; mount -o vers=3 10.0.0.1:/gone /mnt/gone"), Does.Contain("reason given by server: No such file or directory"));
        Assert.That(page.Unused, Is.Empty);
    }

    [Test]
    public async Task History([Values] bool withNfs4)
    {
        var page = new GuidePage("use/history.md");
        var (server, client) = await StartMountedAsync(withNfs4);
        await server.RunAsync(page["on"]);

        // The history has the state at the end of each second.
        await client.RunAsync("cd /mnt/files; mkdir projects; echo first > projects/plan.txt; echo budget > projects/budget.txt; sleep 1.1");
        await server.RunAsync(page["snapshot"]);
        await client.RunAsync("cd /mnt/files/projects; sleep 1.1; echo second > plan.txt; rm budget.txt; sleep 1.1");

        Assert.That(await server.RunAsync(page["list-deleted"]), Does.Contain("budget.txt"));
        Assert.That(await client.RunAsync(page["undelete"] + "cat budget.txt"), Does.EndWith("\nbudget\n"));
        Assert.That(await client.RunAsync(page["versions"]), Does.Contain(".snapshots/monday/plan.txt"));
        Assert.That(await client.RunAsync(page["step-back"] + "cat plan-earlier.txt"), Is.EqualTo("first\n"));
        Assert.That(await client.RunAsync(page["mount-snapshot"] + "cat /mnt/monday/projects/plan.txt; umount /mnt/monday"), Is.EqualTo("first\n"));

        await client.RunAsync("sleep 1000 < /mnt/files/projects/plan.txt > /dev/null 2>&1 & echo $! > /run/reader");
        await server.RunAsync(page["restore"]);
        Assert.That(await server.RunAsync("nasgate file get /projects/plan.txt"), Is.EqualTo("first\n"));
        Assert.That(await client.FailAsync("dd if=/proc/$(cat /run/reader)/fd/0 iflag=direct"), Does.Contain("Stale file handle"));

        Assert.That(await server.RunAsync(page["release"]), Does.Contain("give way when space is short"));
        await server.RunAsync(page["schedule"]);
        Assert.That(await server.RunAsync("nasgate snapshot list --json"), Does.Not.Contain("monday"));
        Assert.That(page.Unused, Is.Empty);
    }

    [Test]
    public async Task Quotas()
    {
        var page = new GuidePage("use/quotas.md");
        var (server, client) = await StartMountedAsync();
        await server.RunAsync("echo 'a password' | nasgate user add clerk --uid 1500 --password-stdin");
        await client.RunAsync("mkdir -m 777 /mnt/files/projects /mnt/files/home");
        await server.RunAsync(page["set"]);

        await client.RepeatAsync(page["df"].TrimEnd() + " | grep -E '^[^ ]+ +1.0G '");
        Assert.That(await client.FailAsync("truncate -s 2G /mnt/files/projects/large"), Does.Contain("Disk quota exceeded"));
        Assert.That(await client.FailAsync($"{AsClerk} truncate -s 51G /mnt/files/home/own"), Does.Contain("Disk quota exceeded"));

        await server.RunAsync(page["change"]);
        await client.RunAsync("truncate -s 2G /mnt/files/projects/large");
        Assert.That(page.Unused, Is.Empty);
    }

    [Test]
    public async Task ThreeMachinesBehindTheFirewall()
    {
        var (page, ports) = (new GuidePage("start/three-machines.md"), new GuidePage("start/ports.md"));
        var client = await _site.AddClientAsync(9);
        List<GuideComputer> servers = [];
        foreach (var host in Machines)
        {
            servers.Add(await _site.AddServerAsync(host));
            await servers[^1].WriteAsync("/etc/nftables.conf", ports["nftables"]);
            await servers[^1].RunAsync($"hostname server{host}; nft -f /etc/nftables.conf; cp $LAB_REPOSITORY/packaging/deb/nasgate.json /etc/nasgate");
        }

        await servers[0].RunAsync(page["start"].Replace("nasgate setting", "until nasgate status; do sleep 0.2; done; nasgate setting", StringComparison.Ordinal));
        var join = (await servers[0].RunAsync(page["invite"])).Split('\n').Single(line => line.Contains("nasgate join", StringComparison.Ordinal));
        foreach (var server in servers.Skip(1)) await server.StartAsync(join, "nasgate: ready");
        await servers[2].RepeatAsync(page["list"].TrimEnd() + " | grep -i 'tolerates 1 failure'");
        await servers[1].RunAsync(page["address"]);
        var owner = await OwnerAsync(servers);
        Assert.That(await client.RunAsync(page["mount"] + Version), Is.EqualTo("vers=4.2\n"));
        await client.FailAsync("timeout 1 bash -c ': < /dev/tcp/10.0.0.1/7441'");
        await servers[1].FailAsync($"tr '\\0' ' ' < /proc/$(ss -Htlnp 'sport = :7440' | grep -oP 'pid=\\K\\d+')/cmdline | grep nasgate1-");

        _site.PowerOff(Machines[servers.IndexOf(owner)]);
        Assert.That(await client.RunAsync(page["after-failure"]), Is.EqualTo("hello\nstill here\n"));

        // A machine that has joined answers on port 111 too.
        await client.RunAsync("umount /mnt/files; showmount -e 10.0.0.50; mount 10.0.0.50:/files /mnt/files");
        servers.Remove(owner);

        // A standby can learn of the new owner later than the client (api.md).
        await servers[0].RepeatAsync("nasgate file list /");
        await servers[0].RunAsync("echo content | nasgate file put /shared; nasgate permission set /shared --write guests");
        Assert.That(await servers[0].SeesLockAsync(client, "/mnt/files"), Is.True);
        Assert.That(page.Unused.Concat(ports.Unused), Is.Empty);
    }

    [Test]
    public async Task SeparateServicesBehindTheFirewall()
    {
        var (page, ports) = (new GuidePage("start/separate-services.md"), new GuidePage("start/ports.md"));
        var client = await _site.AddClientAsync(9);
        List<GuideComputer> servers = [];
        foreach (var host in Machines) servers.Add(await _site.AddServerAsync(host));

        var secret = await servers[0].RunAsync(page["secret-create"] + "cat secret");
        foreach (var (host, server) in Machines.Zip(servers))
        {
            await server.WriteAsync("/etc/nftables.conf", ports["nftables"]);
            await server.WriteAsync("/etc/default/etcd", Adapt(page["etcd-settings"], host));
            await server.WriteAsync("/etc/nasgate/node.json", Adapt(page["node-settings"], host));
            await server.WriteAsync("/etc/nasgate/gateway.json", Adapt(page["gateway-settings"], host));
            await server.WriteAsync("secret", secret);
            await server.RunAsync("nft -f /etc/nftables.conf\n" + page["etcd-start"] + page["secret-install"]);
        }

        await servers[0].RepeatAsync(page["etcd-check"]);
        foreach (var server in servers) await server.RunAsync(page["node-start"] + page["gateway-start"]);
        foreach (var server in servers) await server.AwaitLineAsync("nasgate-gateway", "nasgate: ready");
        await servers[1].RepeatAsync(page["status"].TrimEnd() + " | grep 'mount .* 10.0.0.50:/files'");
        await client.FailAsync("timeout 1 bash -c ': < /dev/tcp/10.0.0.1/2379'");

        // The two mounts use different ranges of source ports, so that this also passes on kernels that cannot discard closed connections.
        await client.RunAsync("mkdir -p /mnt/files; mount -o vers=3,noresvport 10.0.0.50:/files /mnt/files");
        await RestartOneAtATimeAsync(servers, client);
        await client.RunAsync("umount /mnt/files");
        await servers[2].RepeatAsync(page["configure"]);
        await client.RunAsync(page["mount"]);

        _site.PowerOff(Machines[servers.IndexOf(await OwnerAsync(servers))]);
        Assert.That(await client.RunAsync(page["after-failure"]), Is.EqualTo("hello\nstill here\n"));
        Assert.That(page.Unused.Concat(ports.Unused), Is.Empty);
    }

    private static async Task SetAclsAsync(GuidePage page, GuideComputer server, GuideComputer client)
    {
        const string AsNamed = "setpriv --reuid 1234 --regid 1234 --clear-groups";
        const string AsMember = "setpriv --reuid 1600 --regid 1600 --groups 2000";
        const string AsDenied = "setpriv --reuid 1235 --regid 1235 --groups 2000";
        const string AsOutsider = "setpriv --reuid 1700 --regid 100 --clear-groups";
        await server.RunAsync("nasgate group add team --gid 2000");
        await client.RunAsync("(cd /mnt/files; mkdir projects; echo old > projects/old; chgrp -R 100 projects; umask 077; echo figures > report)");
        Assert.That(await client.FailAsync($"{AsNamed} cat /mnt/files/report"), Does.Contain("Permission denied"));

        await client.RunAsync($"(cd /mnt/files\n{page["acl"]}echo plan > projects/plan; chmod -R g+rwX projects)");
        Assert.That(await client.RunAsync($"{AsNamed} sh -c 'cd /mnt/files; echo more >> report; cat report'"), Is.EqualTo("figures\nmore\n"));
        Assert.That(await client.RunAsync($"{AsMember} sh -c 'cd /mnt/files/projects; echo more >> plan; cat plan'"), Is.EqualTo("plan\nmore\n"));
        foreach (var (user, path) in new[] { (AsClerk, "report"), (AsOutsider, "projects/plan"), (AsDenied, "projects/plan") })
            Assert.That(await client.FailAsync($"{user} cat /mnt/files/{path}"), Does.Contain("Permission denied"), user);
    }

    /// <summary>The upgrade of a running cluster, without another version.</summary>
    private static async Task RestartOneAtATimeAsync(List<GuideComputer> servers, GuideComputer client)
    {
        var page = new GuidePage("operate/upgrade.md");
        var owner = await OwnerAsync(servers);
        foreach (var server in servers.OrderBy(server => server == owner))
        {
            await server.RunAsync(page["restart"]);
            await client.RunAsync("echo restarted >> /mnt/files/progress");
            await server.AwaitLineAsync("nasgate-gateway", "nasgate: ready");
            await server.RepeatAsync("""[ $(nasgate node list --json | grep -o '"state": *"up"' | wc -l) = 3 ]""" + "\n" + page["check"]);
        }

        Assert.That(await client.RunAsync("dd if=/mnt/files/progress iflag=direct status=none | wc -l"), Is.EqualTo("3\n"));
        Assert.That(page.Unused, Is.Empty);
    }

    /// <summary>The server that has the service address.</summary>
    private static async Task<GuideComputer> OwnerAsync(List<GuideComputer> servers)
    {
        List<GuideComputer> owners = [];
        var isSettled = await Poll.UntilAsync(
            async () =>
            {
                var addresses = await Task.WhenAll(servers.Select(server => server.RunAsync("ip address")));
                owners = [.. servers.Where((_, index) => addresses[index].Contains("10.0.0.50/", StringComparison.Ordinal))];
                return owners.Count == 1;
            },
            TimeSpan.FromMinutes(1));
        Assert.That(isSettled, Is.True, $"{owners.Count} servers have the service address");
        return owners[0];
    }

    // The client has the outer export mounted, and has listed it.
    private static async Task MountNestedExportsAsync(GuideComputer server, GuideComputer client)
    {
        await server.RunAsync("""
            for folder in /srv /srv/archive /srv/archive/drafts; do nasgate file mkdir $folder; done
            nasgate export add /files/srv/archive --directory srv/archive --client 10.0.0.0/24,ro,no_root_squash
            nasgate export add /files/srv/archive/drafts --directory srv/archive/drafts --client 10.0.0.0/24,no_root_squash
            """);
        await client.RunAsync("ls -lR /mnt/files/srv");
        foreach (var version in (string[])["4.2", "3"])
        {
            var mount = $"mount --mkdir -o vers={version} 10.0.0.1:/files/srv/archive";
            await client.RunAsync($"{mount} /mnt/archive; {mount}/drafts /mnt/drafts; echo {version} > /mnt/drafts/new; cat /mnt/archive/drafts/new");
            Assert.That(await client.FailAsync("touch /mnt/archive/new"), Does.Contain("Read-only"), version);
            await client.RunAsync("umount /mnt/archive /mnt/drafts");
        }

        await client.RunAsync("touch /mnt/files/srv/new");
    }

    // Each network namespace is a client of its own to the kernel. The relay gives both one address, as NAT does.
    private static async Task MountWithOneNameAsync(GuideComputer server, GuideComputer twin)
    {
        await twin.RunAsync("""
            modprobe veth; ip netns add clone; ip link add outer up type veth peer name inner netns clone
            ip addr add 10.9.0.1/24 dev outer; ip -n clone addr add 10.9.0.2/24 dev inner; ip -n clone link set inner up
            python3 $LAB_WORK/guest/relay.py 10.9.0.1 10.0.0.1 2049 >/dev/null 2>&1 &
            mount -o vers=4.2 10.0.0.1:/files /mnt/files
            nsenter --net=/run/netns/clone mount --mkdir -o vers=4.2 10.9.0.1:/files /mnt/clone
            touch /mnt/files/first
            """);
        await server.RepeatAsync("nasgate alert list --json | grep 'Several NFSv4 clients at 10.0.0.10'");
    }

    /// <summary>Supplies the passwords that a reader types at the prompt.</summary>
    private static string WithPasswords(string script) => $"PASSWORD={Password}\n"
        + Regex.Replace(script, @"^nasgate user (add|passwd) \S+", $"$0 --password-stdin <<< {Password}", RegexOptions.Multiline);

    private static string OverSmb(string user, string command) => $"smbclient //10.0.0.1/hr -U {user}%{Password} -c '{command}' ";

    /// <summary>Changes the first machine's names and address, except in the lines that list all machines.</summary>
    private static string Adapt(string settings, int host) => string.Join('\n', settings.Split('\n').Select(line =>
        line.Contains(GuideSite.AddressOf(3), StringComparison.Ordinal)
            ? line
            : Regex.Replace(line, @"(?<=10\.0\.0\.|etcd|""n|""gw)1\b", $"{host}")));

    /// <param name="oneMachine">Without it, the client's root is trusted, so that it can make the files of several users.</param>
    private async Task<(GuideComputer Server, GuideComputer Client)> StartAsync(GuidePage? oneMachine = null, bool withNfs4 = true)
    {
        var page = oneMachine ?? new GuidePage("start/one-machine.md");
        var server = await _site.AddServerAsync(1);
        var starting = server.StartAsync(page["up"], "nasgate: ready");
        var client = await _site.AddClientAsync(9);
        await starting;
        await server.RunAsync(page["network"] + (withNfs4 ? page["version-four"] : ""));
        if (oneMachine is null) await server.RunAsync("nasgate export set /files --client 10.0.0.9,no_root_squash");
        await client.RepeatAsync("rpcinfo -t 10.0.0.1 nfs 3; rpcinfo -t 10.0.0.1 nlockmgr 4; : < /dev/tcp/10.0.0.1/445");
        return (server, client);
    }

    private async Task<(GuideComputer Server, GuideComputer Client)> StartMountedAsync(bool withNfs4 = true)
    {
        var (server, client) = await StartAsync(withNfs4: withNfs4);
        await client.RunAsync(new GuidePage("use/nfs-clients.md")["mount-with-locks"]);
        return (server, client);
    }
}
