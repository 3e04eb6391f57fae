using Gateway.Cli.Deployment;
using Gateway.Settings;

namespace Gateway.Tests.Cli;

public sealed class NodeRateTests
{
    [TestCase("50", 50)]
    [TestCase("50M", 50)]
    [TestCase("50MB/s", 50)]
    [TestCase("1.5 GiB/s", 1536)]
    public void A_rate_is_in_mebibytes_unless_it_has_a_unit(string text, long mebibytes) =>
        Assert.That(NodeCommands.BytesPerSecondOf(text), Is.EqualTo(mebibytes << 20));

    [Test]
    public void What_is_no_usable_rate_is_refused([Values("", "0", "-1", "50K", "2T", "50Mbit/s", "fast")] string text) =>
        Assert.That(() => NodeCommands.BytesPerSecondOf(text), Throws.TypeOf<SettingException>());
}
