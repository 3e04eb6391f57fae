using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Store;

namespace Gateway.Tests.FileSystem.History;

/// <summary>A file tree with a history, whose clock is advanced by the test.</summary>
public abstract class HistoryFixture : TreeFixture
{
    private protected ManualTime Time { get; } = new();

    protected override TimeProvider Clock => Time;

    protected override TimeProvider StoreClock => Time;

    protected override FileTreeOptions Options { get; } = new() { BackgroundPeriod = TimeSpan.Zero, SettleIdle = TimeSpan.FromSeconds(2) };

    /// <summary>In seconds since 1970.</summary>
    protected long Now => Time.GetUtcNow().ToUnixTimeSeconds();

    [SetUp]
    public async Task KeepHistory()
    {
        // Half past one in the morning, of another day in each test.
        var now = Time.GetUtcNow();
        Time.Advance(now.Date.AddDays(1) + TimeSpan.FromMinutes(90) - now.DateTime);
        await OkAsync(Tree.History!.KeepAsync(TimeSpan.FromDays(7)));
        Advance(1);
    }

    protected void Advance(int seconds) => Time.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>A time that shows everything up to now.</summary>
    protected long Later()
    {
        Advance(1);
        return Now;
    }

    /// <summary>Moves the floor to the present moment, as the owner does over time.</summary>
    protected async Task EmptyWindowAsync()
    {
        HistoryRow history;
        using (var rows = Store.OpenSnapshot()) history = HistoryRow.Find(rows)! with { Floor = Moment.FindPresent(rows).Number };
        await Store.ExecuteAsync(new SystemRowChange().Put(HistoryRow.Key.ToArray(), history.ToValue()));
    }

    private protected Task<RestoreResult> RestoreAsync(string path, long second, string? to = null) =>
        RestoreAsync(new RestoreOrder(path, second, To: to));

    private protected Task<RestoreResult> RestoreAsync(RestoreOrder order, TimeSpan? step = null) =>
        TickUntilAsync(Tree.History!.Restore.RunAsync(order, CancellationToken.None), step);

    /// <summary>Cancels the newest job when it has made so many mutations since its record was written.</summary>
    protected void CancelJobAfter(int mutations) => Store.Interfere = call =>
    {
        if (call != StoreCall.Execute || Tree.Jobs.List() is not [{ Ended: null } job, ..] || mutations-- > 0) return null;

        Store.Interfere = null;
        Tree.Jobs.CancelAsync(job).GetAwaiter().GetResult();
        return null;
    };

    /// <summary>For operations that wait for the next second.</summary>
    protected async Task<T> TickUntilAsync<T>(Task<T> waiting, TimeSpan? step = null)
    {
        while (!waiting.IsCompleted)
        {
            for (var second = Now; !waiting.IsCompleted && Now == second;) Time.Advance(step ?? TimeSpan.FromMilliseconds(100));
            await Task.WhenAny(waiting, Task.Delay(100));
        }

        return await waiting;
    }

    /// <summary>One of few names, in a directory that exists.</summary>
    protected async Task<(InodeId Directory, byte[] Name)> PickAsync(Random random)
    {
        for (var directory = Tree.Root; ;)
        {
            var name = Bytes($"n{random.Next(3)}");
            var found = await Tree.Directories.LookupAsync(directory, name, Root);
            if (found is not { Status: FileStatus.Ok, Attributes.Type: InodeType.Directory } || random.Next(3) == 0) return (directory, name);
            directory = found.Attributes.Inode;
        }
    }

    protected Task ChmodAsync(InodeId inode, uint mode) => OkAsync(Tree.Attributes.SetAsync(inode, Mode(mode), null, Root));

    protected Task MoveAsync(InodeId from, string fromName, InodeId to, string toName) =>
        OkAsync(Tree.Names.RenameAsync(from, Bytes(fromName), to, Bytes(toName), Root));

    protected static async Task<(FileTree Tree, InodeId Inode)> EnterAsync(FileTree tree, InodeId directory, string name)
    {
        var found = await tree.Directories.LookupAsync(directory, Bytes(name), Root);
        Assert.That(found.Status, Is.EqualTo(FileStatus.Ok), name);
        Assert.That(found.Attributes.Into, Is.Not.Null, name);
        return (FileTree.Of(found.Attributes)!, found.Attributes.Inode);
    }

    protected static async Task<IEnumerable<string>> NamesAsync(FileTree tree, InodeId directory)
    {
        var visitor = new NameVisitor(int.MaxValue);
        Assert.That((await tree.Directories.ListAsync(directory, 0, visitor, Root)).Status, Is.EqualTo(FileStatus.Ok));
        return visitor.Names.Select(name => name.Name);
    }

    protected static async Task<byte[]> ReadAsync(FileTree tree, InodeId file)
    {
        var buffer = new byte[100_000];
        var read = await tree.Reader.ReadAsync(file, 0, buffer, Root, DataAccess.OwnerOverride);
        Assert.That(read.Status, Is.EqualTo(FileStatus.Ok));
        return buffer[..read.Bytes];
    }

    protected static async Task<FileStatus> ReadStatusAsync(FileTree tree, InodeId file, Caller caller) =>
        (await tree.Reader.ReadAsync(file, 0, new byte[10], caller, DataAccess.OwnerOverride)).Status;
}
