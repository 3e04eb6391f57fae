using Gateway.Cli.Processes;
using Gateway.EtcdServer;
using Gateway.Settings;
using Gateway.Tests.Hosting;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Cli.Processes;

/// <summary>What <c>nasgate up</c> prints when it has started.</summary>
public sealed class FirstStartTests
{
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60);

    private string _directory = "";

    [SetUp]
    public void MakeDirectory() => _directory = Directory.CreateTempSubdirectory("nasgate-first").FullName;

    [TearDown]
    public void Clean() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task The_first_user_gets_a_password_when_somebody_can_log_on_with_it()
    {
        Assert.That(await StartAsync(smbPort: 0), Does.Not.Contain("password"));
        Assert.That(await StartAsync(FreePort.Find()), Does.Contain("password of the SMB user nas"));
        Assert.That(await StartAsync(FreePort.Find()), Does.Not.Contain("password"));
    }

    [Test]
    public async Task Output_that_is_no_terminal_has_neither_the_password_nor_a_link_that_logs_in()
    {
        var file = Path.Join(_directory, "first-password");
        await File.WriteAllTextAsync(file, "of a former cluster");
        var printed = await StartAsync(FreePort.Find());

        var password = (await File.ReadAllTextAsync(file)).Trim();
        Assert.That(password, Does.Match(@"^(\w{5}\.){3}\w{5}$"));
        Assert.That(printed, Does.Contain(file).And.Not.Contain(password).And.Not.Contain("#start"));
        Assert.That(File.GetUnixFileMode(file), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    private async Task<string> StartAsync(int smbPort)
    {
        using var output = new NoteWriter();
        using var stop = new CancellationTokenSource();
        var running = TestConsole.RunAsync(() => UpProcess.RunAsync(Options(smbPort), nodeCount: 1, witness: false, stop.Token), output);
        try
        {
            await Task.WhenAny(running, output.Note).WaitAsync(StartMax);
            return output.Note.IsCompleted ? await output.Note : $"It ended with {await running}.";
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }

    private GatewayOptions Options(int smbPort) => LocalGateway.Options(_directory) with
    {
        Process = new ProcessOptions
        {
            DataDirectory = _directory,
            SecretFile = Path.Combine(_directory, "secret"),
            LogLevel = LogLevel.None,
        },
        NfsPort = FreePort.Find(),
        HttpPort = FreePort.Find(),
        Smb = new SmbOptions { Port = smbPort, Shares = [ShareOptions.Default("files")] },
    };

    /// <summary>Waits for the text that a gateway prints when it serves.</summary>
    private sealed class NoteWriter : StringWriter
    {
        private readonly TaskCompletionSource<string> _note = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Note => _note.Task;

        public override void WriteLine(string? value)
        {
            if (value?.StartsWith("nasgate: ready", StringComparison.Ordinal) == true) _note.TrySetResult(value);
        }
    }
}
