using Gateway.Cluster.Records;
using Gateway.Tests.Administration.Api;

namespace Gateway.Tests;

public sealed class FormatNeedTests
{
    [Test]
    public void The_version_rises_with_the_format() =>
        Assert.That(ProcessVersions.OwnVersion, Does.StartWith($"{FormatNeed.VersionOf(FormatNeed.Newest)}."));

    [TestCase("container/chart/Chart.yaml", "\nversion: ")]
    [TestCase("container/chart/Chart.yaml", "\nappVersion: ")]
    [TestCase("docs/start/kubernetes.md", "/nasgate:")]
    [TestCase("docs/internals/formats.md", "| ")]
    [TestCase("CHANGELOG.md", "\n## ")]
    public void A_file_has_the_version_of_the_program(string file, string before) =>
        Assert.That(File.ReadAllText(ApiFixture.InRepository(file)), Does.Contain(before + ProcessVersions.OwnVersion.Split('+')[0]));

    [TestCase(4, "0.1.0+f4b3897", "0.4.0+f4b3897")]
    [TestCase(6, "0.1.0", "0.6.0")]
    [TestCase(7, "0.7.2+5d1c0e2", "0.7.2+5d1c0e2")]
    [TestCase(10, "0.10.0", "0.10.0")]
    public void An_early_program_is_named_by_its_format(int format, string published, string expected) =>
        Assert.That(FormatNeed.VersionOf(format, published), Is.EqualTo(expected));
}
