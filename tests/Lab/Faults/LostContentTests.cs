namespace Gateway.Lab.Faults;

/// <summary>The last machine of a coded volume continues, although it has only one piece of most content.</summary>
[TestFixture, Category("Faults")]
public sealed class LostContentTests : SpreadMachinesFixture
{
    [Test]
    public async Task The_loss_is_reported_until_the_files_are_deleted_and_an_old_disk_brings_them_back()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.ShellAsync(1, $"{Content} | nasgate file put /large");
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "2+1", "--cold-after", "1s", "--yes");
        await AwaitWholeAsync(machines, 1, 2, 3);
        foreach (var machine in (int[])[1, 2, 3]) machines.PowerOff(machine);

        Assert.That(await machines.RunAsync(3, "recover", "--from", "m3", "--yes"), Does.Contain("reading it will fail"));
        await machines.UpAsync(3);
        await machines.AwaitAlertAsync(3, "ContentUnreadable");
        var check = await machines.TryAsync(3, "check");
        Assert.That((check.Code, check.Output.Contains("Some files of volume files cannot be read", StringComparison.Ordinal)), Is.EqualTo((1, true)), check.Output);
        Assert.That((await machines.TryAsync(3, "verify")).Output, Does.Contain("/files/large").And.Contain("is lost"));
        using (var guest = await machines.BootClientAsync("lost-content.sh", LabMachines.AddressOf(3)))
            (await guest.ReportAsync(LabMachines.StepMax)).AssertPassed("read");

        machines.PowerOff(3);
        await machines.ShellAsync(3, $"""
            nasgate extract "$data/node1" {machines.Directory["out"]} --with {machines.DataOf(2)}/node1
            {Content} | cmp - {machines.Directory["out"]}/large
            """);
        await machines.UpAsync(3);
        await machines.AwaitAlertAsync(3, "ContentUnreadable");
        await machines.ShellAsync(3, "nasgate history off; nasgate file remove /large");
        await machines.AwaitNoAlertAsync(3, "ContentUnreadable");
    }
}
