using Gateway.Lab.Scenarios;

namespace Gateway.Lab.Faults;

/// <summary><c>invite</c> and <c>join</c> are killed, and are given what must be refused.</summary>
[TestFixture, Category("Faults")]
public sealed class JoinFaultTests
{
    private const int Killed = 128 + Signals.Kill;

    private LabMachines _machines = null!;

    private string Content => _machines.Directory["content"];

    [SetUp]
    public async Task StartAsync()
    {
        _machines = new LabMachines();
        await _machines.UpAsync(1, "--listen", "0.0.0.0");
        HostCommand.Run("dd", "if=/dev/urandom", $"of={Content}", "bs=300K", "count=1");
        Assert.That(Shell(1, $"file put /content < {Content}"), Is.Zero);
    }

    [TearDown]
    public void Stop() => _machines.Dispose();

    [Test]
    public async Task The_first_invitation_is_killed_at_every_step()
    {
        var identity = Path.Combine(_machines.DataOf(1), "machine/machine.json");
        var step = 0;
        while (!File.Exists(identity))
        {
            await StopAsync(1);
            _machines.Environments[1] = KillAt(++step);
            await _machines.UpAsync(1, "--listen", "0.0.0.0");
            _machines.Environments.Remove(1);
            using var invite = _machines.Start(1, "invite", "--name", "m1");
            Assert.That(await _machines[1].EndAsync(LabMachines.StepMax), Is.EqualTo(Killed), () => $"step {step}: {invite.Tail}\n{_machines.Tails}");
            Assert.That(invite.Tail, Does.Not.Contain("nasgate1-"));
        }

        // The last kill came just after the commit, before the control file was marked.
        Assert.That(step, Is.AtLeast(20));
        await _machines.UpAsync(1);
        await _machines.JoinAsync(2, await _machines.InviteAsync(1));
        await AssertContentAsync(2);

        await StopAsync(1);
        var (code, output) = await _machines.TryAsync(1, "serve", "--nodes", "node1=127.0.0.1:7001", "--secret-file", Path.Combine(_machines.DataOf(1), "secret"));
        Assert.That((code, output), Is.EqualTo((2, "nasgate: the data directory belongs to a machine of a cluster: start it with nasgate up")));
    }

    [Test]
    public async Task A_join_is_killed_at_every_step()
    {
        var token = await _machines.InviteAsync(1, "--name", "m1", "--machines", "60");
        var step = 1;
        for (; await TryJoinAsync(2, token, KillAt(step)) is var code and not 0; step++)
        {
            Assert.That(code, Is.EqualTo(Killed), $"step {step}");
            if (step == 4) Assert.That((await _machines.TryAsync(2, "up")).Output, Does.Contain("run nasgate join again"));
            Assert.That(await TryJoinAsync(2, token), Is.Zero, $"after step {step}");
            Assert.That(Directory.GetFiles(Path.Combine(_machines.DataOf(2), "machine"), "*.crt"), Has.Length.EqualTo(4));
            await _machines.RunAsync(1, "machine", "remove", "m2", "--yes");
            Directory.Delete(_machines.DataOf(2), recursive: true);
        }

        Assert.That(step, Is.AtLeast(20));
        await _machines.UpAsync(2);

        // The inviting machine dies between the checks and the admission, and then just after the admission.
        Assert.That(await TryJoinAsync(3, token, KillAt(4, _machines[1].Pid)), Is.EqualTo(2));
        await _machines.UpAsync(1);
        Assert.That(await TryJoinAsync(3, token, KillAt(1, _machines[1].Pid)), Is.Zero);
        _machines.PowerOn(3);
        await _machines.UpAsync(1);
        await _machines.SettleAsync(1, 2, 3);
        await AssertContentAsync(3);
    }

    [Test]
    public async Task Each_refusal_is_one_line_and_changes_nothing()
    {
        var clock = new WallClock(WallClock.Build(_machines.Directory), _machines.Directory["clock"]);
        await StopAsync(1);
        _machines.Environments[1] = clock.Environment;
        await _machines.UpAsync(1, "--listen", "0.0.0.0");
        _machines.Environments.Remove(1);
        var token = await _machines.InviteAsync(1, "--name", "m1", "--machines", "1");
        var first = LabMachines.AddressOf(1);

        await AssertRefusedAsync(first, token[..^1], "the token is mistyped or incomplete");
        await AssertRefusedAsync(token, first, "the address comes first");
        await AssertRefusedAsync(LabNetwork.HostAddress, token, "refuses the connection");
        await AssertRefusedAsync(LabMachines.AddressOf(9), token, "cannot reach 10.77.0.19:7440");
        await AssertRefusedAsync($"{first}:8443", token, "is not a machine of this cluster");
        await WithBlockedPortAsync(2, 7443, () => AssertRefusedAsync(first, token, "cannot reach TCP port 7443 of this machine"));
        await WithBlockedPortAsync(1, 7442, () => AssertRefusedAsync(first, token, "this machine cannot reach TCP port 7442 of m1"));
        await WithBlockedPortAsync(1, 8443, () => AssertRefusedAsync(first, token, "this machine cannot reach TCP port 8443 of m1"));
        await WithBlockedPortAsync(2, 8443, () => AssertRefusedAsync(first, token, "cannot reach TCP port 8443 of this machine"));
        clock.Ahead = TimeSpan.FromMinutes(5);
        await AssertRefusedAsync(first, token, "seconds behind that of m1");
        clock.Ahead = TimeSpan.FromMinutes(61);
        await AssertRefusedAsync(first, token, "the token expired at");
        clock.Ahead = TimeSpan.Zero;

        // The token is for one machine, so this also shows that no refusal has used it.
        Assert.That(await TryJoinAsync(3, token), Is.Zero);
        await AssertRefusedAsync(first, token, "the token is used up");
        var audit = await _machines.RunAsync(1, "audit", "--json");
        Assert.That(audit, Does.Contain("POST invitations").And.Contain("join m3").And.Contain("the token is used up"));
        Assert.That(HostCommand.Try("grep", "-rlF", token[^36..^4], _machines.DataOf(1), _machines.DataOf(3)).Output, Is.Empty);
    }

    private Dictionary<string, string> KillAt(int step, int? victim = null)
    {
        var library = _machines.Directory["killstep.so"];
        if (!File.Exists(library))
            HostCommand.Run("gcc", "-O2", "-Wall", "-Werror", "-fPIC", "-shared", "-o", library, Path.Combine(LabRun.Repository, "tests/Lab/Faults/killstep.c"));
        var environment = new Dictionary<string, string> { ["LD_PRELOAD"] = library, ["LAB_KILL_STEP"] = $"{step}" };
        if (victim is not null) environment["LAB_KILL_PID"] = $"{victim}";
        return environment;
    }

    private async Task<int> TryJoinAsync(int machine, string token, Dictionary<string, string>? environment = null)
    {
        _machines.Environments[machine] = environment ?? [];
        var (code, output) = await _machines.TryAsync(machine, "join", LabMachines.AddressOf(1), token, "--name", LabMachines.NameOf(machine), "--no-start");
        _machines.Environments.Remove(machine);
        if (code is not (0 or Killed)) await TestContext.Out.WriteLineAsync(output);
        return code;
    }

    private async Task StopAsync(int machine)
    {
        if (!_machines[machine].HasExited) _machines[machine].Signal(Signals.Terminate);
        Assert.That(await _machines[machine].EndAsync(LabMachines.StepMax), Is.Not.Null);
    }

    private async Task AssertContentAsync(int machine)
    {
        var isRead = await Poll.UntilAsync(() => Shell(machine, $"file get /content | cmp - {Content}") == 0, LabMachines.StepMax);
        Assert.That(isRead, Is.True, () => _machines.Tails);
    }

    private int Shell(int machine, string command) => HostCommand.Try(
        "ip", [.. _machines.PrefixOf(machine).Skip(1), "sh", "-c", $"{LabRun.Program} --data {_machines.DataOf(machine)} {command}"]).Code;

    private async Task AssertRefusedAsync(string host, string token, string message)
    {
        var (code, output) = await _machines.TryAsync(2, "join", host, token, "--name", "m2");
        Assert.That(output, Does.StartWith("nasgate: ").And.Contain(message).And.Not.Contain("\n"));
        Assert.That(code, Is.EqualTo(2));
        Assert.That(_machines.DataOf(2), Does.Not.Exist);
        Assert.That(await File.ReadAllTextAsync(Path.Combine(_machines.DataOf(1), "machine/machine.json")), Does.Not.Contain("\"m2\""));
    }

    private async Task WithBlockedPortAsync(int machine, int port, Func<Task> run)
    {
        Filter($"table inet lab {{ chain input {{ type filter hook input priority 0; iif eth0 tcp dport {port} drop; }}; }}");
        await run();
        Filter("delete table inet lab");

        void Filter(string command) => HostCommand.Run("ip", [.. _machines.PrefixOf(machine).Skip(1), "nft", command]);
    }
}
