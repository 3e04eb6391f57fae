using System.Net;
using System.Net.Sockets;
using System.Text;
using Gateway.Cli.Processes;
using Gateway.Cluster.Backups;
using Gateway.EtcdServer;
using Gateway.Hosting.Following;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Replication.Backups;
using Gateway.Settings;
using Gateway.SmbClient;
using Gateway.Tests.Cli;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Hosting.Following;

/// <summary>A first site with a backup, and a second site that polls it several times a second.</summary>
public abstract class SecondSiteFixture : DisasterFixture
{
    protected const string Password = "correct-horse";

    private int _siteNfsPort;
    private int _siteSmbPort;
    private uint _xid;

    /// <summary>Has all that is not in the building of the first site.</summary>
    protected string Elsewhere { get; private set; } = "";

    protected string Usb => Path.Join(Elsewhere, "usb");

    protected string Mirror => Path.Join(Elsewhere, "mirror");

    protected string Caches => Path.Join(Elsewhere, "caches");

    protected string KeyFile => Path.Join(Elsewhere, "key");

    protected string SitePorts => $"--nfs-port {_siteNfsPort} --smb-port {_siteSmbPort} --portmap false";

    /// <summary>What the second site has printed since its last start.</summary>
    protected StringWriter Printed { get; private set; } = new();

    private protected WatchedTarget Source { get; private set; } = null!;

    [SetUp]
    public void CreateElsewhere() =>
        (Elsewhere, _siteNfsPort, _siteSmbPort) = (Directory.CreateTempSubdirectory("nasgate-second").FullName, FreePort.Find(), FreePort.Find());

    [TearDown]
    public void RemoveElsewhere() => Directory.Delete(Elsewhere, recursive: true);

    protected static Nfs3Handle Write(NfsShare share, string name, byte[] content)
    {
        var file = share.Lookup(share.Root, name) is { Status: Nfs3Status.Ok } found ? found.Handle : share.Create(share.Root, name).Handle!.Value;
        Assert.That(share.Write(file, 0, content, Nfs3Stability.FileSync).Status, Is.EqualTo(Nfs3Status.Ok));
        return file;
    }

    protected static Nfs3Handle Find(NfsShare share, string path) => path.Split('/').Aggregate(share.Root, (directory, name) =>
    {
        var found = share.Lookup(directory, name);
        Assert.That(found.Status, Is.EqualTo(Nfs3Status.Ok), $"{name} of {path}");
        return found.Handle;
    });

    /// <summary>Null if it cannot be read.</summary>
    protected static byte[]? Read(NfsShare share, Nfs3Handle file) => share.Read(file, 0, 1 << 20) is { Status: Nfs3Status.Ok } read ? read.Content.ToArray() : null;

    protected static Task AwaitContentAsync(NfsShare share, Nfs3Handle file, byte[] content) => Eventually.HoldsAsync(() => content.AsSpan().SequenceEqual(Read(share, file)));

    protected static List<string> ListObjects(string directory) =>
    [
        .. new DirectoryInfo(directory).EnumerateFileSystemInfos("*", SearchOption.AllDirectories).Select(file => $"{file.FullName} {file.LastWriteTimeUtc.Ticks}").Order(StringComparer.Ordinal),
    ];

    /// <summary>The first site. It has the default share, as without a configuration file.</summary>
    protected Server Up() => new(stop => UpProcess.RunAsync(Options with { Smb = Options.Smb with { Shares = ShareSettings.Default } }, nodeCount: 3, witness: false, stop));

    /// <summary>Fills the first site, gives it the user ann, and backs it up.</summary>
    protected async Task BackUpAsync(string? place = null)
    {
        await WriteFilesAsync();
        await CallAsync("user add ann --password-stdin", Password);
        await CallAsync($"backup add {place ?? Usb}");
        await File.WriteAllTextAsync(KeyFile, await CallAsync("backup key"));
        await SyncAsync();
    }

    protected Task SyncAsync() => CallAsync("backup sync");

    /// <summary>Completes when the second site is ready.</summary>
    private protected async Task<Server> ServeAsync(PointChoice? choice = null, bool mirrors = false, IBackupTarget? source = null)
    {
        var local = LocalGateway.Options(Caches);
        var gateway = local with
        {
            Process = local.Process with { LogLevel = LogLevel.Information, LogOutput = LogOutput.File },
            NfsPort = _siteNfsPort,
            Smb = new SmbOptions { Port = _siteSmbPort },
        };
        Source = new WatchedTarget(source ?? new DirectoryTarget(Usb));
        var options = new SecondSiteOptions(gateway, Source, RecoveryKey.Parse(await File.ReadAllTextAsync(KeyFile)), choice ?? new PointChoice())
        {
            Mirror = mirrors ? Mirror : null,
            Period = TimeSpan.FromMilliseconds(200),
        };
        return await StartAsync(stop => SecondSiteProcess.RunAsync(options, stop));
    }

    protected async Task<Server> StartAsync(Func<CancellationToken, Task<int>> run)
    {
        var (printed, running) = (new SharedWriter(), (Task<int>?)null);
        var server = new Server(stop => running = TestConsole.RunAsync(() => run(stop), Printed = printed));
        await Eventually.HoldsAsync(() => running!.IsCompleted || printed.ToString().Contains("nasgate: ready", StringComparison.Ordinal));
        if (running!.IsCompleted) Assert.Fail($"The second site has ended with {await running}: {printed}");
        return server;
    }

    /// <summary>Null if it is refused.</summary>
    protected NfsShare? TryMountSite(string path = "/files")
    {
        try
        {
            return NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, _siteNfsPort), _siteNfsPort, path, _xid += 1000, replyMax: TimeSpan.FromMinutes(1));
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            return null;
        }
    }

    protected async Task<NfsShare> MountSiteAsync(string path = "/files")
    {
        NfsShare? share = null;
        await Eventually.HoldsAsync(() => Task.FromResult((share = TryMountSite(path)) is not null), ReadLog);
        return share!;
    }

    protected SmbSession LogOn(string user = "ann", string password = Password, string share = "files") =>
        SmbSession.Open(new IPEndPoint(IPAddress.Loopback, _siteSmbPort), user, password, share);

    protected bool CanLogOn(string user = "ann", string password = Password, string share = "files")
    {
        try
        {
            LogOn(user, password, share).Dispose();
            return true;
        }
        catch (SmbStatusException)
        {
            return false;
        }
    }

    protected string ReadLog() => string.Concat(Directory.GetFiles(Path.Join(Caches, "logs")).Select(file =>
    {
        using var reader = new StreamReader(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }));

    protected Task AwaitLogAsync(string text) => Eventually.HoldsAsync(() => Task.FromResult(ReadLog().Contains(text, StringComparison.Ordinal)), ReadLog);

    /// <summary>Waits until the second site has begun and ended a poll.</summary>
    protected Task AwaitPollAsync()
    {
        var listings = Source.Listings;
        return Eventually.HoldsAsync(() => Source.Listings > listings + 8);
    }

    /// <summary>Counts what the second site asks for, and fails the test if it writes.</summary>
    private protected sealed class WatchedTarget(IBackupTarget target) : IBackupTarget
    {
        private int _listings;
        private int _pointReads;
        private long _readBytes;

        public string Location => target.Location;

        public int Listings => Volatile.Read(ref _listings);

        public int PointReads => Volatile.Read(ref _pointReads);

        public long ReadBytes => Interlocked.Read(ref _readBytes);

        public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) => throw new AssertionException($"{name} was written.");

        public Task DeleteAsync(IReadOnlyList<StoredObject> objects, CancellationToken cancellation) => throw new AssertionException("Objects were deleted.");

        public async Task<byte[]?> GetAsync(string name, int offset, int lengthMax, CancellationToken cancellation)
        {
            var content = await target.GetAsync(name, offset, lengthMax, cancellation);
            if (name.Contains("/packs/", StringComparison.Ordinal)) Interlocked.Add(ref _readBytes, content?.Length ?? 0);
            if (name.Contains("/points/", StringComparison.Ordinal)) Interlocked.Increment(ref _pointReads);
            return content;
        }

        public IAsyncEnumerable<StoredObject> ListAsync(string folder, string after, CancellationToken cancellation)
        {
            Interlocked.Increment(ref _listings);
            return target.ListAsync(folder, after, cancellation);
        }
    }

    /// <summary>Can be read while a server writes.</summary>
    private sealed class SharedWriter : StringWriter
    {
        private readonly StringBuilder _text = new();

        public override void Write(char value) => Write($"{value}");

        public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

        public override void WriteLine(string? value) => Write($"{value}\n");

        public override void Write(string? value)
        {
            lock (_text) _text.Append(value);
        }

        public override string ToString()
        {
            lock (_text) return _text.ToString();
        }
    }
}
