using System.Security.Cryptography.X509Certificates;
using Gateway.Lab.Scenarios;

namespace Gateway.Lab.Faults;

/// <summary>A joined machine boots with a wrong clock. Its etcd, a static program, keeps the right time.</summary>
[TestFixture, Category("Faults")]
public sealed class WrongClockTests
{
    private const string Content = "seq 1 30000";

    [Test]
    public async Task Every_machine_starts_again_after_one_has_booted_in_the_past_or_the_future()
    {
        using var machines = new LabMachines();
        await machines.CreateAsync(withWitness: true);
        await machines.ShellAsync(1, $"{Content} | nasgate file put /before");
        var clock = new WallClock(WallClock.Build(machines.Directory), machines.Directory["clock"]);
        machines.Environments[2] = machines.Environments[3] = clock.Environment;

        foreach (var (machine, years) in ((int, int)[])[(2, -11), (3, -50), (2, 31), (3, 2)])
        {
            await BootAsync(machine, years * 365, () => machines[machine].Tail.Contains("the clock of this machine shows", StringComparison.Ordinal));
            await machines[machine].LineAsync("nasgate: ready", LabMachines.StepMax);
            await machines.SettleAsync(1, 2, 3);
        }

        // It renews the certificates of all machines.
        await BootAsync(2, 90, () => DaysLeft(1) > 400 && DaysLeft(3) > 400);
        await RestartAllAsync();

        // It can only sign its own.
        await BootAsync(2, 500, () => DaysLeft(2) > 500);
        await RestartAllAsync();
        await machines.ShellAsync(2, $"nasgate file get /before | cmp - <({Content})");
        Assert.That(await machines.RunAsync(1, "alert", "list"), Does.Not.Contain("ertificate"));

        async Task BootAsync(int machine, int daysAhead, Func<bool> hasNoticed)
        {
            machines.PowerOff(machine);
            clock.Ahead = TimeSpan.FromDays(daysAhead);
            machines.PowerOn(machine);
            Assert.That(await Poll.UntilAsync(hasNoticed, LabMachines.StepMax), Is.True, () => machines.Tails);
            TestContext.Out.WriteLine(machines[machine].Tail);
            clock.Ahead = TimeSpan.Zero;
        }

        async Task RestartAllAsync()
        {
            int[] all = [1, 2, 3];
            foreach (var machine in all) machines.PowerOff(machine);
            await Task.WhenAll(all.Select(machine => machines.UpAsync(machine)).ToList());
            await machines.SettleAsync(all);
        }

        double DaysLeft(int machine)
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(machines.DataOf(machine), "machine/machine.crt")));
            return (certificate.NotAfter.ToUniversalTime() - TimeProvider.System.GetUtcNow().UtcDateTime).TotalDays;
        }
    }
}
