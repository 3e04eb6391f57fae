using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Gateway.Tests.Cli;

/// <summary>Commands that are ended while they wait for an answer, as real processes.</summary>
public sealed class InterruptionTests
{
    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(60);

    [TestCase("INT", 130)]
    [TestCase("TERM", 143)]
    public async Task A_command_that_is_interrupted_says_so_in_one_line(string signal, int code)
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var port = ((IPEndPoint)silent.LocalEndpoint).Port;
        var program = Path.Combine(AppContext.BaseDirectory, "nasgate");

        // A background job of a script ignores SIGINT, and its children inherit that.
        string[] arguments = [$"--default-signal={signal}", program, "status", $"--http-port={port}"];
        using var command = Process.Start(new ProcessStartInfo("env", arguments) { RedirectStandardError = true })!;
        using var asked = await silent.AcceptTcpClientAsync().WaitAsync(StepMax);
        using (var kill = Process.Start("kill", [$"-{signal}", $"{command.Id}"])) await kill.WaitForExitAsync();

        Assert.That(await command.StandardError.ReadToEndAsync().WaitAsync(StepMax), Is.EqualTo("nasgate: interrupted\n"));
        await command.WaitForExitAsync().WaitAsync(StepMax);
        Assert.That(command.ExitCode, Is.EqualTo(code));
    }
}
