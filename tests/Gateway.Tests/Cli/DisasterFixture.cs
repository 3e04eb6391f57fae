using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json;
using Gateway.Cli;
using Gateway.Cli.Processes;
using Gateway.Cluster.Reports;
using Gateway.EtcdServer;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Settings;
using Gateway.Tests.Hosting;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli;

/// <summary>Runs servers and commands in this process, and a client that writes files before a disaster and compares them after it.</summary>
public abstract class DisasterFixture
{
    /// <summary>One file is stored in rows, the others in slices.</summary>
    private static readonly int[] Sizes = [100, 200_000, 500_000];

    private uint _firstXid;

    protected string Data { get; private set; } = "";

    protected int NfsPort { get; private set; }

    protected int HttpPort { get; private set; }

    protected string SecretFile => Path.Combine(Data, "secret");

    private protected GatewayOptions Options => LocalGateway.Options(Data) with
    {
        Process = LocalGateway.Options(Data).Process with { SecretFile = SecretFile },
        NfsPort = NfsPort,
        HttpPort = HttpPort,
    };

    [SetUp]
    public void Create() =>
        (Data, NfsPort, HttpPort) = (Directory.CreateTempSubdirectory("nasgate-disaster").FullName, FreePort.Find(), FreePort.Find());

    [TearDown]
    public void Remove() => Directory.Delete(Data, recursive: true);

    /// <summary>Its stop saves the last change of the cluster's records, however busy the processors are.</summary>
    protected Server Up(bool witness = false) =>
        new(stop => UpProcess.RunAsync(Options with { LastRecordsWaitMax = TimeSpan.FromMinutes(1) }, nodeCount: 3, witness, stop));

    protected void Lose(string path) => Directory.Delete(Path.Combine(Data, path), recursive: true);

    protected void Move(string from, string to) => Directory.Move(Path.Combine(Data, from), Path.Combine(Data, to));

    /// <summary>Every file and directory below a path, with the time of its last change.</summary>
    protected List<string> ListFiles(string path = "") =>
    [
        .. new DirectoryInfo(Path.Combine(Data, path)).EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
            .Select(file => $"{file.FullName} {file.LastWriteTimeUtc.Ticks}").Order(StringComparer.Ordinal),
    ];

    /// <summary>Runs a command that the gateway answers.</summary>
    protected Task<string> CallAsync(string command, string input = "") => RunAsync(ExitCode.Success, $"{command} --http-port {HttpPort}", input);

    /// <summary>Waits until the gateway's status of the volume <c>files</c> is as wanted, and returns it.</summary>
    private protected async Task<VolumeReport> AwaitStatusAsync(Func<VolumeReport, bool> holds)
    {
        VolumeReport? found = null;
        await Eventually.HoldsAsync(async () =>
        {
            try
            {
                found = (await LocalStatus.GetAsync(Options.Process.SecretFile, HttpPort)).Volumes.FirstOrDefault(volume => volume.Name == "files");
                return found is not null && holds(found);
            }
            catch (Exception starting) when (Failure.IsOfCall(starting))
            {
                return false;
            }
        }, () => $"the last status: {JsonSerializer.Serialize(found)}");
        return found!;
    }

    /// <summary>Waits until each of the three nodes has everything. A write is acknowledged when two have it.</summary>
    private protected Task<VolumeReport> AwaitAllCopiesAsync() => AwaitStatusAsync(volume =>
        volume is { State: "serving", Change: null, Nodes.Count: 3 }
        && volume.Nodes.All(node => node is { State: "up", IsUnchecked: false, OwedSlices: 0, PendingBytes: 0 } && node.MatchIndex >= volume.CommittedIndex));

    /// <summary>Runs a command with <c>--data</c>, and returns all that it prints.</summary>
    protected async Task<string> RunAsync(int exitCode, string command, string input = "", string? data = null)
    {
        using var printed = new StringWriter();
        var code = await TestConsole.RunAsync(() => CommandLine.RunAsync([.. command.Split(' '), "--data", data ?? Data], _ => null), printed, input: input);
        Assert.That(code, Is.EqualTo(exitCode), printed.ToString);
        return printed.ToString();
    }

    protected async Task WriteFilesAsync(string volume = "files")
    {
        using var share = await MountAsync(volume);
        foreach (var size in Sizes)
        {
            var file = share.Create(share.Root, $"f{size}").Handle!.Value;
            Assert.That(share.Write(file, 0, Content(volume, size), Nfs3Stability.FileSync).Status, Is.EqualTo(Nfs3Status.Ok));
        }
    }

    protected async Task CompareFilesAsync(string volume = "files")
    {
        using var share = await MountAsync(volume);
        foreach (var size in Sizes)
        {
            var read = share.Read(share.Lookup(share.Root, $"f{size}").Handle, 0, 1 << 20);
            Assert.That(read.Content.ToArray().SequenceEqual(Content(volume, size)), Is.True, $"f{size} of {volume}: {read.Status}");
        }
    }

    protected static byte[] Content(string volume, int size) => [.. Enumerable.Range(0, size).Select(at => (byte)((at + volume[0]) % 251))];

    protected static bool IsListening(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(place => place.Port == port);

    protected async Task<NfsShare> MountAsync(string volume = "files")
    {
        NfsShare? share = null;
        await Eventually.HoldsAsync(() => (share = TryMount(volume)) is not null);
        return share!;
    }

    protected NfsShare? TryMount(string volume)
    {
        try
        {
            return NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, NfsPort), NfsPort, $"/{volume}", _firstXid += 1000);
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            // The server is still starting.
            return null;
        }
    }

    /// <summary>Runs until it is disposed.</summary>
    protected sealed class Server : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Task<int> _running;

        public Server(Func<CancellationToken, Task<int>> run) => _running = run(_stop.Token);

        public async ValueTask DisposeAsync()
        {
            if (_stop.IsCancellationRequested) return;

            await _stop.CancelAsync();
            await _running;
            _stop.Dispose();
        }
    }
}
