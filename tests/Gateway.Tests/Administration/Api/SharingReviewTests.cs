using Gateway.Administration.Operations.Sharing;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Tests.Administration.Api;

public sealed class SharingReviewTests
{
    [TestCase("10.0.0.0/24,ro,all_squash", "10.0.0.0/24", "ro,all_squash for 10.0.0.0/24")]
    [TestCase("10.0.0.0/24,root_squash", "10.0.0.7,all_squash", "")]
    [TestCase("10.0.0.0/24,all_squash", "10.0.0.0/24,all_squash,anonuid=0", "anonuid=65534 for 10.0.0.0/24")]
    [TestCase("10.0.0.7,ro 10.0.0.0/24", "10.0.0.0/24", "ro for 10.0.0.7")]
    [TestCase("10.0.0.7,ro 10.0.0.0/24", "10.0.0.0/24 10.0.0.7,ro", "ro for 10.0.0.7")]
    [TestCase("10.0.0.0/24,secure", "*", "the access restriction for all other clients|secure for 10.0.0.0/24")]
    [TestCase("10.0.0.0/24,ro", "10.0.1.0/24,ro", "the access restriction for 10.0.1.0/24")]
    public void What_any_client_gains_is_told(string before, string after, string removed) =>
        Assert.That(string.Join('|', SharingReview.Of(Export(before), Export(after), []).Removed), Is.EqualTo(removed));

    [TestCase("hr=hr:ro:encrypt", "hr=hr:encrypt:nofollow", "option ro")]
    [TestCase("hr=hr:writeback", "hr=hr/inner", "")]
    [TestCase("hr=hr", "hr=:bypasstraverse", "the restriction to /hr of the volume files|the traverse check of parent directories, by option bypasstraverse")]
    public void What_a_share_loses_is_told(string before, string after, string removed) =>
        Assert.That(string.Join('|', SharingReview.Of(Share(before), Share(after), []).Removed), Is.EqualTo(removed));

    [Test]
    public void A_way_around_a_restriction_is_a_warning()
    {
        var (media, hr) = (Export("10.0.0.0/24,ro"), Share("hr=hr:ro"));
        Assert.That(SharingReview.Of(null, media, [media, ExportOptions.Default("files")]).Warnings.Single(), Does.StartWith("the export /files"));
        Assert.That(SharingReview.Of(null, media, [media, ExportOptions.Default("other"), media with { Path = "/same" }]).Warnings, Is.Empty);
        Assert.That(SharingReview.Of(null, hr, [hr, Share("files"), Share("h=h")]).Warnings.Single(), Does.EndWith("share 'files', which is writable"));
    }

    [Test]
    public void A_rule_that_never_counts_is_a_warning() => Assert.That(
        SharingReview.Of(null, Export("10.0.0.0/24 10.0.0.7,ro"), []).Warnings.Single(), Does.StartWith("the rule for 10.0.0.7 never applies"));

    private static ExportOptions Export(string clients) =>
        new() { Path = "/media", Volume = "files", Directory = "media", Clients = ExportClientText.Read(clients) };

    private static ShareOptions Share(string text) => ShareSettings.TryParseOne(text, out var share) ? share : throw new FormatException(text);
}
