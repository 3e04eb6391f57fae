using System.Net;
using Gateway.Administration.Operations.Sharing;
using Gateway.Nfs.Exports;
using Gateway.Tests.Hosting;

namespace Gateway.Tests.Administration.Operations.Sharing;

public sealed class NfsExposureTests
{
    [TestCase("0.0.0.0", "*", "as root")]
    [TestCase("0.0.0.0", "10.0.0.0/24,root_squash", "as any user")]
    [TestCase("0.0.0.0", "10.0.0.0/24,all_squash", null)]
    [TestCase("0.0.0.0", "10.0.0.5", null)]
    [TestCase("0.0.0.0", "127.0.0.0/8", null)]
    [TestCase("0.0.0.0", "127.0.0.0/1", "as root")]
    [TestCase("127.0.0.1", "*", null)]
    public void Whole_networks_that_choose_their_user_are_a_warning(string listen, string client, string? text)
    {
        var export = ExportOptions.Default("files") with { Clients = ExportClientText.Read(client) };
        var warning = NfsExposure.Describe(LocalGateway.Options("") with { Listen = IPAddress.Parse(listen), NfsPort = 2049, Exports = [export] }, ["files"]);
        Assert.That(warning, text is null ? Is.Null : Does.Contain(text));
    }
}
