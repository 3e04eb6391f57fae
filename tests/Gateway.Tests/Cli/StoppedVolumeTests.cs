namespace Gateway.Tests.Cli;

public sealed class StoppedVolumeTests : DisasterFixture
{
    [Test]
    public async Task A_volume_stays_stopped_through_a_restart_and_a_recovery_but_not_beyond_its_removal()
    {
        await using (Up())
        {
            await WriteFilesAsync();
            await CallAsync("volume add hr");
            await WriteFilesAsync("hr");
            await CallAsync("volume stop files --force");
            await CallAsync("volume stop hr --force");
        }

        await using (Up()) await AssertStoppedAsync();

        Lose("gateway");
        File.Delete(SecretFile);
        await RunAsync(ExitCode.Success, "recover --new-secret --yes");
        await using (Up())
        {
            await AssertStoppedAsync();
            await CallAsync("volume start files");
            await CompareFilesAsync();
            Assert.That(TryMount("hr"), Is.Null);

            await CallAsync("volume remove hr --yes");
            await CallAsync("volume add hr");
            await WriteFilesAsync("hr");
        }
    }

    private async Task AssertStoppedAsync()
    {
        await AwaitStatusAsync(volume => volume is { State: "serving", IsStopped: true });
        Assert.That(TryMount("files"), Is.Null);
        Assert.That(await CallAsync("status"), Does.Contain("volume files: stopped").And.Contain("volume start files"));
    }
}
