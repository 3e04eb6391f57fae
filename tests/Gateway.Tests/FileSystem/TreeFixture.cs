using System.Buffers;
using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.FileSystem;

/// <summary>A file tree over a volume in memory, and short forms of what tests do with it.</summary>
public abstract class TreeFixture
{
    protected static readonly Caller Root = Caller.Root;
    protected static readonly Caller Alice = new(1000, 100);
    protected static readonly Caller Bob = new(1001, 101);

    private readonly List<FileTree> _opened = [];

    protected MemoryVolumeStore Store { get; private set; } = new();

    protected FileTree Tree { get; private set; } = null!;

    protected virtual SidMap? OwnSids => null;

    protected virtual TimeProvider Clock => TimeProvider.System;

    protected virtual FileTreeOptions Options { get; } = new() { BackgroundPeriod = TimeSpan.Zero };

    /// <summary>Of the volume's store.</summary>
    protected virtual TimeProvider StoreClock => TimeProvider.System;

    [SetUp]
    public async Task OpenTree()
    {
        Store = new MemoryVolumeStore(StoreClock);
        Tree = await ReopenAsync();
    }

    [TearDown]
    public async Task CloseTrees()
    {
        foreach (var tree in _opened) await tree.DisposeAsync();
        _opened.Clear();
        Assert.That(Store.OpenSnapshots, Is.Zero, "a snapshot was left open");
    }

    /// <summary>Opens the volume again, as another process would.</summary>
    protected async Task<FileTree> ReopenAsync()
    {
        Tree = await FileTree.OpenAsync(Store, Options, Clock, NullLogger.Instance, sids: OwnSids);
        _opened.Add(Tree);
        return Tree;
    }

    /// <summary>Ends the process that has the volume open.</summary>
    protected async Task CloseTreeAsync()
    {
        _opened.Remove(Tree);
        await Tree.DisposeAsync();
    }

    protected static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    protected static AttributeChanges Mode(uint mode) => new() { Mode = mode };

    protected async Task<InodeId> CreateAsync(
        InodeId directory, string name, Caller caller = default, uint mode = 0x1A4) =>
        Made(await Tree.Inodes.CreateAsync(directory, Bytes(name), CreateMode.Guarded, Mode(mode), 0, caller));

    protected async Task<InodeId> MakeDirectoryAsync(
        InodeId directory, string name, Caller caller = default, uint mode = 0x1ED) =>
        Made(await Tree.Inodes.MakeDirectoryAsync(directory, Bytes(name), Mode(mode), caller));

    protected static InodeId Made(ChangeResult result)
    {
        Assert.That(result.Status, Is.EqualTo(FileStatus.Ok));
        return result.Inode.After!.Value.Inode;
    }

    protected async Task<InodeAttributes> AttributesAsync(InodeId inode)
    {
        var result = await Tree.Attributes.GetAsync(inode);
        Assert.That(result.Status, Is.EqualTo(FileStatus.Ok));
        return result.Attributes;
    }

    protected async Task<FileStatus> LookupStatusAsync(InodeId directory, string name, Caller caller = default) =>
        (await Tree.Directories.LookupAsync(directory, Bytes(name), caller)).Status;

    protected async Task<InodeId> FindAsync(InodeId directory, string name)
    {
        var result = await Tree.Directories.LookupAsync(directory, Bytes(name), Root);
        Assert.That(result.Status, Is.EqualTo(FileStatus.Ok), name);
        return result.Attributes.Inode;
    }

    protected async Task<WriteResult> WriteAsync(
        InodeId inode, long offset, byte[] bytes, WriteStability stability = WriteStability.FileSync,
        Caller caller = default) =>
        await Tree.Writer.WriteAsync(
            inode, offset, new ReadOnlySequence<byte>(bytes), stability, caller, DataAccess.OwnerOverride);

    protected async Task<byte[]> ReadAsync(InodeId inode, long offset, int count)
    {
        var buffer = new byte[count];
        Array.Fill(buffer, (byte)0xEE);
        var result = await Tree.Reader.ReadAsync(inode, offset, buffer, Root, DataAccess.OwnerOverride);
        Assert.That(result.Status, Is.EqualTo(FileStatus.Ok));
        return buffer[..result.Bytes];
    }

    protected async Task CheckContentAsync(InodeId inode, byte[] content)
    {
        foreach (var (at, part) in content.Chunk(1 << 20).Index()) Assert.That((await ReadAsync(inode, at << 20, 1 << 20)).SequenceEqual(part));
    }

    private protected List<Extent> ExtentsOf(InodeId inode, long from = 0, long to = long.MaxValue)
    {
        var extents = new List<Extent>();
        using var rows = Store.OpenSnapshot();
        ExtentRows.Collect(rows, inode.Number, from, to, int.MaxValue, extents);
        return extents;
    }

    protected async Task<List<(string Name, ulong Cookie)>> ListAsync(
        InodeId directory, ulong cookie = 0, int max = int.MaxValue)
    {
        var visitor = new NameVisitor(max);
        var result = await Tree.Directories.ListAsync(directory, cookie, visitor, Root);
        Assert.That(result.Status, Is.EqualTo(FileStatus.Ok));
        return visitor.Names;
    }

    /// <summary>The number of rows of the volume. It is the same as before when something was removed completely.</summary>
    protected long CountRows()
    {
        using var rows = Store.OpenSnapshot();
        using var cursor = rows.OpenCursor();

        // The first change of an author adds its name for good, and that of the root directory its row.
        var count = rows.Count - (rows.TryGet(RowKeys.Authors, out _) ? 1 : 0) - (Authorship.Read(rows, InodeId.RootInode) == default ? 0 : 1);
        for (var more = cursor.Seek([RowKeys.AuthorPrefix]); more && cursor.Key[0] == RowKeys.AuthorPrefix; more = cursor.MoveNext()) count--;
        return count;
    }

    protected static async Task OkAsync(ValueTask<ChangeResult> change) =>
        Assert.That((await change).Status, Is.EqualTo(FileStatus.Ok));

    protected static async Task OkAsync(ValueTask<FileStatus> change) =>
        Assert.That(await change, Is.EqualTo(FileStatus.Ok));

    protected async Task<WalkResult> WalkAsync(InodeId start, params string[] names) =>
        await Tree.Paths.WalkAsync(
            start, [.. names.Select(name => (ReadOnlyMemory<byte>)Bytes(name))], NameMatch.IgnoreCase, null);

    protected async Task<InodeId> MakeStreamAsync(InodeId file, string name, byte[] content)
    {
        var made = await Tree.Streams.MakeAsync(file, Bytes(name), Root);
        Assert.That(made.Status, Is.EqualTo(FileStatus.Ok));
        if (content.Length > 0) await WriteAsync(made.Attributes.Inode, 0, content);
        return made.Attributes.Inode;
    }

    protected static byte[] Pattern(int seed, int length)
    {
        var bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    protected sealed class NameVisitor(int max, bool attributes = false) : DirectoryVisitor
    {
        public List<(string Name, ulong Cookie)> Names { get; } = [];

        public List<InodeAttributes> Attributes { get; } = [];

        public override bool WantsAttributes => attributes;

        public override bool Visit(in DirectoryEntry entry)
        {
            if (Names.Count == max) return false;
            Names.Add((Encoding.UTF8.GetString(entry.Name), entry.Cookie));
            if (entry.Attributes is { } known) Attributes.Add(known);
            return true;
        }
    }
}
