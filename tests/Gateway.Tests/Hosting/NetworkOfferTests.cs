using Gateway.Hosting;
using Gateway.Settings;

namespace Gateway.Tests.Hosting;

public sealed class NetworkOfferTests
{
    [TestCase("Backups", true)]
    [TestCase("Time Machine", true)]
    [TestCase("Backups$", false)]
    [TestCase("Accounting", false)]
    [TestCase("files", false)]
    public void Time_machine_is_told_only_of_shares_that_are_meant_for_it(string name, bool isOffered)
    {
        var share = new ShareOptions { Name = name };
        Assert.That(NetworkOffer.IsOfferedForBackups(share), Is.EqualTo(isOffered));
        ShareOptions[] unfit = [share with { ReadOnly = true }, share with { TimeMachine = false }, share with { MacOS = false }, share with { Streams = false }];
        Assert.That(unfit.Where(NetworkOffer.IsOfferedForBackups), Is.Empty);
        Assert.That(NetworkOffer.IsOfferedForBackups(share with { PerUser = true }), Is.EqualTo(!name.EndsWith('$')));
    }

    [Test]
    public void The_gateways_of_unit_tests_send_no_multicast() => Assert.That(LocalGateway.Options().MayAnnounce, Is.False);
}
