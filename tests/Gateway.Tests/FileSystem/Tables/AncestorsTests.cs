using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.Tables;

[TestFixture]
public sealed class AncestorsTests : TreeFixture
{
    [Test]
    public async Task The_walk_ends_at_the_root_or_in_a_cycle([Range(0, 5)] int cycleStart)
    {
        List<InodeId> path = [Tree.Root];
        for (var i = 0; i < 6; i++) path.Insert(0, await MakeDirectoryAsync(path[0], "d"));
        Assert.That(Walk(path[0]), Is.EqualTo(path.Select(one => one.Number)));

        await Store.ExecuteAsync(new SetParent(path[5].Number, path[cycleStart].Number));
        Assert.That(Walk(path[0]), Has.Count.LessThan(100));
        Assert.That(Walk(path[0]).Distinct(), Is.EqualTo(path[..6].Select(one => one.Number)));
    }

    private List<ulong> Walk(InodeId directory)
    {
        using var rows = Store.OpenSnapshot();
        return [.. Ancestors.Of(rows, directory.Number).Take(100).Select(one => one.Number)];
    }

    private sealed class SetParent(ulong directory, ulong parent) : Mutation
    {
        public override void Execute(MutationContext context)
        {
            if (InodeRows.TryGet(context, directory, out var inode)) InodeRows.Put(context, directory, inode with { Parent = parent });
        }
    }
}
