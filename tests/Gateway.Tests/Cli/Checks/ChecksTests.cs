using System.Net;
using System.Net.Sockets;
using Gateway.Cli.Checks;
using Gateway.Tests.Hosting;

namespace Gateway.Tests.Cli.Checks;

public sealed class ChecksTests
{
    [Test]
    public void A_port_in_use_is_named_with_the_command_that_finds_its_user()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;
        var finding = PortChecks.Run(LocalGateway.Options() with { NfsPort = port }).Single(one => one.Verdict == Verdict.Problem);
        Assert.That($"{finding.Text} {finding.Help}", Does.Contain("--nfs-port").And.EndWith($"sport = :{port}"));
    }

    [TestCase("/dev/shm/not/made", "in memory")]
    [TestCase("/dev/null/below", "cannot create files")]
    public void A_directory_that_keeps_nothing_is_a_problem(string data, string text) =>
        Assert.That(MachineChecks.Run(LocalGateway.Options(data)).Single(one => one.Verdict == Verdict.Problem).Text, Does.Contain(text));
}
