using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Gateway.Cli;
using Gateway.Cluster.Records;
using Gateway.Protocol.Nfs3;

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
        SharedSecret.LoadOrCreate(Path.Join(Data, "secret"));
        using var command = Start(signal, Program, "status", $"--data={Data}", $"--http-port={((IPEndPoint)silent.LocalEndpoint).Port}");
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

    // Ctrl-C ends every command of a pipeline, so the input ends at the same moment. The runtime may report the signal later.
    [TestCase("INT", 130)]
    [TestCase("TERM", 143)]
    public async Task Input_that_ends_with_a_signal_replaces_no_file(string signal, int code)
    {
        if (!Environment.IsPrivilegedProcess) Assert.Ignore("attaching to another process needs root");
        await using var server = Up();
        using var share = await MountAsync();
        string[] put = [Program, "file", "put", "/report", "--replace", $"--data={Data}", $"--http-port={HttpPort}"];
        using (var whole = Start(signal, put))
        {
            await whole.StandardInput.WriteAsync("whole");
            whole.StandardInput.Close();
            await whole.WaitForExitAsync().WaitAsync(StepMax);
            Assert.That(whole.ExitCode, Is.Zero);
        }

        using var command = Start(signal, put);
        await AwaitReadingAsync(command);
        using var delay = await DelaySignalHandlersAsync(command);
        await SignalAsync(command, signal);
        command.StandardInput.Close();

        await AssertInterruptedAsync(command, code);
        await delay.WaitForExitAsync().WaitAsync(StepMax);
        Assert.That(share.Read(share.Lookup(share.Root, "report").Handle, 0, 8).Content.ToArray(), Is.EqualTo("whole"u8.ToArray()));
    }

    [Test]
    public async Task Input_that_fails_is_named_as_the_cause_and_stores_no_file()
    {
        await using var server = Up();
        using var share = await MountAsync();
        using var command = Start(
            "INT", "bash", "-c", "exec \"$@\" </", "script", Program, "file", "put", "/report", $"--data={Data}", $"--http-port={HttpPort}");

        Assert.That(await command.StandardError.ReadToEndAsync().WaitAsync(StepMax), Does.StartWith("nasgate: cannot read standard input: "));
        await command.WaitForExitAsync().WaitAsync(StepMax);
        Assert.That(command.ExitCode, Is.EqualTo(1));
        Assert.That(share.Lookup(share.Root, "report").Status, Is.EqualTo(Nfs3Status.NoEntry));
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

    // One thread of the runtime reads signals from a pipe and starts their handlers. A busy machine delays it too, but only now and then.
    private static async Task<Process> DelaySignalHandlersAsync(Process command)
    {
        var thread = Directory.GetDirectories($"/proc/{command.Id}/task").Single(task => NameOf(task) == ".NET SigHandler\n");
        var strace = Process.Start(new ProcessStartInfo(
            "strace", ["-o", "/dev/null", "-e", "trace=read", "-e", "inject=read:delay_exit=2s", "-p", Path.GetFileName(thread)])
        {
            RedirectStandardError = true,
        })!;
        Assert.That(await strace.StandardError.ReadLineAsync().WaitAsync(StepMax), Does.EndWith(" attached"));
        return strace;

        static string? NameOf(string task)
        {
            try
            {
                return File.ReadAllText(Path.Combine(task, "comm"));
            }
            catch (IOException)
            {
                // The thread has ended since it was listed.
                return null;
            }
        }
    }

    // Signals the process group, as a terminal does.
    private static async Task SignalAsync(Process command, string signal)
    {
        using var kill = Process.Start("kill", [$"-{signal}", "--", $"-{command.Id}"]);
        await kill.WaitForExitAsync();
    }

    private static async Task InterruptAsync(Process command, string signal, int code)
    {
        await SignalAsync(command, signal);
        await AssertInterruptedAsync(command, code);
    }

    private static async Task AssertInterruptedAsync(Process command, int code)
    {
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
