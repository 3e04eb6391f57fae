using System.Security.Cryptography;
using Gateway.FileSystem;
using Gateway.Replication.Slices;

namespace Gateway.Tests.FileSystem.Data;

/// <summary>The digest of a file depends on its content only, and not on how the content is stored.</summary>
[TestFixture]
public sealed class CommittedContentTests : TreeFixture
{
    [TestCase(0, 0)]
    [TestCase(0, 100)]
    [TestCase(5_000, 40_000)]
    [TestCase(3_000_000, 2_500_000)]
    public async Task ItIsThatOfWhatClientsRead(int hole, int length)
    {
        var file = await CreateAsync(Tree.Root, "f");
        if (length != 0) await WriteAsync(file, hole, Pattern(1, length));
        await OkAsync(Tree.FlushAsync());

        var collected = Tree.Slices.Collect([Bytes("f")]);
        Assert.That(collected.Content!.Size, Is.EqualTo(length == 0 ? 0 : hole + length));
        Assert.That(
            await Tree.Slices.DigestAsync(collected.Content, default),
            Is.EqualTo(SHA256.HashData([.. new byte[hole], .. Pattern(1, length)])));
    }

    [Test]
    public async Task RowsAreThoseOfWhatIsBelow()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d");
        var inside = await CreateAsync(directory, "f");
        var outside = await CreateAsync(Tree.Root, "g");

        var collected = Tree.Slices.Collect([Bytes("d")]);
        Assert.That(collected.Content, Is.Null);
        Assert.That(collected.Inodes, Is.EquivalentTo(new[] { directory.Number, inside.Number }));
        Assert.That(collected.Rows.Contains([(byte)'I', .. BigEndian(inside.Number)]), Is.True);
        Assert.That(collected.Rows.Contains([(byte)'C', .. BigEndian(inside.Number), .. BigEndian(7)]), Is.True);
        Assert.That(collected.Rows.Contains([(byte)'I', .. BigEndian(outside.Number)]), Is.False);
        Assert.That(Tree.Slices.Collect([Bytes("h")]).Status, Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task FilesAreFoundByTheirSlices()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d");
        var file = await CreateAsync(directory, "f");
        await WriteAsync(file, 0, Pattern(1, 100_000));
        await MakeStreamAsync(file, "s", Pattern(2, 100_000));
        await WriteAsync(await CreateAsync(Tree.Root, "g"), 0, Pattern(3, 100_000));
        await OkAsync(Tree.FlushAsync());

        var slices = Tree.Slices.Collect([]).Slices.Select(slice => slice.Id).ToHashSet();
        Assert.That(Tree.Slices.FindFiles([], slices, 10, 100, default).Select(found => found.Path), Is.EquivalentTo(new[] { "/d/f", "/d/f:s", "/g" }));
        Assert.That(Tree.Slices.FindFiles([Bytes("d")], slices, 10, 100, default).Select(found => found.Path), Is.EquivalentTo(new[] { "/d/f", "/d/f:s" }));
        Assert.That(Tree.Slices.FindFiles([], slices, 1, 100, default), Has.Count.EqualTo(1));
        Assert.That(Tree.Slices.FindFiles([], slices, 10, searchedMax: 2, default), Has.Count.AtMost(2));
        Assert.That(Tree.Slices.FindFiles([], new HashSet<SliceId>(), 10, 100, default), Is.Empty);
    }

    private static byte[] BigEndian(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        System.Buffers.Binary.BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return bytes;
    }
}
