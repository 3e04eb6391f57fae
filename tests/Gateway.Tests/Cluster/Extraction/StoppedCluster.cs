using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Gateway.Cli.Processes;
using Gateway.Cluster.Extraction;
using Gateway.EtcdServer;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Hosting;

namespace Gateway.Tests.Cluster.Extraction;

/// <summary>The data directory of <c>up</c>, which runs only while a client writes, and a place for targets.</summary>
internal sealed class StoppedCluster : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("nasgate-extract").FullName;

    public string Data => this["data"];

    public string this[string name] => Path.Join(_root, name);

    /// <summary>Names, lengths, times of change and hashes of everything in a directory.</summary>
    public static List<string> Fingerprint(string directory) =>
    [
        .. new DirectoryInfo(directory).EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
            .Select(one => $"{one.FullName} {one.LastWriteTimeUtc:O} {(one is FileInfo file ? Hash(file) : "")}").Order(StringComparer.Ordinal),
    ];

    public static Nfs3Handle Put(NfsShare share, Nfs3Handle directory, string name, byte[] content, ulong offset = 0)
    {
        const int chunk = 1 << 20;
        var file = share.Create(directory, name).Handle!.Value;
        for (var at = 0; at < content.Length; at += chunk)
        {
            var written = share.Write(file, offset + (ulong)at, content.AsSpan(at, Math.Min(chunk, content.Length - at)), Nfs3Stability.FileSync);
            Assert.That(written.Status, Is.EqualTo(Nfs3Status.Ok));
        }

        return file;
    }

    public static byte[] Noise(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    public string Node(int number) => Path.Join(Data, $"node{number}");

    public string Copy(int number) => Directory.GetDirectories(Path.Join(Node(number), "volumes")).Single();

    public Task<ExtractReport> ExtractAsync(int node, string target = "out", string? path = null) =>
        new Extractor(Node(node), this[target], path: path).RunAsync(CancellationToken.None);

    public async Task RunAsync(Action<NfsShare> client, bool witness = false)
    {
        using var stop = new CancellationTokenSource();

        // Only a failed node makes a slice spill, and not one that is slow.
        var options = LocalGateway.Options(Data) with { NfsPort = FreePort.Find(), HttpPort = FreePort.Find(), SpillAfter = Timeout.InfiniteTimeSpan };
        var running = UpProcess.RunAsync(options with { Process = options.Process with { SecretFile = this["secret"] } }, 3, witness, stop.Token);
        NfsShare? share = null;
        try
        {
            await ApiFixture.UntilAsync(async () =>
            {
                if (running.IsCompleted) await running;
                try
                {
                    share = NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, options.NfsPort), options.NfsPort, "/files", (uint)options.NfsPort << 16);
                    return true;
                }
                catch (SocketException)
                {
                    return false;
                }
            });
            client(share!);
        }
        finally
        {
            share?.Dispose();
            await stop.CancelAsync();
            await running;
        }
    }

    /// <summary>The node refuses all requests from the next start on. So every majority includes both other nodes.</summary>
    public void FailDevice(int node) =>
        File.WriteAllText(Path.Join(Copy(node), "device-failures"), "2026-01-01T00:00:00.0000000+00:00\n2026-01-01T00:00:01.0000000+00:00\n");

    /// <summary>Flips a bit at the last place where the node's files of a kind have these bytes.</summary>
    public void Damage(int node, string files, ReadOnlySpan<byte> content, int offset = 0)
    {
        foreach (var file in Directory.GetFiles(Copy(node), files).OrderDescending(StringComparer.Ordinal))
        {
            var bytes = File.ReadAllBytes(file);
            var at = bytes.AsSpan().LastIndexOf(content);
            if (at < 0) continue;

            using var handle = File.OpenHandle(file, access: FileAccess.Write);
            RandomAccess.Write(handle, [(byte)(bytes[at + offset] ^ 1)], at + offset);
            return;
        }

        Assert.Fail($"No file {files} has the bytes.");
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private static string Hash(FileInfo file)
    {
        using var content = file.OpenRead();
        return Convert.ToHexString(SHA256.HashData(content));
    }
}
