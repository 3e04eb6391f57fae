using System.Buffers.Binary;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Lab.Faults;

/// <summary>Full disks: on one node nobody notices; on all of them clients read NOSPC and nothing else.</summary>
[TestFixture, Category("Faults")]
public sealed class FullDiskTests
{
    private const int DiskMebibytes = 768;
    private const int BlockBytes = 1 << 20;
    private const int FileBlocks = 16;
    private const int Node = 2;
    private const int DirectoriesMax = 400;
    private const int RemovedMax = 1000;
    private const int CallsAtOnce = 16;
    private const string Shared = "shared";

    private static readonly TimeSpan SpaceBackMax = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan FreeSpaceBackMax = TimeSpan.FromSeconds(15);

    private readonly byte[] _block = new byte[BlockBytes];
    private LabDirectory _directory = null!;
    private LabNetwork _network = null!;
    private LabCluster _cluster = null!;

    [SetUp]
    public void Prepare()
    {
        new Random(3).NextBytes(_block);
        _directory = new LabDirectory();
        _network = new LabNetwork();
        _cluster = new LabCluster(_network, _directory);
    }

    private async Task<JsonElement> HistoryAsync() =>
        (await _cluster.Nasgate.StatusAsync()).GetProperty("volumes")[0].GetProperty("history");

    [TearDown]
    public void Remove()
    {
        _cluster.Dispose();
        _network.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task OneFullNodeIsNoErrorAndIsHealedWhenItHasRoom()
    {
        await StartOnSmallDisksAsync();
        using var share = Mount(0x100);
        Assert.That(WriteFile(share, "before"), Is.EqualTo(Nfs3Status.Ok));
        var filler = _directory[LabCluster.IdOf(Node) + "/filler"];
        DiskFiller.Fill(filler);
        for (var i = 0; i < 6; i++)
        {
            Assert.That(WriteFile(share, Name("during", i)), Is.EqualTo(Nfs3Status.Ok));
            Assert.That(share.MkDir(share.Root, Name("directory", i)).Status, Is.EqualTo(Nfs3Status.Ok));
        }

        File.Delete(filler);
        await _cluster.CaughtUpAsync(SpaceBackMax);
        for (var i = 0; i < 6; i++)
            AssertContent(share, Name("during", i));
        var (clean, report) = await _cluster.Nasgate.VerifyAsync();
        Assert.That(clean, report.ToString());
    }

    [Test]
    public async Task AFullVolumeSaysSoAndGoesOnWhenFilesAreRemoved()
    {
        await StartOnSmallDisksAsync();
        using var share = Mount(0x100);
        var complete = 0;
        Nfs3Status status;
        do
        {
            status = WriteFile(share, Name("file", complete));
            complete += status == Nfs3Status.Ok ? 1 : 0;
        }
        while (status == Nfs3Status.Ok && complete * FileBlocks < 4 * DiskMebibytes);

        TestContext.Progress.WriteLine($"measured: {complete * FileBlocks} MiB fit on disks of {DiskMebibytes} MiB");
        Assert.That(status, Is.EqualTo(Nfs3Status.NoSpace));
        Assert.That(complete * FileBlocks, Is.GreaterThan(DiskMebibytes / 4), "the disks are hardly used");
        for (var i = 0; i < complete; i++)
            AssertContent(share, Name("file", i));

        for (var i = 0; i < complete; i += 2)
            Assert.That(share.Remove(share.Root, Name("file", i)).Status, Is.EqualTo(Nfs3Status.Ok));
        share.Remove(share.Root, Name("file", complete));
        var back = Stopwatch.GetTimestamp();
        while ((status = WriteFile(share, "again")) == Nfs3Status.NoSpace
            && Stopwatch.GetElapsedTime(back) < SpaceBackMax)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500));
        }

        TestContext.Progress.WriteLine(
            $"measured: space came back after {Stopwatch.GetElapsedTime(back).TotalSeconds:0.0} s");
        Assert.That(status, Is.EqualTo(Nfs3Status.Ok));
        AssertContent(share, "again");
        for (var i = 1; i < complete; i += 2)
            AssertContent(share, Name("file", i));

        await _cluster.CaughtUpAsync(SpaceBackMax);
        var (clean, report) = await _cluster.Nasgate.VerifyAsync();
        Assert.That(clean, report.ToString());
    }

    /// <summary>The versions within a burst of saves give way, so a file can be overwritten for ever.</summary>
    [Test]
    public async Task AFileIsOverwrittenOnAFullDiskWithoutShorteningTheHistory()
    {
        await StartOnSmallDisksAsync();
        var (code, output) = await _cluster.Nasgate.RunAsync("history", "on");
        Assert.That(code, Is.Zero, output);
        using var share = Mount(0x100);
        var began = DateTimeOffset.UnixEpoch;
        for (var written = 0; written < 3 * DiskMebibytes / 2; written += FileBlocks)
        {
            Assert.That(Jukebox.Repeat(() => WriteFile(share, "busy")), Is.EqualTo(Nfs3Status.Ok), $"after {written} MiB");
            if (written == 0) began = (await HistoryAsync()).GetProperty("since").GetDateTimeOffset();
        }

        AssertContent(share, "busy");
        var history = await HistoryAsync();
        Assert.That(history.GetProperty("since").GetDateTimeOffset(), Is.EqualTo(began));
        Assert.That(history.GetProperty("isShortened").GetBoolean(), Is.False);
        _cluster.AssertAlive();
    }

    /// <summary>What clients are told of the room, against what fits, on a disk a node and on one that all of them share.</summary>
    [TestCase(false)]
    [TestCase(true)]
    public async Task WhatIsToldFits(bool oneDisk)
    {
        const long file = 200 << 20;
        if (oneDisk)
        {
            _directory.MountSmall(Shared, 2 * DiskMebibytes);
            await StartOnOneDiskAsync();
        }
        else
        {
            await StartOnSmallDisksAsync();
        }

        using var share = Mount(0x100);

        // A new report of the nodes may come between the two questions.
        var (told, shown) = (0L, 0L);
        var agree = await Poll.UntilAsync(
            async () =>
            {
                told = Available(share);
                shown = (await _cluster.Nasgate.StatusAsync()).GetProperty("volumes")[0].GetProperty("availableBytes").GetInt64();
                return Math.Abs(shown - told) <= told / 100;
            },
            FreeSpaceBackMax);
        Assert.That(agree, $"the status shows {shown}, and clients are told {told}");

        Assert.That(WriteFile(share, "large", (int)(file / BlockBytes)), Is.EqualTo(Nfs3Status.Ok));

        // What was written while the nodes were being asked counts twice until they are asked again.
        Assert.That(
            await Poll.UntilAsync(() => Math.Abs(told - Available(share) - file) < file / 10, FreeSpaceBackMax),
            $"{Available(share)} of {told}");
        Assert.That(share.Remove(share.Root, "large").Status, Is.EqualTo(Nfs3Status.Ok));
        var back = Stopwatch.GetTimestamp();
        Assert.That(await Poll.UntilAsync(() => told - Available(share) < file / 10, FreeSpaceBackMax), $"{Available(share)} of {told}");
        TestContext.Progress.WriteLine($"measured: room came back after {Stopwatch.GetElapsedTime(back).TotalSeconds:0.0} s");

        told = Available(share);
        long fitted = 0;
        for (var i = 0; WriteFile(share, Name("file", i), FileBlocks / 2) == Nfs3Status.Ok; i++)
            fitted += FileBlocks / 2 * BlockBytes;
        TestContext.Progress.WriteLine($"measured: told {told >> 20} MiB, {fitted >> 20} MiB fitted");
        Assert.That(fitted, Is.EqualTo(told).Within(10).Percent);
    }

    /// <summary>These may want room for what was allocated long ago. The gateway's rows are on the disk, too.</summary>
    [TestCase("btrfs")]
    [TestCase("xfs")]
    public async Task ADiskThatOthersFillEndsNobody(string type)
    {
        if (!_directory.TryMountSmall(Shared, DiskMebibytes, type))
            Assert.Ignore($"This test needs mkfs.{type}, and a kernel that knows it.");
        await StartOnOneDiskAsync();
        using var share = Mount(0x100);
        var complete = 0;
        while (WriteFile(share, Name("file", complete)) == Nfs3Status.Ok)
            complete++;
        Assert.That(complete, Is.Positive);

        // The nodes kept a reserve; now it is another's.
        var filler = _directory[Shared + "/filler"];
        DiskFiller.Fill(filler);
        var directories = 0;
        var status = Nfs3Status.Ok;
        while (directories < DirectoriesMax && (status = share.MkDir(share.Root, Name("directory", directories)).Status) == Nfs3Status.Ok)
            directories++;
        Assert.That(status, Is.AnyOf(Nfs3Status.Ok, Nfs3Status.NoSpace));
        Assert.That(WriteFile(share, "full"), Is.EqualTo(Nfs3Status.NoSpace));
        _cluster.AssertAlive();

        // Some of the room stays with Btrfs, which needed it for itself.
        File.Delete(filler);
        for (var i = 0; i < complete; i += 2)
            Assert.That(share.Remove(share.Root, Name("file", i)).Status, Is.EqualTo(Nfs3Status.Ok));
        Assert.That(await Poll.UntilAsync(() => WriteFile(share, "again", 1) == Nfs3Status.Ok, SpaceBackMax));
        AssertContent(share, "again", 1);
        for (var i = 1; i < complete; i += 2)
            AssertContent(share, Name("file", i));
        for (var i = 0; i < directories; i++)
            Assert.That(share.Lookup(share.Root, Name("directory", i)).Status, Is.EqualTo(Nfs3Status.Ok));
        await _cluster.CaughtUpAsync(SpaceBackMax);
        var (clean, report) = await _cluster.Nasgate.VerifyAsync();
        Assert.That(clean, report.ToString());
    }

    /// <summary>Changes need room in the journal. When little is left, it is kept for those that free space.</summary>
    [Test]
    public async Task WhenOthersFillTheDiskFilesCanStillBeRemoved()
    {
        _directory.MountSmall(Shared, 2 * DiskMebibytes);
        await StartOnOneDiskAsync();
        using var share = Mount(0x100);
        Assert.That(WriteFile(share, "before", 2), Is.EqualTo(Nfs3Status.Ok));

        var filler = _directory[Shared + "/filler"];
        DiskFiller.Fill(filler);
        var made = 0;
        Nfs3Status status;
        while ((status = share.MkDir(share.Root, Name("directory", made)).Status) == Nfs3Status.Ok)
            made++;
        TestContext.Progress.WriteLine($"measured: {made} directories were made on a full disk");
        Assert.That(status, Is.EqualTo(Nfs3Status.NoSpace));
        Assert.That(Available(share), Is.Zero);
        Assert.That(share.Remove(share.Root, "before").Status, Is.EqualTo(Nfs3Status.Ok));
        for (var i = 0; i < Math.Min(made, RemovedMax); i++)
            Assert.That(share.RemoveDirectory(share.Root, Name("directory", i)).Status, Is.EqualTo(Nfs3Status.Ok));

        File.Delete(filler);
        Assert.That(await Poll.UntilAsync(() => WriteFile(share, "after", 1) == Nfs3Status.Ok, SpaceBackMax));
        var (clean, report) = await _cluster.Nasgate.VerifyAsync();
        Assert.That(clean, report.ToString());
    }

    /// <summary>
    /// Many small files fill the disk with rows and journal instead of content. A checkpoint must still fit, or removing files would free
    /// nothing.
    /// </summary>
    [Test]
    public async Task AVolumeFullOfSmallFilesIsEmptiedAndStartsAgain()
    {
        _directory.MountSmall(Shared, DiskMebibytes);
        await StartOnOneDiskAsync();
        int made;
        using (var share = Mount(0x100))
        {
            made = MakeFiles(share);
            TestContext.Progress.WriteLine($"measured: {made} empty files fit on a disk of {DiskMebibytes} MiB");
            RemoveFiles(share, made * 2 / 3);
            var isBack = await Poll.UntilAsync(() => WriteFile(share, "again", 1) == Nfs3Status.Ok, SpaceBackMax);
            Assert.That(isBack, $"room comes back: {await _cluster.Nasgate.StatusAsync()}");
        }

        await _cluster.KillEverythingAsync();
        await _cluster.StartAsync();
        using var later = Mount(0x900);
        Assert.That(later.Lookup(later.Root, LongName(made - 1)).Status, Is.EqualTo(Nfs3Status.Ok));
        AssertContent(later, "again", 1);
    }

    private static string LongName(long i) => string.Create(CultureInfo.InvariantCulture, $"{i:D205}");

    /// <summary>Makes empty files until there is no space. Returns how many there are.</summary>
    private static int MakeFiles(NfsShare share)
    {
        var (made, isFull) = (0, false);
        var attributes = new Nfs3SetAttributes { Mode = 0x1A4 };
        CallForFiles(
            share,
            Nfs3Procedure.Create,
            Enumerable.Range(0, int.MaxValue).TakeWhile(_ => !isFull),
            (where, writer) => new CreateArgs { Where = where, Mode = Nfs3CreateMode.Unchecked, Attributes = attributes }.Write(writer),
            (file, status) =>
            {
                Assert.That(status, Is.AnyOf(Nfs3Status.Ok, Nfs3Status.NoSpace));
                isFull |= status == Nfs3Status.NoSpace;
                if (status == Nfs3Status.Ok) made = (int)Math.Max(made, file + 1);
            });
        return made;
    }

    private static void RemoveFiles(NfsShare share, int count) => CallForFiles(
        share,
        Nfs3Procedure.Remove,
        Enumerable.Range(0, count),
        (where, writer) => where.Write(writer),
        (file, status) => Assert.That(status, Is.EqualTo(Nfs3Status.Ok), $"file {file}"));

    /// <summary>Calls a procedure for each of the files, several at once.</summary>
    private static void CallForFiles(
        NfsShare share, Nfs3Procedure procedure, IEnumerable<int> files, WriteArguments write, Action<long, Nfs3Status> check)
    {
        var root = share.Root.Span.ToArray();
        var pipeline = share.Pipeline(CallsAtOnce);
        foreach (var file in files)
        {
            pipeline.Drain(CallsAtOnce - 1, CheckStatus);
            var writer = pipeline.Begin(procedure, file, out var start);
            write(new DirOpArgs { Directory = root, Name = Encoding.UTF8.GetBytes(LongName(file)) }, writer);
            pipeline.End(start);
        }

        pipeline.Drain(0, CheckStatus);

        void CheckStatus(long file, ReadOnlySpan<byte> result) =>
            check(file, (Nfs3Status)BinaryPrimitives.ReadUInt32BigEndian(result));
    }

    private static long Available(NfsShare share) => (long)share.GetStatistics().AvailableBytes;

    private static string Name(string kind, int i) => string.Create(CultureInfo.InvariantCulture, $"{kind}{i}");

    private Task StartOnSmallDisksAsync()
    {
        for (var node = 0; node < LabCluster.NodeCount; node++)
            _directory.MountSmall(LabCluster.IdOf(node), DiskMebibytes);
        return _cluster.StartAsync();
    }

    /// <summary>All nodes and the gateway on what is mounted at <see cref="Shared"/>.</summary>
    private Task StartOnOneDiskAsync()
    {
        foreach (var name in Enumerable.Range(0, LabCluster.NodeCount).Select(LabCluster.IdOf).Append("gateway"))
            Directory.CreateSymbolicLink(_directory[name], Directory.CreateDirectory(_directory[$"{Shared}/{name}"]).FullName);
        return _cluster.StartAsync();
    }

    private NfsShare Mount(uint firstXid) => _network.Mount(firstXid, replyMax: TimeSpan.FromSeconds(60));

    /// <summary>The status of the first call that fails, or Ok when all is on disk.</summary>
    private Nfs3Status WriteFile(NfsShare share, string name, int blocks = FileBlocks)
    {
        var created = share.Create(share.Root, name);
        if (created.Status != Nfs3Status.Ok)
            return created.Status;

        var handle = created.Handle!.Value;
        for (var i = 0; i < blocks; i++)
        {
            var written = share.Write(handle, (ulong)i * BlockBytes, _block, Nfs3Stability.Unstable);
            if (written.Status != Nfs3Status.Ok)
                return written.Status;
        }

        return share.Commit(handle).Status;
    }

    private void AssertContent(NfsShare share, string name, int blocks = FileBlocks)
    {
        var handle = share.Lookup(share.Root, name).Handle;
        for (var i = 0; i < blocks; i++)
        {
            var read = share.Read(handle, (ulong)i * BlockBytes, BlockBytes);
            Assert.That(
                read.Status == Nfs3Status.Ok && read.Content.SequenceEqual(_block),
                $"{name}, block {i}: {read.Status}");
        }
    }

    private delegate void WriteArguments(DirOpArgs where, XdrWriter writer);
}
