using Gateway.FileSystem;
using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Quotas;

/// <summary>Random operations while quotas come and go, compared with what a client finds by walking the tree.</summary>
[Category("Slow")]
public sealed class RandomQuotaTests : QuotaFixture
{
    [Test]
    public async Task Accounts_equal_what_a_walk_finds([Range(1, 30), Values(286)] int seed)
    {
        // A file with names below two quotas counts for only one of them. So those seeds compare only the users.
        var (random, hasLinks, past) = (new Random(seed), seed % 3 == 0, Later());
        for (var step = 0; step < 400; step++)
        {
            var entries = await WalkAllAsync(Tree.Root);
            var directories = entries.Where(one => one.Inode.Type == InodeType.Directory).Select(one => one.Inode.Inode).Append(Tree.Root).ToArray();
            var (directory, name) = (random.GetItems(directories, 1)[0], $"n{random.Next(4)}");
            if (entries.Count > 0 && random.Next(2) == 0) await ChangeAsync(random, entries[random.Next(entries.Count)], directory, name, hasLinks);
            else await AddAsync(random, directory, name);

            if (step % 90 == 50) past = Later();
            if (step % 90 == 70) await RestoreAsync(random.Next(3) == 0 ? "/" : name, past);
            if (step % 130 == 99) await ReopenAsync();
            Assert.That(Tree.Quotas.Verify(default), Is.Empty, $"step {step}");
        }

        await LimitAsync(OfAlice, new(HardBytes: 1));
        Assert.That(UsageOf(OfAlice), Is.EqualTo(Sum((await WalkAllAsync(Tree.Root)).Where(one => one.Inode.Uid == Alice.Uid), 0)));
        foreach (var (id, _) in Tree.Quotas.List().Where(one => one.Id.Kind == QuotaKind.Directory && !hasLinks))
            Assert.That(UsageOf(id), Is.EqualTo(Sum(await WalkAllAsync(Tree.Paths.IdOf(id.Number)), 1)), Tree.Paths.TextOf(id.Number));
    }

    private static (long, long) Sum(IEnumerable<Entry> entries, int own)
    {
        var inodes = entries.Select(one => one.Inode).DistinctBy(inode => inode.Inode).ToList();
        return (inodes.Where(inode => inode.Type != InodeType.Directory).Sum(inode => inode.Size), inodes.Count + own);
    }

    private Task AddAsync(Random random, InodeId directory, string name) => random.Next(20) switch
    {
        < 6 => Tree.Inodes.MakeDirectoryAsync(directory, Bytes(name), default, Root).AsTask(),
        < 13 => Tree.Inodes.CreateAsync(directory, Bytes(name), CreateMode.Unchecked, new() { Size = random.Next(99) }, 0, Root).AsTask(),
        13 => Tree.Inodes.MakeSymbolicLinkAsync(directory, Bytes(name), "target"u8, default, Root).AsTask(),
        < 16 => Tree.Quotas.SetAsync(Of(directory), new(HardBytes: random.Next(20_000))).AsTask(),
        < 19 => Tree.Quotas.SetAsync(Of(directory), default).AsTask(),
        _ => Tree.RunBackgroundRoundAsync(),
    };

    private Task ChangeAsync(Random random, Entry entry, InodeId directory, string name, bool hasLinks) => random.Next(8) switch
    {
        0 => Tree.Names.RemoveAsync(entry.Directory, Bytes(entry.Name), entry.Inode.Inode, Root).AsTask(),
        1 => SetAsync(entry.Inode.Inode, new() { Uid = (uint)random.Next(1000, 1002), Gid = (uint)random.Next(2) }),
        2 => SetAsync(entry.Inode.Inode, new() { Size = random.Next(3000) }),
        3 when hasLinks => Tree.Names.LinkAsync(entry.Inode.Inode, directory, Bytes(name), Root).AsTask(),
        < 6 => Tree.Names.RenameAsync(entry.Directory, Bytes(entry.Name), directory, Bytes(name), Root).AsTask(),
        _ => WriteAsync(entry.Inode.Inode, random.Next(2000), new byte[random.Next(2000)], (WriteStability)random.Next(3)),
    };

    private async Task<List<Entry>> WalkAllAsync(InodeId directory)
    {
        var visitor = new NameVisitor(int.MaxValue, attributes: true);
        await Tree.Directories.ListAsync(directory, FileSystemLimits.CookieOfParent, visitor, Root);
        var entries = visitor.Names.Zip(visitor.Attributes, (name, inode) => new Entry(directory, name.Name, inode)).ToList();
        foreach (var below in visitor.Attributes.Where(inode => inode.Type == InodeType.Directory)) entries.AddRange(await WalkAllAsync(below.Inode));
        return entries;
    }

    private sealed record Entry(InodeId Directory, string Name, InodeAttributes Inode);
}
