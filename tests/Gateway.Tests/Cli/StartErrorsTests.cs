using System.Net;
using System.Net.Sockets;
using Gateway.Cli;
using Gateway.EtcdServer;
using Gateway.Replication.Control;

namespace Gateway.Tests.Cli;

/// <summary>If a process cannot start, it prints one clear line that says what to do, and ends with exit code 2.</summary>
public sealed class StartErrorsTests
{
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(60);

    private readonly StringWriter _errors = new();
    private string _directory = "";
    private Socket _taken = null!;

    private string Data => Path.Combine(_directory, "data");

    private int TakenPort => ((IPEndPoint)_taken.LocalEndPoint!).Port;

    [SetUp]
    public void SetUp()
    {
        _directory = Directory.CreateTempSubdirectory("nasgate-start").FullName;
        _errors.GetStringBuilder().Clear();
        _taken = new Socket(SocketType.Stream, ProtocolType.Tcp);
        _taken.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _taken.Listen();
    }

    [TearDown]
    public void TearDown()
    {
        _taken.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [TestCase("nfs-port")]
    [TestCase("smb-port")]
    [TestCase("http-port")]
    [TestCase("metrics-port")]
    [TestCase("ready-port")]
    public Task A_port_in_use(string setting) => ExpectAsync(Up([setting], $"--{setting}={TakenPort}"), $"port {TakenPort} is already in use", $"--{setting}");

    [Test]
    public Task A_port_of_a_node_in_use() =>
        ExpectAsync(["node", "--data", Data, "--secret-file", $"{Data}/secret", "--id", "a", "--listen", $"127.0.0.1:{TakenPort}"], "is already in use", "--listen");

    [Test]
    public Task An_address_that_this_machine_does_not_have() =>
        ExpectAsync(Up(["listen"], "--listen=192.0.2.1"), "does not have that address", "0.0.0.0");

    [Test]
    public async Task A_data_directory_that_is_a_file()
    {
        File.WriteAllText(Data, "");
        await ExpectAsync(Up([]), "--data", Data);
    }

    [Test]
    public async Task A_data_directory_that_another_process_has()
    {
        using var control = EmbeddedControlPlane.Open(Path.Combine(Data, "gateway", "control"));
        await ExpectAsync(Up([]), "in use by another process", "stop that");
    }

    [Test]
    public async Task A_secret_file_that_is_a_directory_or_open_to_others()
    {
        var secret = Path.Combine(Data, "secret");
        Directory.CreateDirectory(secret);
        await ExpectAsync(Up([]), secret, "is a directory");
        Directory.Delete(secret);
        File.WriteAllText(secret, "");
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        await ExpectAsync(Up([]), secret, "chmod 600");
    }

    // Uses free ports, except for the settings that the test is about.
    private string[] Up(string[] settings, params string[] more)
    {
        string[] ports = [.. new[] { "nfs-port", "http-port" }.Except(settings).Select(name => $"--{name}={FreePort.Find()}")];
        string[] smb = settings.Contains("smb-port") ? [] : ["--smb-port=none"];
        return ["up", "--data", Data, "--nodes=1", .. ports, .. smb, .. more];
    }

    private async Task ExpectAsync(string[] arguments, params string[] says)
    {
        _errors.GetStringBuilder().Clear();
        var exit = await TestConsole.RunAsync(() => CommandLine.RunAsync(arguments, _ => null), TextWriter.Null, _errors).WaitAsync(EndMax);
        var printed = _errors.ToString();
        Assert.That(exit, Is.EqualTo(ExitCode.Usage), printed);
        Assert.That(printed.Split('\n', StringSplitOptions.RemoveEmptyEntries), Has.Length.EqualTo(1), printed);
        Assert.That(printed, Does.StartWith("nasgate: "));
        foreach (var word in says) Assert.That(printed, Does.Contain(word));
    }
}
