using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using Gateway.Cli.Processes;
using Gateway.EtcdServer;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Tests.Hosting;

/// <summary>The space that <c>up</c> reports to clients on small disks, and how much really fits.</summary>
[Parallelizable(ParallelScope.Children)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Slow")]
public sealed class SmallDiskTests
{
    private const long BlockBytes = 1 << 20;
    private const int FileBlocks = 3;

    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(60);

    private readonly byte[] _block = RandomNumberGenerator.GetBytes((int)BlockBytes);
    private CancellationTokenSource _stop = null!;
    private SmallDisks _disks = null!;
    private Task<int> _running = null!;
    private NfsShare? _share;

    private NfsShare Share => _share ?? throw new InvalidOperationException("Nothing is mounted.");

    private (long TotalBytes, long AvailableBytes) Space =>
        Share.GetStatistics() is var told ? ((long)told.TotalBytes, (long)told.AvailableBytes) : default;

    [SetUp]
    public void SetUp()
    {
        if (!SmallDisks.CanMount) Assert.Ignore("mounting takes root and loop devices");
        (_disks, _stop, _share) = (new SmallDisks(), new CancellationTokenSource(), null);
    }

    [TearDown]
    public async Task TearDown()
    {
        if (!SmallDisks.CanMount) return;
        _share?.Dispose();
        await _stop.CancelAsync();
        Assert.That(await _running, Is.EqualTo(ExitCode.Success));
        _stop.Dispose();
        _disks.Dispose();
    }

    [TestCase("data", 448, false, TestName = "Three nodes on one disk")]
    [TestCase("data/node1,data/node2,data/node3", 192, false, TestName = "Three nodes on disks of their own")]
    [TestCase("data", 384, true, TestName = "Two nodes and a witness on one disk")]
    public async Task What_is_told_fits_and_comes_back(string disks, int mebibytes, bool witness)
    {
        await StartAsync(disks.Split(','), mebibytes, witness);
        var told = await SettledAsync();
        Assert.That(told.AvailableBytes, Is.GreaterThan(mebibytes * BlockBytes / 8), "a small disk is used");

        var first = (int)(told.AvailableBytes / BlockBytes / 4);
        Assert.That(Write("first", first), Is.EqualTo(first));
        await TellsAsync(told.AvailableBytes - first * BlockBytes, told);

        var files = new List<string>();
        var written = first;
        for (var isFull = false; !isFull;)
        {
            files.Add(string.Create(CultureInfo.InvariantCulture, $"file{files.Count}"));
            var blocks = Write(files[^1], FileBlocks);
            written += blocks;
            isFull = blocks < FileBlocks;
        }

        await TestContext.Out.WriteLineAsync($"measured: {told.AvailableBytes >> 20} MiB told, {written} MiB fit");
        AssertNear(written * BlockBytes, told.AvailableBytes, told.AvailableBytes);

        // Removes every other file, so that the remaining slices lie between the deleted ones.
        var removed = files.Where((_, at) => at % 2 == 0).ToList();
        foreach (var name in removed) Assert.That(Share.Remove(Share.Root, name).Status, Is.EqualTo(Nfs3Status.Ok));
        var back = (removed.Count - 1) * FileBlocks * BlockBytes;
        using var timeout = new CancellationTokenSource(StepMax);
        while (Space.AvailableBytes < back - told.AvailableBytes / 10) await Task.Delay(50, timeout.Token);
        Assert.That(Write("again", FileBlocks), Is.EqualTo(FileBlocks));
    }

    /// <summary>Waits, because data that was written while the nodes were asked counts twice until they are asked again.</summary>
    private async Task TellsAsync(long availableBytes, (long TotalBytes, long AvailableBytes) told)
    {
        var begun = Stopwatch.GetTimestamp();
        while (!IsNear(Space.AvailableBytes, availableBytes, told.AvailableBytes) && Stopwatch.GetElapsedTime(begun) < StepMax)
            await Task.Delay(50);
        AssertNear(Space.AvailableBytes, availableBytes, told.AvailableBytes);
        AssertNear(Space.TotalBytes, told.TotalBytes, told.TotalBytes);
    }

    private static bool IsNear(long actual, long expected, long whole) => Math.Abs(actual - expected) <= whole / 10;

    private static void AssertNear(long actual, long expected, long whole) =>
        Assert.That(actual, Is.EqualTo(expected).Within(whole / 10), "a tenth of the space at most");

    private async Task StartAsync(string[] disks, int mebibytes, bool witness)
    {
        foreach (var disk in disks) _disks.Mount(disk, mebibytes);
        var options = LocalGateway.Options(_disks["data"]) with
        {
            NfsPort = FreePort.Find(),
            HttpPort = FreePort.Find(),

            // On a busy machine, slices that are spilled to the journal would take up space for longer than the test writes.
            SpillAfter = StepMax,
        };
        options = options with { Process = options.Process with { SecretFile = _disks["secret"] } };
        _running = UpProcess.RunAsync(options, nodeCount: 3, witness, _stop.Token);
        using var timeout = new CancellationTokenSource(StepMax);
        while (_share is null)
        {
            if (_running.IsCompleted) await _running;
            try
            {
                _share = NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, options.NfsPort), options.NfsPort, "/files", 1, replyMax: StepMax);
            }
            catch (Exception error) when (error is IOException or System.Net.Sockets.SocketException)
            {
                await Task.Delay(50, timeout.Token);
            }
        }
    }

    /// <summary>Returns the reported space when the nodes have allocated what they need, so that two readings are equal.</summary>
    private async Task<(long TotalBytes, long AvailableBytes)> SettledAsync()
    {
        using var timeout = new CancellationTokenSource(StepMax);
        while (true)
        {
            var before = Space;
            await Task.Delay(TimeSpan.FromSeconds(1.5), timeout.Token);
            if (Space == before) return before;
        }
    }

    /// <summary>Returns how many blocks of the file are durable.</summary>
    private int Write(string name, int blocks)
    {
        var created = Jukebox.Repeat(() => Share.Create(Share.Root, name).Status);
        if (created == Nfs3Status.NoSpace) return 0;
        Assert.That(created, Is.EqualTo(Nfs3Status.Ok));
        var handle = Share.Lookup(Share.Root, name).Handle;
        var at = 0;
        for (; at < blocks; at++)
        {
            var status = Jukebox.Repeat(() => Share.Write(handle, (ulong)(at * BlockBytes), _block, Nfs3Stability.Unstable).Status);
            if (status == Nfs3Status.NoSpace) break;
            Assert.That(status, Is.EqualTo(Nfs3Status.Ok));
        }

        return Jukebox.Repeat(() => Share.Commit(handle).Status) == Nfs3Status.Ok ? at : 0;
    }
}
