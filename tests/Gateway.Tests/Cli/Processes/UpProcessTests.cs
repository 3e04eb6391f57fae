using System.Net;
using System.Net.Sockets;
using Gateway.Cli;
using Gateway.Cli.Processes;
using Gateway.EtcdServer;
using Gateway.Nfs.Exports;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Released;
using Gateway.Settings;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Cli.Processes;

/// <summary><c>nasgate up</c> with the data directory of an earlier version.</summary>
[TestFixture("aae9440")]
[TestFixture("9cc0faa")]
public sealed class UpProcessTests(string commit)
{
    private const int Nodes = 3;
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60);

    private string _directory = "";

    [SetUp]
    public void Extract()
    {
        _directory = Directory.CreateTempSubdirectory("nasgate-released").FullName;
        ReleasedDirectory.Extract(commit, _directory);
    }

    [TearDown]
    public void Remove() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Everything_is_there_and_again_after_a_restart()
    {
        var pattern = Enumerable.Range(0, 1_348_576).Select(at => (byte)(at % (1 << 20) % 251)).ToArray();
        for (var start = 1; start <= 2; start++)
        {
            using var stop = new CancellationTokenSource();
            var port = FreePort.Find();
            var running = UpProcess.RunAsync(Options(port), Nodes, witness: false, stop.Token);
            int code;
            try
            {
                using var share = await MountAsync(port, running);
                var docs = share.Lookup(share.Root, "docs").Handle;
                Assert.That(Read(share, docs, "readme.txt"), Is.EqualTo("written by the release\n"u8.ToArray()), $"start {start}");
                Assert.That(share.Lookup(docs, "removed.txt").Status, Is.EqualTo(Nfs3Status.NoEntry));
                Assert.That(Read(share, share.Root, "log"), Is.EqualTo(Enumerable.Repeat((byte)'z', 32_000)));
                Assert.That(Read(share, share.Root, "pattern").AsSpan().SequenceEqual(pattern), Is.True);
                Assert.That(share.Lookup(share.Lookup(share.Root, "many").Handle, "f99").Status, Is.EqualTo(Nfs3Status.Ok));
                Assert.That(share.Lookup(docs, ".snapshots").Status, Is.EqualTo(Nfs3Status.Ok), "its past begins with the first start");
            }
            finally
            {
                await stop.CancelAsync();
                code = await running;
            }

            Assert.That(code, Is.EqualTo(ExitCode.Success));
        }
    }

    [Test]
    public async Task Where_its_records_are_lost_no_empty_volume_takes_its_place_unless_it_is_asked_for()
    {
        Directory.Delete(Path.Combine(_directory, "gateway"), recursive: true);
        using var stop = new CancellationTokenSource();
        var options = Options(FreePort.Find());
        var running = UpProcess.RunAsync(options, Nodes, witness: false, stop.Token);
        try
        {
            await Eventually.HoldsAsync(async () => (await WaitsAsync(options)).Contains("does not know", StringComparison.Ordinal));
            Assert.That(() => NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, options.NfsPort), options.NfsPort, "/files", 1),
                Throws.InstanceOf<SocketException>());

            string[] create = ["volume", "create", "files", "--data", _directory, $"--http-port={options.HttpPort}"];
            Assert.That(await CommandLine.RunAsync(create, _ => null), Is.EqualTo(ExitCode.Failure));
            Assert.That(await CommandLine.RunAsync([.. create, "--force"], _ => null), Is.EqualTo(ExitCode.Success));
            using var share = await MountAsync(options.NfsPort, running);
            Assert.That(share.Lookup(share.Root, "docs").Status, Is.EqualTo(Nfs3Status.NoEntry));
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }

    private static async Task<string> WaitsAsync(GatewayOptions options)
    {
        try
        {
            var status = await LocalStatus.GetAsync(options.Process.SecretFile, options.HttpPort);
            return status.Volumes is [var volume, ..] ? volume.Waits : "";
        }
        catch (Exception starting) when (Failure.IsOfCall(starting))
        {
            return starting.Message;
        }
    }

    private GatewayOptions Options(int port) => new()
    {
        Process = new ProcessOptions
        {
            DataDirectory = _directory,
            SecretFile = Path.Combine(_directory, "secret"),
            LogLevel = LogLevel.Information,
        },
        Listen = IPAddress.Loopback,
        NfsPort = port,
        HttpPort = FreePort.Find(),
        Portmap = false,
        Nodes = [],
        Exports = [ExportOptions.Default("files")],
    };

    private static async Task<NfsShare> MountAsync(int port, Task running)
    {
        using var timeout = new CancellationTokenSource(StartMax);
        while (true)
        {
            if (running.IsCompleted) await running;
            try
            {
                return NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, port), port, "/files", 1);
            }
            catch (SocketException)
            {
                await Task.Delay(20, timeout.Token);
            }
        }
    }

    private static byte[] Read(NfsShare share, Nfs3Handle directory, string name)
    {
        var file = share.Lookup(directory, name).Handle;
        var content = new List<byte>();
        while (true)
        {
            var read = share.Read(file, (ulong)content.Count, 1 << 18);
            Assert.That(read.Status, Is.EqualTo(Nfs3Status.Ok), name);
            content.AddRange(read.Content);
            if (read.IsEndOfFile) return [.. content];
        }
    }
}
