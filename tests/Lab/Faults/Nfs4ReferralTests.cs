namespace Gateway.Lab.Faults;

/// <summary>A kernel knows only the address of the cluster, and a volume has its own (<c>guest/referrals.sh</c>).</summary>
[TestFixture, Category("Faults")]
public sealed class Nfs4ReferralTests : JoinedClusterFixture
{
    private const string More = "10.77.0.51";

    [Test]
    public async Task A_client_is_referred_and_follows_the_volume_when_it_moves_alone()
    {
        await Machines.CreateAsync();
        await Machines.RunAsync(1, "setting", "set", "nfs4", "on");
        await Machines.RunAsync(1, "setting", "set", "balance", "off");
        await Machines.RunAsync(1, "volume", "add", "more");
        await Machines.RunAsync(1, "address", "add", More, "--volume", "more");
        await Machines.MoveAsync("files", 1);
        await Machines.MoveAsync("more", 1);
        using var capture = await LabCapture.StartAsync(Machines.Network, Machines.Directory);
        using var guest = await Machines.BootClientAsync(
            "referrals.sh", variables: new Dictionary<string, string> { [LabRun.NfsVersionVariable] = "4.2", ["LAB_MORE"] = More });
        await guest.MarkedAsync("locked", LabMachines.StepMax);

        await Machines.MoveAsync("more", 2);
        guest.Go("moved");

        var report = await guest.ReportAsync(LabMachines.StepMax);
        report.AssertPassed("mount");
        report.AssertPassed("write");
        Assert.That(await capture.FindFaultsAsync(), Is.Empty);
    }
}
