namespace Gateway.Tests.Cli;

public sealed class MajorityReadsTests : DisasterFixture
{
    private const int Reads = 100;

    [Test]
    public async Task The_setting_takes_effect_at_once_and_outlasts_a_restart()
    {
        await using (Up())
        {
            Assert.That(await EntriesOfReadsAsync(), Is.LessThan(Reads));
            await CallAsync("setting set majority-reads on");
            Assert.That(await EntriesOfReadsAsync(), Is.AtLeast(Reads));
        }

        await using var again = Up();
        Assert.That(await EntriesOfReadsAsync(), Is.AtLeast(Reads));
        await CallAsync("setting set majority-reads off");
        Assert.That(await EntriesOfReadsAsync(), Is.LessThan(Reads));
    }

    /// <summary>A read that the nodes confirm is an entry of the journal.</summary>
    private async Task<long> EntriesOfReadsAsync()
    {
        using var share = await MountAsync();
        var before = await AwaitStatusAsync(volume => volume.State == "serving");
        for (var read = 0; read < Reads; read++) share.Lookup(share.Root, "missing");
        return (long)((await AwaitStatusAsync(_ => true)).CommittedIndex - before.CommittedIndex);
    }
}
