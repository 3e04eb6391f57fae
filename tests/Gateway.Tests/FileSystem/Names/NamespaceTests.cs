using Gateway.FileSystem;

namespace Gateway.Tests.FileSystem.Names;

[TestFixture]
public sealed class NamespaceTests : TreeFixture
{
    [Test]
    public async Task CreateMakesAFileThatLookupFinds()
    {
        var result = await Tree.Inodes.CreateAsync(Tree.Root, "a"u8, CreateMode.Guarded, Mode(0x1A4), 0, Root);

        Assert.That(result.Status, Is.EqualTo(FileStatus.Ok));
        var made = result.Inode.After!.Value;
        Assert.That(made.Type, Is.EqualTo(InodeType.File));
        Assert.That(made.Mode, Is.EqualTo(0x1A4));
        Assert.That(made.Links, Is.EqualTo(1));
        Assert.That(result.Directory.Before, Is.Not.Null);
        Assert.That(
            result.Directory.After!.Value.ChangeTime, Is.GreaterThan(result.Directory.Before!.Value.ChangeTime));
        Assert.That(await FindAsync(Tree.Root, "a"), Is.EqualTo(made.Inode));
        Assert.That(await AttributesAsync(made.Inode), Is.EqualTo(made));
    }

    [Test]
    public async Task GuardedCreateRefusesAndUncheckedTakesAnExistingFile()
    {
        var made = await CreateAsync(Tree.Root, "a");
        await WriteAsync(made, 0, Pattern(1, 100));

        var guarded = await Tree.Inodes.CreateAsync(Tree.Root, "a"u8, CreateMode.Guarded, default, 0, Root);
        Assert.That(guarded.Status, Is.EqualTo(FileStatus.Exists));
        Assert.That(guarded.Directory.After, Is.Not.Null);

        var taken = await Tree.Inodes.CreateAsync(Tree.Root, "a"u8, CreateMode.Unchecked, default, 0, Root);
        Assert.That(Made(taken), Is.EqualTo(made));
        Assert.That(taken.Inode.After!.Value.Size, Is.EqualTo(100));

        var cut = await Tree.Inodes.CreateAsync(Tree.Root, "a"u8, CreateMode.Unchecked, new() { Size = 0 }, 0, Root);
        Assert.That(Made(cut), Is.EqualTo(made));
        Assert.That(cut.Inode.After!.Value.Size, Is.Zero);
        Assert.That(cut.Directory.After, Is.Not.Null);
        Assert.That(await ReadAsync(made, 0, 10), Is.Empty);
    }

    [Test]
    public async Task ExclusiveCreateKnowsItsOwnVerifier()
    {
        var first = Made(await Tree.Inodes.CreateAsync(Tree.Root, "x"u8, CreateMode.Exclusive, default, 0, Root));
        var again = Made(await Tree.Inodes.CreateAsync(Tree.Root, "x"u8, CreateMode.Exclusive, default, 0, Root));
        var other = await Tree.Inodes.CreateAsync(Tree.Root, "x"u8, CreateMode.Exclusive, default, 7, Root);

        Assert.That(again, Is.EqualTo(first));
        Assert.That(other.Status, Is.EqualTo(FileStatus.Exists));

        await CreateAsync(Tree.Root, "plain");
        var plain = await Tree.Inodes.CreateAsync(Tree.Root, "plain"u8, CreateMode.Exclusive, default, 0, Root);
        Assert.That(plain.Status, Is.EqualTo(FileStatus.Exists));
    }

    [Test]
    public async Task UncheckedCreateOverADirectoryOrDeviceIsRefused()
    {
        await MakeDirectoryAsync(Tree.Root, "d");
        await Tree.Inodes.MakeSpecialAsync(Tree.Root, "f"u8, InodeType.Fifo, default, default, Root);

        var directory = await Tree.Inodes.CreateAsync(Tree.Root, "d"u8, CreateMode.Unchecked, default, 0, Root);
        var fifo = await Tree.Inodes.CreateAsync(Tree.Root, "f"u8, CreateMode.Unchecked, default, 0, Root);

        Assert.That(directory.Status, Is.EqualTo(FileStatus.IsDirectory));
        Assert.That(fifo.Status, Is.EqualTo(FileStatus.Exists));
    }

    [TestCase("", FileStatus.InvalidArgument)]
    [TestCase("a/b", FileStatus.InvalidArgument)]
    [TestCase("a\0b", FileStatus.InvalidArgument)]
    [TestCase(".", FileStatus.Exists)]
    [TestCase("..", FileStatus.Exists)]
    public async Task BadNamesAreRefused(string name, FileStatus status)
    {
        var result = await Tree.Inodes.CreateAsync(Tree.Root, Bytes(name), CreateMode.Guarded, default, 0, Root);
        Assert.That(result.Status, Is.EqualTo(status));
    }

    [Test]
    public async Task NamesHave255BytesOfAnyKind()
    {
        var longest = new byte[255];
        Array.Fill(longest, (byte)0xFF);
        Made(await Tree.Inodes.CreateAsync(Tree.Root, longest, CreateMode.Guarded, default, 0, Root));
        var found = await Tree.Directories.LookupAsync(Tree.Root, longest, Root);
        Assert.That(found.Status, Is.EqualTo(FileStatus.Ok));

        var tooLong = new string('x', 256);
        var made = await Tree.Inodes.CreateAsync(Tree.Root, Bytes(tooLong), CreateMode.Guarded, default, 0, Root);
        Assert.That(made.Status, Is.EqualTo(FileStatus.NameTooLong));
        Assert.That(await LookupStatusAsync(Tree.Root, tooLong), Is.EqualTo(FileStatus.NameTooLong));
    }

    [Test]
    public async Task LookupKnowsDotAndDotDot()
    {
        var a = await MakeDirectoryAsync(Tree.Root, "a");
        var b = await MakeDirectoryAsync(a, "b");

        Assert.That(await FindAsync(b, "."), Is.EqualTo(b));
        Assert.That(await FindAsync(b, ".."), Is.EqualTo(a));
        Assert.That(await FindAsync(Tree.Root, ".."), Is.EqualTo(Tree.Root));
    }

    [Test]
    public async Task LookupFailsAsItShould()
    {
        var file = await CreateAsync(Tree.Root, "f");
        var closed = await MakeDirectoryAsync(Tree.Root, "closed", Root, 0x1C0);

        Assert.That(await LookupStatusAsync(Tree.Root, "none"), Is.EqualTo(FileStatus.NoEntry));
        Assert.That(await LookupStatusAsync(file, "x"), Is.EqualTo(FileStatus.NotDirectory));
        Assert.That(await LookupStatusAsync(closed, "x", Alice), Is.EqualTo(FileStatus.AccessDenied));
        Assert.That(await LookupStatusAsync(new InodeId(999, 1), "x"), Is.EqualTo(FileStatus.Stale));
        Assert.That(
            await LookupStatusAsync(new InodeId(file.Number, file.Generation + 1), "x"), Is.EqualTo(FileStatus.Stale));
    }

    [Test]
    public async Task DirectoriesCountTheirLinks()
    {
        var a = await MakeDirectoryAsync(Tree.Root, "a");
        await MakeDirectoryAsync(a, "b");
        await MakeDirectoryAsync(a, "c");
        Assert.That((await AttributesAsync(a)).Links, Is.EqualTo(4));

        Assert.That((await Tree.Names.RemoveDirectoryAsync(a, "b"u8, Root)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That((await AttributesAsync(a)).Links, Is.EqualTo(3));
    }

    [Test]
    public async Task RemoveDirectoryFollowsTheRules()
    {
        var a = await MakeDirectoryAsync(Tree.Root, "a");
        await CreateAsync(a, "f");

        Assert.That((await Tree.Names.RemoveDirectoryAsync(Tree.Root, "a"u8, Root)).Status, Is.EqualTo(FileStatus.NotEmpty));
        Assert.That((await Tree.Names.RemoveDirectoryAsync(a, "f"u8, Root)).Status, Is.EqualTo(FileStatus.NotDirectory));
        Assert.That((await Tree.Names.RemoveDirectoryAsync(a, "."u8, Root)).Status, Is.EqualTo(FileStatus.InvalidArgument));
        Assert.That((await Tree.Names.RemoveDirectoryAsync(a, ".."u8, Root)).Status, Is.EqualTo(FileStatus.NotEmpty));
        Assert.That((await Tree.Names.RemoveAsync(Tree.Root, "a"u8, Root)).Status, Is.EqualTo(FileStatus.IsDirectory));
        Assert.That((await Tree.Names.RemoveAsync(a, "f"u8, Root)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That((await Tree.Names.RemoveDirectoryAsync(Tree.Root, "a"u8, Root)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That((await Tree.Attributes.GetAsync(a)).Status, Is.EqualTo(FileStatus.Stale));
    }

    [Test]
    public async Task RemoveTakesTheLastLinkAndThenTheFile()
    {
        var file = await CreateAsync(Tree.Root, "a");
        await WriteAsync(file, 0, Pattern(1, 100_000));
        var linked = await Tree.Names.LinkAsync(file, Tree.Root, "b"u8, Root);
        Assert.That(linked.Inode.After!.Value.Links, Is.EqualTo(2));

        await Tree.Names.RemoveAsync(Tree.Root, "a"u8, Root);
        Assert.That((await AttributesAsync(file)).Links, Is.EqualTo(1));
        await Tree.Names.RemoveAsync(Tree.Root, "b"u8, Root);

        Assert.That((await Tree.Attributes.GetAsync(file)).Status, Is.EqualTo(FileStatus.Stale));
        Assert.That(Store.LiveSlices(), Is.Empty);
        Assert.That((await Tree.Names.RemoveAsync(Tree.Root, "b"u8, Root)).Status, Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task LinkFollowsTheRules()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d");
        var file = await CreateAsync(Tree.Root, "f");

        Assert.That(
            (await Tree.Names.LinkAsync(directory, Tree.Root, "x"u8, Root)).Status, Is.EqualTo(FileStatus.NotPermitted));
        Assert.That((await Tree.Names.LinkAsync(file, Tree.Root, "d"u8, Root)).Status, Is.EqualTo(FileStatus.Exists));
        Assert.That((await Tree.Names.LinkAsync(file, file, "x"u8, Root)).Status, Is.EqualTo(FileStatus.NotDirectory));
        Assert.That((await Tree.Names.LinkAsync(file, Tree.Root, ".."u8, Root)).Status, Is.EqualTo(FileStatus.Exists));
        Assert.That((await Tree.Names.LinkAsync(file, directory, "x"u8, Alice)).Status, Is.EqualTo(FileStatus.AccessDenied));
    }

    [Test]
    public async Task SymbolicLinksKeepTheirTarget()
    {
        var made = await Tree.Inodes.MakeSymbolicLinkAsync(Tree.Root, "s"u8, "../some/where"u8, default, Bob);
        Assert.That(made.Status, Is.EqualTo(FileStatus.AccessDenied));

        var link = Made(await Tree.Inodes.MakeSymbolicLinkAsync(Tree.Root, "s"u8, "../some/where"u8, default, Root));
        var read = await Tree.Links.ReadAsync(link, Alice);
        Assert.That(read.Target.ToArray(), Is.EqualTo("../some/where"u8.ToArray()));
        Assert.That(read.Attributes!.Value.Size, Is.EqualTo(13));
        Assert.That(read.Attributes!.Value.Mode, Is.EqualTo(0x1FF));

        var file = await CreateAsync(Tree.Root, "f");
        Assert.That((await Tree.Links.ReadAsync(file, Root)).Status, Is.EqualTo(FileStatus.InvalidArgument));
        var longest = new byte[4096];
        Array.Fill(longest, (byte)'x');
        var tooLong = await Tree.Inodes.MakeSymbolicLinkAsync(Tree.Root, "t"u8, longest, default, Root);
        Assert.That(tooLong.Status, Is.EqualTo(FileStatus.NameTooLong));
        Made(await Tree.Inodes.MakeSymbolicLinkAsync(Tree.Root, "t"u8, longest.AsSpan(1), default, Root));
    }

    [TestCase(InodeType.BlockDevice)]
    [TestCase(InodeType.CharacterDevice)]
    [TestCase(InodeType.Fifo)]
    [TestCase(InodeType.Socket)]
    public async Task SpecialInodesAreMade(InodeType type)
    {
        var inode = Made(await Tree.Inodes.MakeSpecialAsync(Tree.Root, "n"u8, type, new DeviceNumber(8, 17), Mode(0x180), Root));
        var attributes = await AttributesAsync(inode);

        Assert.That(attributes.Type, Is.EqualTo(type));
        var device = type is InodeType.BlockDevice or InodeType.CharacterDevice;
        Assert.That(attributes.Device, Is.EqualTo(device ? new DeviceNumber(8, 17) : default));
    }

    [Test]
    public async Task OnlyRootMakesDevicesAndNobodyMakesUnknownTypes()
    {
        var mine = await MakeDirectoryAsync(Tree.Root, "mine", Root, 0x1FF);
        var device = await Tree.Inodes.MakeSpecialAsync(mine, "n"u8, InodeType.BlockDevice, default, default, Alice);
        var fifo = await Tree.Inodes.MakeSpecialAsync(mine, "p"u8, InodeType.Fifo, default, default, Alice);
        var file = await Tree.Inodes.MakeSpecialAsync(mine, "q"u8, InodeType.File, default, default, Root);

        Assert.That(device.Status, Is.EqualTo(FileStatus.NotPermitted));
        Assert.That(fifo.Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(file.Status, Is.EqualTo(FileStatus.BadType));
    }

    [Test]
    public async Task StatisticsCountInodesExactly()
    {
        var before = (await Tree.Attributes.GetStatisticsAsync(Tree.Root, Caller.Root)).Statistics;
        await CreateAsync(Tree.Root, "a");
        await MakeDirectoryAsync(Tree.Root, "b");
        await Tree.Names.LinkAsync(await FindAsync(Tree.Root, "a"), Tree.Root, "c"u8, Root);
        var more = (await Tree.Attributes.GetStatisticsAsync(Tree.Root, Caller.Root)).Statistics;
        await Tree.Names.RemoveAsync(Tree.Root, "a"u8, Root);
        await Tree.Names.RemoveAsync(Tree.Root, "c"u8, Root);
        var less = (await Tree.Attributes.GetStatisticsAsync(Tree.Root, Caller.Root)).Statistics;

        Assert.That(before.TotalInodes - before.FreeInodes, Is.EqualTo(1));
        Assert.That(more.TotalInodes - more.FreeInodes, Is.EqualTo(3));
        Assert.That(less.TotalInodes - less.FreeInodes, Is.EqualTo(2));
    }

    [Test]
    public async Task EverythingIsThereForTheNextOwner()
    {
        var file = await CreateAsync(Tree.Root, "a");
        await WriteAsync(file, 0, Pattern(1, 50_000));
        var handle = new byte[HandleSeal.HandleBytes];
        Tree.Handles.Seal(file, handle);

        Store.StartNextEpoch();
        await ReopenAsync();

        Assert.That(Tree.Handles.TryOpen(handle, out var opened), Is.True);
        Assert.That(opened, Is.EqualTo(file));
        Assert.That(await ReadAsync(file, 0, 50_000), Is.EqualTo(Pattern(1, 50_000)));
        var made = await CreateAsync(Tree.Root, "b");
        Assert.That(made.Number, Is.GreaterThan(file.Number));
    }
}
