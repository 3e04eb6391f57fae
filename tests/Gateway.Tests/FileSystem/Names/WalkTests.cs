using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;

namespace Gateway.Tests.FileSystem.Names;

/// <summary>Names without regard to case, and paths in both directions.</summary>
[TestFixture]
public sealed class WalkTests : TreeFixture
{
    [Test]
    public async Task APathIsFoundInAnyCaseAndGivenAsItIsWritten()
    {
        var docs = await MakeDirectoryAsync(Tree.Root, "Docs");
        var file = await CreateAsync(docs, "Žluťoučký Kůň.txt");

        var walk = await WalkAsync(Tree.Root, "DOCS", "žluŤOUČKÝ kůň.TXT");

        Assert.That(walk.Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(walk.Attributes.Inode, Is.EqualTo(file));
        Assert.That(walk.Directory.Inode, Is.EqualTo(docs));
        Assert.That(Texts(walk.Names), Is.EqualTo(new[] { "Docs", "Žluťoučký Kůň.txt" }));
        Assert.That(walk.Walked, Is.EqualTo(2));
    }

    [Test]
    public async Task TheExactNameWinsElseTheOldest()
    {
        var upper = await CreateAsync(Tree.Root, "NAME");
        var mixed = await CreateAsync(Tree.Root, "Name");
        var lower = await CreateAsync(Tree.Root, "name");

        Assert.That((await WalkAsync(Tree.Root, "NAME")).Attributes.Inode, Is.EqualTo(upper));
        Assert.That((await WalkAsync(Tree.Root, "Name")).Attributes.Inode, Is.EqualTo(mixed));
        Assert.That((await WalkAsync(Tree.Root, "name")).Attributes.Inode, Is.EqualTo(lower));
        Assert.That((await WalkAsync(Tree.Root, "nAME")).Attributes.Inode, Is.EqualTo(upper));

        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "NAME"u8, Root));
        Assert.That((await WalkAsync(Tree.Root, "nAME")).Attributes.Inode, Is.EqualTo(mixed));
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "Name"u8, Root));
        Assert.That((await WalkAsync(Tree.Root, "nAME")).Attributes.Inode, Is.EqualTo(lower));
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "name"u8, Root));
        Assert.That((await WalkAsync(Tree.Root, "nAME")).Status, Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task APrefixOfANameIsNotTheName()
    {
        await CreateAsync(Tree.Root, "ABC");
        await CreateAsync(Tree.Root, "AB\u0001");

        Assert.That((await WalkAsync(Tree.Root, "ab")).Status, Is.EqualTo(FileStatus.NoEntry));
        Assert.That((await WalkAsync(Tree.Root, "abcd")).Status, Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task LongNamesThatGrowWhenFoldedAreFound()
    {
        var name = string.Concat(Enumerable.Repeat("Ⱥ", 127));
        var file = await CreateAsync(Tree.Root, name);

        Assert.That((await WalkAsync(Tree.Root, name)).Attributes.Inode, Is.EqualTo(file));
        Assert.That((await WalkAsync(Tree.Root, name.Replace("Ⱥ", "ⱥ"))).Status, Is.EqualTo(FileStatus.NameTooLong));
        Assert.That((await WalkAsync(Tree.Root, name[..126])).Status, Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task AWalkSaysWhereItStopped()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d");
        var file = await CreateAsync(directory, "f");
        var link = Made(await Tree.Inodes.MakeSymbolicLinkAsync(directory, "l"u8, "f"u8, default, Root));

        var missing = await WalkAsync(Tree.Root, "d", "x");
        Assert.That(missing.Status, Is.EqualTo(FileStatus.NoEntry));
        Assert.That(missing.Directory.Inode, Is.EqualTo(directory));
        Assert.That((await WalkAsync(Tree.Root, "x", "y")).Status, Is.EqualTo(FileStatus.PathNotFound));
        Assert.That((await WalkAsync(Tree.Root, "d", "f", "y")).Status, Is.EqualTo(FileStatus.NotDirectory));

        var stopped = await WalkAsync(Tree.Root, "d", "L", "y", "z");
        Assert.That(stopped.Status, Is.EqualTo(FileStatus.StoppedOnSymbolicLink));
        Assert.That(stopped.Attributes.Inode, Is.EqualTo(link));
        Assert.That(stopped.Walked, Is.EqualTo(2));
        Assert.That((await WalkAsync(Tree.Root, "d", "L")).Attributes.Type, Is.EqualTo(InodeType.SymbolicLink));

        Assert.That((await WalkAsync(Tree.Root)).Attributes.Inode, Is.EqualTo(Tree.Root));
        Assert.That((await WalkAsync(file, "x")).Status, Is.EqualTo(FileStatus.NotDirectory));
    }

    [Test]
    public async Task ATokenMustBeAllowedToPass()
    {
        var closed = await MakeDirectoryAsync(Tree.Root, "closed", mode: 0x1C0);
        await MakeDirectoryAsync(closed, "below");
        ReadOnlyMemory<byte>[] path = [Bytes("closed"), Bytes("below")];
        var alice = new SecurityToken(Alice, Tree.Sids);

        Assert.That(
            (await Tree.Paths.WalkAsync(Tree.Root, path, NameMatch.IgnoreCase, alice)).Status,
            Is.EqualTo(FileStatus.AccessDenied));

        var descriptor = ModeMapping.FromMode(0, 0, 0x1ED, true, Tree.Sids);
        await OkAsync(Tree.Security.SetDescriptorAsync(closed, descriptor, Root));
        Assert.That(
            (await Tree.Paths.WalkAsync(Tree.Root, path, NameMatch.IgnoreCase, alice)).Status, Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task TheWayBackIsKnownThroughRenames()
    {
        var one = await MakeDirectoryAsync(Tree.Root, "One");
        var two = await MakeDirectoryAsync(one, "Two");
        var file = await CreateAsync(two, "File");
        Assert.That(await PathAsync(file), Is.EqualTo("One/Two/File"));

        await OkAsync(Tree.Names.RenameAsync(one, "Two"u8, Tree.Root, "moved"u8, Root));
        Assert.That(await PathAsync(file), Is.EqualTo("moved/File"));
        Assert.That(await Tree.Paths.PathBelowAsync(one, file), Is.Null);
        Assert.That(Texts((await Tree.Paths.PathBelowAsync(two, file))!), Is.EqualTo(new[] { "File" }));
        Assert.That(await PathAsync(Tree.Root), Is.Empty);

        await OkAsync(Tree.Names.LinkAsync(file, one, "second"u8, Root));
        Assert.That(await PathAsync(file), Is.EqualTo("One/second"));
        await OkAsync(Tree.Names.RemoveAsync(one, "second"u8, Root));
        Assert.That(await Tree.Paths.PathBelowAsync(Tree.Root, file), Is.Null);
    }

    /// <summary>A lookup that ignores case must not scan the directory, whether the name exists or not.</summary>
    [TestCase("fILE00042", FileStatus.Ok)]
    [TestCase("fILE00042x", FileStatus.NoEntry)]
    public async Task ALookupInALargeDirectoryCostsWhatItCostsInASmallOne(string name, FileStatus expected)
    {
        var small = await MakeDirectoryAsync(Tree.Root, "small");
        var large = await MakeDirectoryAsync(Tree.Root, "large");
        for (var i = 0; i < 50; i++) await CreateAsync(small, $"File{i:D5}");
        for (var i = 0; i < 2000; i++) await CreateAsync(large, $"File{i:D5}");

        Assert.That(RowsRead(large), Is.Positive.And.EqualTo(RowsRead(small)));

        int RowsRead(InodeId directory)
        {
            using var rows = new CountedRows(Store.OpenSnapshot());
            Assert.That(Tree.Paths.Find(rows, directory.Number, Bytes(name), NameMatch.IgnoreCase, out _, out _), Is.EqualTo(expected));
            return rows.Reads;
        }
    }

    private async Task<string> PathAsync(InodeId inode) => string.Join('/', Texts((await Tree.Paths.PathBelowAsync(Tree.Root, inode))!));

    private static string[] Texts(IEnumerable<ReadOnlyMemory<byte>> names) =>
        [.. names.Select(name => Encoding.UTF8.GetString(name.Span))];
}
