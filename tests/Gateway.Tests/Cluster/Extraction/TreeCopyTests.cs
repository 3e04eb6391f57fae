using System.Text;
using Gateway.Cluster.Extraction;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.Tests.Cluster.Extraction;

/// <summary>Rows that are written directly, because an NFS client cannot create them.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class TreeCopyTests : IDisposable
{
    private readonly StoppedCluster _place = new();
    private readonly ExtractReport _report = new() { Volume = "", Target = "" };
    private Inode _root = new() { Type = InodeType.Directory };
    private ulong _last = InodeId.RootInode;

    public void Dispose() => _place.Dispose();

    [Test]
    public async Task No_name_leads_out_of_the_target()
    {
        await CopyAsync(rows =>
        {
            foreach (var name in (string[])["..", "../escaped", "a\0b"]) Add(rows, name, InodeType.File);
            rows.Put(RowKeys.One(RowKeys.TargetPrefix, Add(rows, "twice", InodeType.SymbolicLink)), "../escaped"u8);
            Add(rows, "twice", InodeType.File);
            InodeRows.Link(rows, InodeId.RootInode, ref _root, "loop"u8, InodeId.RootInode, InodeType.Directory);
        });

        Assert.That(_report.Problems.Select(one => one.Path), Is.EqualTo(["/..", "/../escaped", "/a\0b", "/twice", "/loop"]));
        Assert.That(Directory.GetFileSystemEntries(_place[""], "*", SearchOption.AllDirectories), Is.EquivalentTo([_place["out"], _place["out/twice"]]));
    }

    [Test]
    public async Task What_is_left_out_is_counted_and_a_Windows_ACL_leaves_access_to_the_owner()
    {
        await CopyAsync(rows =>
        {
            Add(rows, "device", InodeType.BlockDevice);
            var number = Add(rows, "file", InodeType.File);
            InodeRows.TryGet(rows, number, out var inode);
            (inode.Flags, inode.ExtendedAttributeBytes) = (InodeFlags.HasDescriptor, 10);
            StreamRows.Make(rows, number, ref inode, ++_last, [.. "stream"u8]);
            InodeRows.Put(rows, number, inode);
        });

        var omitted = _report.NotCopied;
        Assert.That((omitted.Acls, omitted.Streams, omitted.ExtendedAttributes, omitted.SpecialFiles), Is.EqualTo((1L, 1L, 1L, 1L)));
        Assert.That(new FileInfo(Directory.GetFileSystemEntries(_place["out"]).Single()).UnixFileMode, Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Test]
    public async Task An_interruption_leaves_no_scratch_files()
    {
        await Assert.CatchAsync<OperationCanceledException>(() => CopyAsync(rows => Add(rows, "file", InodeType.File), new CancellationToken(canceled: true)));
        Assert.That(Directory.GetFileSystemEntries(_place["out"]), Is.Empty);
    }

    [TestCase(PosixTag.User, 0u, "600")]
    [TestCase(PosixTag.Group, 0u, "660")]
    [TestCase(PosixTag.User, 4u, "644")]
    [TestCase(PosixTag.User, 7u, "664")]
    public void Nobody_gains_a_right_without_the_ACL(PosixTag tag, uint permissions, string mode)
    {
        PosixEntry[] entries = [new(PosixTag.Owner, 6), new(tag, permissions, 9), new(PosixTag.OwningGroup, 7), new(PosixTag.Mask, 6), new(PosixTag.Others, 4)];

        Assert.That(PosixAcl.TryMake(entries, out var acl));
        Assert.That(Convert.ToString(MetadataCopy.ModeWithout(acl), 8), Is.EqualTo(mode));
    }

    private ulong Add(MutationContext rows, string name, InodeType type)
    {
        InodeRows.Put(rows, ++_last, new Inode { Type = type, Mode = 0x1B6, Links = 1 });
        InodeRows.Link(rows, InodeId.RootInode, ref _root, Encoding.UTF8.GetBytes(name), _last, type);
        InodeRows.Put(rows, InodeId.RootInode, _root);
        return _last;
    }

    private async Task CopyAsync(Action<MutationContext> fill, CancellationToken stop = default)
    {
        var store = new MemoryVolumeStore();
        await store.ExecuteAsync(new Change(fill), CancellationToken.None);
        using var rows = store.OpenSnapshot();
        using var target = TargetDirectory.Create(_place["out"]);
        var metadata = new MetadataCopy(rows, _report.NotCopied);

        // The files are empty, so no slice is read.
        var files = new FileCopy(rows, target.Scratch, new ContentCopy(rows, null!, _report, stop), metadata, _report);
        new TreeCopy(rows, [], files, metadata, _report).Run(target.Root, stop);
    }

    private sealed class Change(Action<MutationContext> change) : Mutation
    {
        public override void Execute(MutationContext context) => change(context);
    }
}
