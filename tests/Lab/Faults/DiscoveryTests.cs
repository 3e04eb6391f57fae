using System.Net.Sockets;
using NUnit.Framework.Constraints;

namespace Gateway.Lab.Faults;

/// <summary>Avahi and wsdd on host 3 look for the gateways on hosts 1 and 2. No packet leaves the segment.</summary>
[TestFixture, Category("Faults"), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class DiscoveryTests : IDisposable
{
    private const int Client = 3;
    private const string Etcd = "http://10.78.0.3:2379";

    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(1);

    private readonly List<HostProcess> _processes = [];
    private readonly LabDirectory _directory = new();
    private readonly LabSegment _segment = new(hosts: 3);
    private readonly LabDesktop _desktop;

    public DiscoveryTests() => _desktop = new LabDesktop(_segment, Client, _directory["desktop"]);

    private string Tails => string.Join("\n\n", _processes.Select(process => process.Tail));

    [SetUp]
    public Task StartDesktop()
    {
        File.WriteAllText(_directory["secret"], new string('5', 64) + "\n");
        File.SetUnixFileMode(_directory["secret"], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return _desktop.StartAsync("desktop");
    }

    public void Dispose()
    {
        foreach (var process in _processes) process.Dispose();
        _desktop.Dispose();
        _segment.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task A_server_is_found_with_what_it_serves_until_it_says_goodbye()
    {
        var gateway = await UpAsync("--listen", "::");
        await gateway.LineAsync("Computers in this network find the server as nasgate.local", StepMax);
        await BecomesAsync(() => _desktop.Browse("_smb"), Is.EqualTo(["nasgate nasgate.local 445"]));
        Assert.That((_desktop.Resolve("nasgate.local"), _desktop.Resolve("nasgate.local", "-6")), Is.EqualTo(("10.78.0.1", "fd00:78::1")));
        Assert.That(_desktop.Browse("_device-info").Single(), Does.Contain("\"model=MacSamba\""));
        Assert.That(_desktop.Browse("_adisk"), Is.Empty);

        // It starts after the Hello, so it must search.
        var wsdd = _desktop.StartWsdd();
        await LogsAsync(wsdd, "discovered NASGATE in Workgroup:WORKGROUP on 10.78.0.1");

        Succeed(1, "share add Backups");
        Succeed(1, "share add 'OldBackups$'");
        await BecomesAsync(() => _desktop.Browse("_adisk"), Is.EqualTo(["nasgate nasgate.local 9 \"dk0=adVN=Backups,adVF=0x82\" \"sys=adVF=0x100\""]));
        Succeed(1, "export set /files --client 10.78.0.3");
        await BecomesAsync(() => _desktop.Browse("_nfs"), Is.EqualTo(["nasgate nasgate.local 2049 \"path=/files\""]));
        Succeed(1, "export set /files --no-clients");
        await BecomesAsync(() => _desktop.Browse("_nfs"), Is.Empty);

        var certificate = ImportCertificate(1);
        Succeed(1, "setting set name office");
        await BecomesAsync(() => _desktop.Browse("_smb"), Is.EqualTo(["office office.local 445"]));
        await LogsAsync(wsdd, "discovered OFFICE in Workgroup:WORKGROUP on [fe80::");
        foreach (var host in (string[])["office.local", "10.78.0.1", "[fd00:78::1]"]) OpensConsole(certificate, host, "10.78.0.1");

        var browser = _desktop.Start("avahi-browse", "--parsable", "--no-db-lookup", "_smb._tcp");
        await browser.LineAsync("+;eth0;IPv6;office", StepMax);
        var byes = CountByes();
        gateway.Signal(Signals.Terminate);
        await browser.LineAsync("-;eth0;IPv4;office", StepMax);
        await browser.LineAsync("-;eth0;IPv6;office", StepMax);
        await BecomesAsync(CountByes, Is.GreaterThan(byes));
        Assert.That(await gateway.EndAsync(StepMax), Is.Zero, Tails);

        int CountByes() => wsdd.Lines.Count(line => line.Contains("\"Bye ", StringComparison.Ordinal));
    }

    [Test]
    public async Task Announcements_follow_the_settings_and_the_devices()
    {
        await UpAsync();
        Assert.That(_desktop.Resolve("nasgate.local"), Does.Contain("Timeout"));
        Assert.That(Ports(), Is.Empty);

        _segment.CutOff(1);
        Succeed(1, "setting set network on");
        _segment.Reconnect(1);
        await BecomesAsync(() => _desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.1"));

        _segment.Run(1, "sh", "-c", "ip addr del 10.78.0.1/24 dev eth0 && ip addr add 10.78.0.11/24 dev eth0");
        await BecomesAsync(() => _desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.11"));

        _segment.Run(1, "sh", "-c", "ip link add new0 up type veth peer name new1 && ip link set new1 up && ip addr add 10.79.0.1/24 dev new0");
        await BecomesAsync(Ports, Has.Exactly(2).Contains("224.0.0.251:5353"));
        _segment.Run(1, "ip", "link", "del", "new0");
        await BecomesAsync(Ports, Has.Exactly(1).Contains("224.0.0.251:5353"));

        Succeed(1, "setting set discovery off");
        await BecomesAsync(() => _desktop.Browse("_smb"), Is.Empty);
        await BecomesAsync(Ports, Is.Empty);

        string[] Ports() => _segment.Run(1, "ss", "-Hlntu", "sport = :5353 or sport = :3702 or sport = :5357").Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    [Test]
    public async Task Avahi_on_the_same_machine_keeps_the_same_name([Values] bool startsFirst)
    {
        using var beside = new LabDesktop(_segment, 1, _directory["beside"]);
        if (startsFirst) await beside.StartAsync("nasgate");
        await UpAsync("--listen", "::");
        await BecomesAsync(() => _desktop.Browse("_smb"), Is.EqualTo(["nasgate nasgate.local 445"]));
        if (!startsFirst) await beside.StartAsync("nasgate");

        await BecomesAsync(() => beside.Browse("_smb"), Is.EqualTo(["nasgate nasgate.local 445"]));
        await BecomesAsync(LogOfGateway, Does.Contain("Another program here answers for its addresses"));
        Assert.That(_desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.1"));
        Assert.That(beside.Avahi.Lines, Has.Some.Contains("Host name is nasgate.local").And.None.Contains("conflict"));

        await beside.StopAsync();
        await BecomesAsync(() => LogOfGateway().Split('\n').Last(line => line.Contains("Announced", StringComparison.Ordinal)), Does.EndWith("nasgate.local."));
        await BecomesAsync(() => _desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.1"));
    }

    [Test]
    public async Task A_name_that_another_device_has_gets_a_number()
    {
        using var other = new LabDesktop(_segment, 2, _directory["other"]);
        await other.StartAsync("nasgate");
        await UpAsync("--listen", "0.0.0.0");

        await BecomesAsync(() => _desktop.Browse("_smb"), Is.EqualTo(["nasgate-2 nasgate-2.local 445"]));
        Assert.That((_desktop.Resolve("nasgate.local"), _desktop.Resolve("nasgate-2.local")), Is.EqualTo(("10.78.0.2", "10.78.0.1")));
        Assert.That(Succeed(1, "setting show name"), Does.Contain("nasgate-2.local (another device had nasgate.local)"));
        OpensConsole(ImportCertificate(1), "nasgate-2.local", "10.78.0.1");

        await other.StopAsync();
        using var late = new LabDesktop(_segment, 2, _directory["late"]);
        Assert.That(await late.StartAsync("nasgate-2"), Does.Contain("Host name is nasgate-3.local"));
    }

    [Test]
    public async Task Ports_in_use_stop_nothing_else()
    {
        using var http = _segment.Occupy(1, 5357, ProtocolType.Tcp);
        using var mdns = _segment.Occupy(1, 5353, ProtocolType.Udp);
        var wsdd = _desktop.StartWsdd();
        await UpAsync("--listen", "0.0.0.0");

        await BecomesAsync(LogOfGateway, Does.Contain("No multicast DNS on eth0"));
        await LogsAsync(wsdd, "discovered NASGATE");
        mdns.Close();
        await BecomesAsync(() => _desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.1"));
    }

    [Test]
    public async Task The_name_follows_a_move_and_a_failover()
    {
        var wsdd = _desktop.StartWsdd();
        Start(Client, ["etcd", "--data-dir", _directory["etcd"], "--listen-client-urls", Etcd, "--advertise-client-urls", Etcd]);
        Start(Client, Role("node", "n1", "--listen", "10.78.0.3:7000"));
        await Start(1, Role("serve", "gw1", "--listen", "0.0.0.0", "--replicas", "1")).LineAsync("nasgate: ready, serving", StepMax);
        var second = Start(2, Role("serve", "gw2", "--listen", "0.0.0.0", "--replicas", "1"));
        await second.LineAsync("nasgate: ready", StepMax);
        await BecomesAsync(() => _desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.1"));
        var certificate = ImportCertificate(1);

        // Without a service address, the name leads to the owner.
        await BecomesAsync(() => Run(1, "volume move files --to gw2").Code, Is.Zero);
        await BecomesAsync(() => _desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.2"));
        await LogsAsync(wsdd, "discovered NASGATE in Workgroup:WORKGROUP on 10.78.0.2");
        OpensConsole(certificate, "nasgate.local", "10.78.0.2");

        Succeed(2, "address add 10.78.0.50");
        await BecomesAsync(() => _desktop.Resolve("nasgate.local"), Is.EqualTo("10.78.0.50"));
        await LogsAsync(wsdd, "discovered NASGATE in Workgroup:WORKGROUP on 10.78.0.50");

        _segment.CutOff(2);
        await second.KillAsync();
        await BecomesAsync(() => _segment.Has(1, "10.78.0.50"), Is.True);

        // This Avahi has nothing in its cache, so the answer is that of the successor.
        using var fresh = new LabDesktop(_segment, Client, _directory["fresh"]);
        await _desktop.StopAsync();
        await fresh.StartAsync("fresh");
        await BecomesAsync(() => fresh.Browse("_smb"), Is.EqualTo(["nasgate nasgate.local 445"]));
        Assert.That(fresh.Resolve("nasgate.local"), Is.EqualTo("10.78.0.50"));
        await LogsAsync(fresh.StartWsdd(), "discovered NASGATE in Workgroup:WORKGROUP on 10.78.0.50");
        foreach (var host in (string[])["nasgate.local", "10.78.0.50"]) OpensConsole(certificate, host, "10.78.0.50");
    }

    private async Task BecomesAsync<T>(Func<T> find, IResolveConstraint expected)
    {
        var (constraint, last) = (expected.Resolve(), default(T));
        await Poll.UntilAsync(() => Task.FromResult(constraint.ApplyTo(last = find()).IsSuccess), StepMax);
        Assert.That(last, constraint, () => $"{Tails}\n{LogOfGateway()}");
    }

    private Task LogsAsync(HostProcess process, string text) => BecomesAsync(() => process.Output, Does.Contain(text));

    private string LogOfGateway() => Shell(1, $"grep -h Announcer '{_directory.Root}'/gw*/logs/*").Output;

    private string ImportCertificate(int host)
    {
        Succeed(host, $"certificate >'{_directory["nasgate.crt"]}'");
        return _directory["nasgate.crt"];
    }

    private void OpensConsole(string certificate, string host, string address) => Assert.That(
        _desktop.Run("curl", "-sS", "--cacert", certificate, "--resolve", $"{(host.EndsWith(".local") ? host : "none")}:8443:{address}", $"https://{host}:8443/api/v1/health"),
        Does.StartWith("{"));

    private async Task<HostProcess> UpAsync(params string[] more)
    {
        var gateway = Start(1, [LabRun.Program, "up", "--nodes", "1", "--data", _directory["gw1"], "--secret-file", _directory["secret"], .. more]);
        await gateway.LineAsync("nasgate: ready", StepMax);
        return gateway;
    }

    private string[] Role(string role, string id, params string[] more) =>
        [LabRun.Program, role, "--id", id, "--data", _directory[id], "--secret-file", _directory["secret"], "--control", $"etcd={Etcd}", .. more];

    private HostProcess Start(int host, string[] command)
    {
        _processes.Add(new HostProcess([.. _segment.PrefixOf(host), .. command]));
        return _processes[^1];
    }

    private (int Code, string Output) Run(int host, string words) => Shell(host, $"'{LabRun.Program}' {words} --secret-file '{_directory["secret"]}' </dev/null");

    private string Succeed(int host, string words)
    {
        var (code, output) = Run(host, words);
        Assert.That(code, Is.Zero, $"{words}: {output}\n{Tails}");
        return output;
    }

    private (int Code, string Output) Shell(int host, string script) =>
        HostCommand.Try(_segment.PrefixOf(host)[0], [.. _segment.PrefixOf(host).Skip(1), "sh", "-c", script]);
}
