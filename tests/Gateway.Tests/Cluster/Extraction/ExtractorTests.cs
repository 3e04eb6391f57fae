using System.Diagnostics;
using Gateway.Cluster.Extraction;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.NfsAcl;
using Gateway.Tests.Hosting;
using static Gateway.Tests.Cluster.Extraction.StoppedCluster;

namespace Gateway.Tests.Cluster.Extraction;

/// <summary>One volume, written by an NFS client while the third node was down. No test changes the nodes.</summary>
public sealed class ExtractorTests
{
    private const long SparseOffset = 5L << 30;
    private const int Many = 300;

    private readonly StoppedCluster _cluster = new();
    private List<string> _before = [];
    private ExtractReport _report = null!;

    [OneTimeSetUp]
    public async Task WriteAndExtract()
    {
        await _cluster.RunAsync(share => Put(share, share.Root, "early", Noise(10)));
        _cluster.FailDevice(3);
        await _cluster.RunAsync(Fill);

        // A starting node would delete the first two, and create the third.
        await File.WriteAllTextAsync(Path.Join(_cluster.Copy(1), "journal-spare.new"), "partial");
        await File.WriteAllTextAsync(Path.Join(_cluster.Copy(1), "superblock.new"), "partial");
        File.Delete(Path.Join(_cluster.Node(1), "lock"));
        _before = Fingerprint(_cluster.Node(1));
        _report = await _cluster.ExtractAsync(1);
    }

    [OneTimeTearDown]
    public void Delete() => _cluster.Dispose();

    [Test]
    public void The_node_is_unchanged() => Assert.That(Fingerprint(_cluster.Node(1)), Is.EqualTo(_before));

    [Test]
    public void All_files_have_their_content()
    {
        var large = Noise(5_000_000);
        Noise(100).CopyTo(large, 70_001);
        Noise(50_000).CopyTo(large, 1_040_000);

        Assert.That(Names("out"), Is.EqualTo("acl docs early empty link many same sparse".Split(' ')));
        Assert.That(Names("out/docs"), Is.EqualTo("cut large small".Split(' ')));
        Assert.That(File.ReadAllBytes(_cluster["out/docs/large"]).AsSpan().SequenceEqual(large));
        Assert.That(File.ReadAllBytes(_cluster["out/docs/small"]), Is.EqualTo(Noise(300)));
        Assert.That(File.ReadAllBytes(_cluster["out/docs/cut"]), Is.EqualTo(Noise(90_000)[..40_001]));
        Assert.That(File.ReadAllBytes(_cluster["out/empty"]), Is.Empty);
        Assert.That(Names("out/many"), Has.Count.EqualTo(Many));
        Assert.That((_report.Complete, _report.Files, _report.Directories, _report.SymbolicLinks, _report.HardLinks), Is.EqualTo((true, 8L, 2L, 1L, (long)Many)));
    }

    [Test]
    public void Holes_stay_holes()
    {
        using var file = File.OpenHandle(_cluster["out/sparse"]);
        var end = new byte[50_000];

        Assert.That(RandomAccess.Read(file, end, SparseOffset), Is.EqualTo(40_000));
        Assert.That(end[..40_000], Is.EqualTo(Noise(40_000)));
        Assert.That(int.Parse(Stat("%b", "out/sparse"), null), Is.LessThan(1000));
    }

    [Test]
    public void Links_modes_and_times_are_kept()
    {
        Assert.That(new FileInfo(_cluster["out/link"]).LinkTarget, Is.EqualTo("../outside"));
        Assert.That(Stat("%i %h", "out/same"), Is.EqualTo(Stat("%i 2", "out/docs/small")));
        Assert.That(Stat("%a %.9Y", "out/docs"), Is.EqualTo("750 1000000000.123456789"));
        Assert.That(Stat("%a", "out"), Is.EqualTo("700"));
        if (Environment.IsPrivilegedProcess) Assert.That(Stat("%a %u %g", "out/empty"), Is.EqualTo("4711 1234 5678"));
        else Assert.That(Stat("%a", "out/empty"), Is.EqualTo("711"));
    }

    [Test]
    public void The_mask_of_an_ACL_does_not_become_the_right_of_the_group() =>
        Assert.That((Stat("%a", "out/acl"), _report.NotCopied.Acls), Is.EqualTo(("640", 1L)));

    [Test]
    public async Task A_node_that_was_behind_gives_its_earlier_state()
    {
        var report = await _cluster.ExtractAsync(3, "behind");

        Assert.That(Names("behind"), Is.SubsetOf(["early"]));
        Assert.That(report.LastChange, Is.LessThan(_report.LastChange));
    }

    [Test]
    public async Task A_path_selects_a_subtree_with_its_parents()
    {
        await _cluster.ExtractAsync(2, "part", "/docs/small");

        Assert.That(Names("part").Concat(Names("part/docs")), Is.EqualTo("docs small".Split(' ')));
        Assert.That(Stat("%a", "part/docs"), Is.EqualTo("750"));
    }

    [Test]
    public async Task A_path_that_does_not_exist_leaves_the_target_empty([Values("docs/none", "..", "link/x")] string path)
    {
        Assert.That(await RefusalAsync(() => _cluster.ExtractAsync(2, "none", path)), Is.EqualTo(ErrorCode.NotFound));
        Assert.That(Names("none"), Is.Empty);
    }

    [Test]
    public async Task An_unsuitable_target_is_refused()
    {
        Directory.CreateSymbolicLink(_cluster["alias"], _cluster.Copy(1));

        Assert.That(await RefusalAsync(() => _cluster.ExtractAsync(1)), Is.EqualTo(ErrorCode.AlreadyExists));
        Assert.That(await RefusalAsync(() => _cluster.ExtractAsync(1, "out/empty")), Is.EqualTo(ErrorCode.AlreadyExists));
        Assert.That(await RefusalAsync(() => _cluster.ExtractAsync(1, "no/parent")), Is.EqualTo(ErrorCode.NotFound));
        Assert.That(await RefusalAsync(() => _cluster.ExtractAsync(1, "data/node1/new")), Is.EqualTo(ErrorCode.Invalid));
        Assert.That(await RefusalAsync(() => _cluster.ExtractAsync(1, "alias/new")), Is.EqualTo(ErrorCode.Invalid));
    }

    [Test]
    public async Task A_full_target_stops_the_command_and_has_no_partial_file()
    {
        Assume.That(SmallDisks.CanMount, "Mounting needs root.");
        using var disks = new SmallDisks();
        disks.Mount("small", 8);

        Assert.That(await RefusalAsync(() => new Extractor(_cluster.Node(2), disks["small/out"]).RunAsync(default)), Is.EqualTo(ErrorCode.NoSpace));
        Assert.That(Directory.GetFileSystemEntries(disks["small/out"], ".nasgate*").Concat(Directory.GetFiles(disks["small/out"], "large*", SearchOption.AllDirectories)), Is.Empty);
    }

    private static async Task<ErrorCode> RefusalAsync(Func<Task> run) => (await Assert.ThrowsAsync<OperationException>(run))!.Code;

    private static void Fill(NfsShare share)
    {
        var docs = share.MkDir(share.Root, "docs").Handle!.Value;
        var large = Put(share, docs, "large", Noise(5_000_000));
        share.Write(large, 70_001, Noise(100), Nfs3Stability.FileSync);
        share.Write(large, 1_040_000, Noise(50_000), Nfs3Stability.FileSync);
        share.Link(Put(share, docs, "small", Noise(300)), share.Root, "same");
        share.SetAttributes(Put(share, docs, "cut", Noise(90_000)), new Nfs3SetAttributes { Size = 40_001 });
        Put(share, docs, "removed", Noise(60_000));
        share.Remove(docs, "removed");
        share.SetAttributes(docs, new Nfs3SetAttributes { Mode = 0x1E8, ModifyTime = new(Nfs3TimeHow.SetToClientTime, new(1_000_000_000, 123_456_789)) });

        Put(share, share.Root, "sparse", Noise(40_000), SparseOffset);
        share.SymLink(share.Root, "link", "../outside");
        var empty = Put(share, share.Root, "empty", []);
        share.SetAttributes(empty, new Nfs3SetAttributes { UserId = 1234, GroupId = 5678 });
        share.SetAttributes(empty, new Nfs3SetAttributes { Mode = 0x9C9 });
        SetAcl(share, Put(share, share.Root, "acl", []), [new(1, 0, 6), new(2, 1234, 7), new(4, 0, 4), new(0x10, 0, 7), new(0x20, 0, 0)]);

        var many = share.MkDir(share.Root, "many").Handle!.Value;
        var first = Put(share, many, "0", []);
        for (var number = 1; number < Many; number++) share.Link(first, many, $"{number}");
    }

    private static void SetAcl(NfsShare share, Nfs3Handle file, NfsAclEntry[] entries)
    {
        var writer = share.Connection.BeginCall(share.NextXid(), NfsAclProtocol.Program, NfsAclProtocol.Version, (uint)NfsAclProcedure.SetAcl, out var start);
        new SetAclArgs { Handle = file.Span, Mask = NfsAclMask.Access, Access = entries, Default = [] }.Write(writer);
        share.Connection.EndCall(start);
        share.Connection.Receive();
    }

    private List<string> Names(string directory) =>
        [.. new DirectoryInfo(_cluster[directory]).GetFileSystemInfos().Select(one => one.Name).Order(StringComparer.Ordinal)];

    private string Stat(string format, string name)
    {
        using var stat = Process.Start(new ProcessStartInfo("stat", ["-c", format, _cluster[name]]) { RedirectStandardOutput = true, Environment = { ["LC_ALL"] = "C" } })!;
        return stat.StandardOutput.ReadToEnd().TrimEnd();
    }
}
