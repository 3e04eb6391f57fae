using System.Net;
using System.Text.Json;
using Gateway.NfsClient;

namespace Gateway.Lab.Faults;

/// <summary>Long jobs on joined machines, begun and followed on a standby.</summary>
[TestFixture, Category("Faults")]
public sealed class JobTests
{
    /// <summary>Long enough for the progress to be saved well before the end.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(8);

    private LabMachines _machines = null!;
    private long _files = 10_000;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _machines = new LabMachines();
        await _machines.CreateAsync();
        var server = new IPEndPoint(IPAddress.Parse(LabMachines.ServiceAddress), Nasgate.NfsPort);
        using (var share = _machines.Network.Enter(() => NfsShare.Mount(server, Nasgate.NfsPort, "/files", 1, replyMax: LabMachines.StepMax)))
            ManyFiles.Create(share, "tree", (int)_files);

        // The tree is doubled until that takes long on this hardware.
        for (var took = TimeSpan.Zero; took < Long || _files < 100_000; _files *= 2)
        {
            await _machines.ShellAsync(1, $"nasgate snapshot add s{_files}; nasgate restore /tree --at s{_files} --to /tree/{_files}");
            var job = (await _machines.AskAsync(1, "job", "list")).GetProperty("items")[0];
            took = job.GetProperty("ended").GetDateTimeOffset() - job.GetProperty("began").GetDateTimeOffset();
        }

        await _machines.RunAsync(1, "snapshot", "add", "whole");
    }

    [OneTimeTearDown]
    public void Stop() => _machines.Dispose();

    [Test]
    public async Task A_restore_goes_on_when_its_machine_loses_power()
    {
        var (answer, job) = await InterruptAsync(cutsPower: true, "restore", "/tree", "--at", "whole", "--to", "/copy");

        Assert.That((answer.GetProperty("files").GetInt64(), StateOf(job)), Is.EqualTo((_files, "done")));
    }

    [Test]
    public async Task A_change_of_permissions_goes_on_when_its_machine_loses_power()
    {
        var (answer, job) = await InterruptAsync(cutsPower: true, "permission", "set", "/tree", "--write", "nas", "--recursive");

        Assert.That((StateOf(answer), StateOf(job)), Is.EqualTo(("done", "done")));
        Assert.That(job.GetProperty("done").GetInt64(), Is.GreaterThan(_files));
    }

    [Test]
    public async Task A_verification_goes_on_when_its_volume_moves()
    {
        var (answer, job) = await InterruptAsync(cutsPower: false, "verify");

        Assert.That((answer.GetProperty("clean").GetBoolean(), StateOf(job)), Is.EqualTo((true, "done")), $"{answer}");
    }

    [Test]
    public async Task A_restore_is_cancelled_from_another_machine()
    {
        using var restoring = _machines.Start(2, "restore", "/tree", "--at", "whole", "--to", "/unwanted");
        var id = await AwaitRunningAsync(3);

        Assert.That((await _machines.TryAsync(3, "job", "cancel", id)).Output, Does.Contain("add --yes"));
        await _machines.RunAsync(3, "job", "cancel", id, "--yes");

        Assert.That(await restoring.EndAsync(LabMachines.StepMax), Is.EqualTo(1), restoring.Tail);

        // The second form follows an interrupted request.
        Assert.That(
            restoring.Tail, Does.Contain("To undo it, remove").Or.Contain("Undo: nasgate file remove /unwanted"),
            () => $"{restoring.Tail}\n{_machines.Tails}");
        var (code, shown) = await _machines.TryAsync(1, "job", "show", id, "--wait");
        Assert.That(code, Is.EqualTo(1));
        Assert.That(shown, Does.Contain("Undo: nasgate file remove /unwanted --recursive"));
    }

    private static string StateOf(JsonElement job) => job.GetProperty("state").GetString()!;

    /// <summary>Waits until the command has had time to learn of its job.</summary>
    private async Task<string> AwaitRunningAsync(int machine)
    {
        var id = "";
        await _machines.AwaitAsync(machine, ["job", "list"], jobs =>
        {
            var job = jobs.GetProperty("items")[0];
            id = $"{job.GetProperty("id")}";
            return StateOf(job) == "running" && TimeProvider.System.GetUtcNow() - job.GetProperty("began").GetDateTimeOffset() > Long / 2;
        });
        return id;
    }

    private async Task<(JsonElement Answer, JsonElement Job)> InterruptAsync(bool cutsPower, params string[] arguments)
    {
        await _machines.SettleAsync(1, 2, 3);
        var owner = await _machines.OwnerAsync();
        var standby = owner % 3 + 1;
        if (!cutsPower)
        {
            // A machine that is back from a power cut may still be loading its rows. The former owner has them.
            await _machines.MoveAsync("files", standby);
            (owner, standby) = (standby, owner);
        }

        using var command = _machines.Start(standby, [.. arguments, "--json"]);
        var id = await AwaitRunningAsync(standby);
        if (cutsPower) _machines.PowerOff(owner);
        else await _machines.RunAsync(standby, "volume", "move", "files", "--to", LabMachines.NameOf(standby));
        var interrupted = TimeProvider.System.GetUtcNow();

        var code = await command.EndAsync(2 * LabMachines.StepMax);
        if (cutsPower) await _machines.UpAsync(owner);
        var job = await _machines.AskAsync(standby, "job", "show", id, "--wait");
        Assert.That(job.GetProperty("ended").GetDateTimeOffset(), Is.GreaterThan(interrupted));
        Assert.That(code, Is.Zero, command.Tail);
        return (command.ReadJson(), job);
    }
}
