using System.Diagnostics;
using System.Globalization;
using Gateway.Assertions;

namespace Gateway.Lab.Faults;

/// <summary>
/// Two kernels with NFS 4.1 and 4.2 count under a lock, create and rename (<c>guest/count.py</c>), while joined machines lose their owner in every
/// way. <c>NASGATE_FAILOVERS</c> says how often.
/// </summary>
[TestFixture, Category("Faults")]
public sealed class Nfs4FailoverTests : JoinedClusterFixture
{
    private static readonly int[] All = [1, 2, 3];
    private static readonly string[] Counters = ["first", "second", "third"];
    private static readonly string[] Workers = [.. Counters, "renamed", "kept"];

    private GuestKernel[] _guests = [];

    private enum Failover
    {
        PowerCut,
        Kill,
        Move,
        Freeze,
        Stop,
        CablePulled,
        Blackout,
    }

    [Test]
    public async Task Nothing_fails_or_runs_twice_and_no_lock_is_lost()
    {
        var kinds = Enum.GetValues<Failover>();
        var count = int.Parse(Environment.GetEnvironmentVariable("NASGATE_FAILOVERS") ?? $"{2 * kinds.Length}", CultureInfo.InvariantCulture);
        await Machines.CreateAsync();
        await Machines.RunAsync(1, "setting", "set", "nfs4", "on");
        await Machines.OwnerAsync();
        using var capture = await LabCapture.StartAsync(Machines.Network, Machines.Directory);
        var variables = new Dictionary<string, string> { [LabRun.NfsVersionVariable] = "4.2" };
        using var one = await Machines.BootClientAsync("count.sh", variables: variables);
        using var two = await Machines.BootClientAsync("count.sh", variables: variables);
        _guests = [one, two];
        await AllWorkAsync("the start");

        for (var done = 0; done < count; done++)
        {
            await FailOverAsync(kinds[done % kinds.Length], done + 1);
            HangLimitAttribute.NoteProgress();
        }

        await StopAndCompareAsync();
        Assert.That(await capture.FindFaultsAsync(), Is.Empty);
    }

    [Test]
    public async Task A_mount_follows_its_own_address_whatever_else_the_client_has_mounted()
    {
        const string More = "10.77.0.51";
        await Machines.CreateAsync();
        await Machines.RunAsync(1, "setting", "set", "nfs4", "on");
        await Machines.RunAsync(1, "setting", "set", "balance", "off");
        await Machines.RunAsync(1, "volume", "add", "more");
        await Machines.RunAsync(1, "address", "add", More, "--volume", "more");
        await Machines.MoveAsync("files", 1);
        await Machines.MoveAsync("more", 1);
        using var guest = await Machines.BootClientAsync("addresses.sh", variables: new Dictionary<string, string>
        {
            [LabRun.NfsVersionVariable] = "4.2",
            ["LAB_OWN"] = LabMachines.AddressOf(1),
            ["LAB_MORE"] = More,
        });
        await guest.MarkedAsync("locked", LabMachines.StepMax);

        await Machines.MoveAsync("more", 2);
        await Machines.MoveAsync("files", 3);
        guest.Go("moved");
        var report = await guest.ReportAsync(LabMachines.StepMax);
        report.AssertPassed("mount");
        report.AssertPassed("write");
    }

    private async Task FailOverAsync(Failover kind, int number)
    {
        var (owner, began) = (await Machines.OwnerAsync(), Stopwatch.GetTimestamp());
        var repair = await CauseAsync(kind, owner);
        if (kind != Failover.Blackout)
            Assert.That(await Poll.UntilAsync(async () => await Machines.OwnerAsync() != owner, LabMachines.StepMax), () => $"{kind}\n{Machines.Tails}");

        await AllWorkAsync($"failover {number}, {kind}");
        await TestContext.Progress.WriteLineAsync($"measured: failover {number}, {kind}: all work after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");
        await repair();
        await Machines.SettleAsync(All);
    }

    /// <summary>Returns what makes the cluster whole again.</summary>
    private async Task<Func<Task>> CauseAsync(Failover kind, int owner)
    {
        switch (kind)
        {
            case Failover.PowerCut:
                Machines.PowerOff(owner);
                break;
            case Failover.Kill:
                await Machines[owner].KillAsync();
                break;
            case Failover.Stop:
                Machines[owner].Signal(Signals.Terminate);
                Assert.That(await Machines[owner].EndAsync(LabMachines.StepMax), Is.Zero, () => Machines.Tails);
                break;
            case Failover.Move:
                await Machines.MoveAsync("files", (owner % All.Length) + 1);
                return () => Task.CompletedTask;
            case Failover.Freeze:
                Machines[owner].Signal(Signals.Stop);
                return Later(() => Machines[owner].Signal(Signals.Continue));
            case Failover.CablePulled:
                SetCable(owner, "down");
                return Later(() => SetCable(owner, "up"));
            default:
                foreach (var machine in All) Machines.PowerOff(machine);
                foreach (var machine in All) Machines.PowerOn(machine);
                return () => Task.CompletedTask;
        }

        return () => Machines.UpAsync(owner);

        static Func<Task> Later(Action repair) => () => Task.Run(repair);
    }

    private void SetCable(int machine, string state) =>
        HostCommand.Run("ip", "-n", Machines.Network.Prefix[^1], "link", "set", Machines.CableOf(machine), state);

    /// <summary>Waits until each worker of both guests has done a whole round that began after this call.</summary>
    private async Task AllWorkAsync(string when)
    {
        var wanted = (from guest in _guests from worker in Workers select (Guest: guest, Worker: worker, Count: guest.Count(worker) + 2)).ToList();
        await Poll.UntilAsync(
            () => !Behind().Any() || _guests.Any(guest => guest.HasEnded || File.Exists(Path.Combine(guest.Work, "mark.ended"))), LabMachines.StepMax);
        Assert.That(Behind().ToList(), Is.Empty, () => $"{when}\n{Logs()}\n{Machines.Tails}");

        IEnumerable<string> Behind() => wanted.Where(one => one.Guest.Count(one.Worker) < one.Count).Select(one => one.Worker);

        string Logs() => string.Concat(_guests.SelectMany(guest => Directory.GetFiles(guest.Work, "*.log")).Select(File.ReadAllText));
    }

    private async Task StopAndCompareAsync()
    {
        await File.WriteAllTextAsync(Machines.Directory["stopping"], "");
        foreach (var guest in _guests) guest.Go("stop");
        foreach (var guest in _guests) Assert.That(await guest.MarkedAsync("ended", LabMachines.StepMax), () => Machines.Tails);
        foreach (var guest in _guests) guest.Go("compare");
        var reports = await Task.WhenAll(_guests.Select(guest => guest.ReportAsync(TimeSpan.FromMinutes(15))));
        foreach (var report in reports)
        {
            report.AssertPassed("work");
            report.AssertPassed("compare");
        }

        var counted = _guests.Sum(guest => Counters.Sum(guest.Count));
        Assert.That(_guests.Select(guest => guest.Count("total")), Is.All.EqualTo(counted));
        await TestContext.Progress.WriteLineAsync($"measured: counted to {counted}");

        // Last, so that a line in a kernel's log does not hide whether the count is right.
        foreach (var report in reports) report.AssertPassed("locks");
    }
}
