using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Gateway.Cli;

namespace Gateway.Tests.Cli;

/// <summary>Commands that are ended while they wait for a gateway or for the user.</summary>
public sealed class InterruptionTests : DisasterFixture
{
    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(60);
    private static readonly string Program = Path.Combine(AppContext.BaseDirectory, "nasgate");

    private string[] AddUser => [Program, "user", "add", "ann", "--password-stdin", $"--data={Data}", $"--http-port={HttpPort}"];

    [TestCase("INT", 130)]
    [TestCase("TERM", 143)]
    public async Task A_command_that_is_interrupted_says_so_in_one_line(string signal, int code)
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var command = Start(signal, Program, "status", $"--http-port={((IPEndPoint)silent.LocalEndpoint).Port}");
        using var asked = await silent.AcceptTcpClientAsync().WaitAsync(StepMax);

        await InterruptAsync(command, signal, code);
    }

    [TestCase("INT", 130)]
    [TestCase("TERM", 143)]
    public async Task A_signal_is_handled_before_the_command_first_awaits_something(string signal, int code)
    {
        using var command = Start(signal, AddUser);
        await AwaitReadingAsync(command);

        await InterruptAsync(command, signal, code);
    }

    [Test]
    public async Task Ctrl_C_at_a_question_ends_the_script_too()
    {
        using var script = Start("INT", ["bash", "-c", "\"$@\"; echo the next line >&2", "script", .. AddUser]);
        await AwaitReadingAsync(script);

        await InterruptAsync(script, "INT", 130);
    }

    [Test]
    public async Task An_answer_after_the_interruption_confirms_nothing()
    {
        await using (Up()) await AwaitAllCopiesAsync();
        var before = ListFiles("node1");
        var secret = Path.Combine(Data, "new-secret");
        var parse = Commands.Root(_ => null).Parse(["recover", "--new-secret", $"--data={Data}/node1", $"--secret-file={secret}"]);
        using var stop = new CancellationTokenSource();
        using var screen = new InterruptingScreen(stop);

        await Assert.ThatAsync(
            () => TestConsole.RunAsync(
                () => parse.InvokeAsync(new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null }, stop.Token),
                screen, input: "new secret\n"),
            Throws.InstanceOf<OperationCanceledException>());

        Assert.That(secret, Does.Not.Exist);
        Assert.That(ListFiles("node1"), Is.EqualTo(before));
    }

    // A background job of a script ignores SIGINT, and its children inherit that.
    private static Process Start(string signal, params string[] arguments) => Process.Start(
        new ProcessStartInfo("env", [$"--default-signal={signal}", "setsid", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
        })!;

    // More than a pipe holds, so the command is reading when the write ends. The line has no end.
    private static Task AwaitReadingAsync(Process command) => command.StandardInput.WriteAsync(new string('x', 2 << 20)).WaitAsync(StepMax);

    // Signals the process group, as a terminal does.
    private static async Task InterruptAsync(Process command, string signal, int code)
    {
        using (var kill = Process.Start("kill", [$"-{signal}", "--", $"-{command.Id}"])) await kill.WaitForExitAsync();

        Assert.That(await command.StandardError.ReadToEndAsync().WaitAsync(StepMax), Is.EqualTo("nasgate: interrupted\n"));
        await command.WaitForExitAsync().WaitAsync(StepMax);
        Assert.That(command.ExitCode, Is.EqualTo(code));
    }

    /// <summary>Interrupts the command when it asks for a confirmation.</summary>
    private sealed class InterruptingScreen(CancellationTokenSource stop) : StringWriter
    {
        public override void Write(string? value)
        {
            if (value?.EndsWith("to confirm: ", StringComparison.Ordinal) == true) stop.Cancel();
        }
    }
}
