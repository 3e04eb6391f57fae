using System.Net;
using System.Net.Sockets;

namespace Gateway.Tests.Cli.Checks;

public sealed class CheckCommandTests : DisasterFixture
{
    [Test]
    public async Task A_server_that_is_slow_to_answer_is_not_taken_for_another_program()
    {
        using var silent = new TcpListener(IPAddress.Loopback, HttpPort);
        silent.Start();
        var output = await RunAsync(ExitCode.Failure, $"check --nfs-port {NfsPort} --http-port {HttpPort} --smb-port none");
        Assert.That(output, Does.Contain("has not answered").And.Not.Contain("Stop it"));
    }
}
