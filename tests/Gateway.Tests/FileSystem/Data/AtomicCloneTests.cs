using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Store;
using Gateway.Tests.FileSystem.History;

namespace Gateway.Tests.FileSystem.Data;

/// <summary>Clones and holes that take several mutations, and what happens between two of them.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class AtomicCloneTests : HistoryFixture
{
    private const int Extents = 2100, SourceBytes = 2 * Extents - 1;

    private InodeId _source;
    private InodeId _target;
    private byte[] _content = [];

    public enum Change { SyncWrite, BufferedWrite, Truncate, Punch, Remove }

    [SetUp]
    public async Task MakeFiles()
    {
        (_source, _target) = (await CreateAsync(Tree.Root, "source"), await CreateAsync(Tree.Root, "target"));
        for (var at = 0; at < Extents; at++) await WriteAsync(_source, 2 * at, [1]);
        _content = await ContentAsync(Tree, _source);
    }

    [Test]
    public async Task A_change_of_the_source_is_not_in_the_clone([Values] Change change)
    {
        var changed = BeginAtSecondMutation(() => ChangeAsync(_source, change));
        await OkAsync(CloneAsync());

        Assert.That(await changed, Is.EqualTo(FileStatus.Ok));
        Assert.That(await ContentAsync(Tree, _target), Is.EqualTo(_content));
        if (change == Change.Remove) Assert.That((await Tree.Attributes.GetAsync(_source)).Status, Is.EqualTo(FileStatus.Stale));
    }

    [Test]
    public async Task A_write_to_the_target_comes_after_the_clone([Values(Change.SyncWrite, Change.BufferedWrite)] Change change)
    {
        var changed = BeginAtSecondMutation(() => ChangeAsync(_target, change));
        await OkAsync(CloneAsync());

        Assert.That(await changed, Is.EqualTo(FileStatus.Ok));
        Assert.That((await ContentAsync(Tree, _target))[^1], Is.EqualTo(2));
    }

    [Test]
    public async Task A_clone_waits_for_a_write_that_has_begun()
    {
        Store.Interfere = call => call == StoreCall.WriteSlice ? new StoreInterference(Delay: TimeSpan.FromSeconds(1)) : null;
        var write = WriteAsync(_source, 0, Pattern(1, 50_000));
        var clone = CloneAsync();
        Advance(1);

        await OkAsync(clone);
        Assert.That((await write).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(await ContentAsync(Tree, _target), Is.EqualTo(Pattern(1, 50_000)[..SourceBytes]));
    }

    [Test]
    public async Task A_clone_to_the_end_has_the_size_of_the_same_instant()
    {
        Store.Interfere = call => call == StoreCall.WriteSlice ? new StoreInterference(Delay: TimeSpan.FromSeconds(1)) : null;
        var write = WriteAsync(_source, 0, Pattern(1, 50_000));
        var clone = Tree.Ranges.CloneAsync(_source, 0, _target, 0, length: null, Root, DataAccess.ByMode);
        Advance(1);

        await OkAsync(clone);
        await write;
        Assert.That(await ContentAsync(Tree, _target), Is.EqualTo(Pattern(1, 50_000)));
    }

    [Test]
    public async Task Clones_in_opposite_directions_do_not_deadlock()
    {
        var back = BeginAtSecondMutation(() => Tree.Ranges.CloneAsync(_target, 0, _source, 1, length: null, Root, DataAccess.ByMode).AsTask());
        await OkAsync(CloneAsync());

        Assert.That(await back, Is.EqualTo(FileStatus.Ok));
        Assert.That((await ContentAsync(Tree, _source))[1..], Is.EqualTo(_content));
    }

    [Test]
    public async Task A_reader_does_not_see_half_a_clone()
    {
        var read = BeginAtSecondMutation(() => ContentAsync(Tree, _target));
        await OkAsync(CloneAsync());
        Assert.That(await read, Is.EqualTo(_content));
    }

    [Test]
    public async Task The_size_of_half_a_clone_is_not_reported()
    {
        var attributes = BeginAtSecondMutation(() => AttributesAsync(_target));
        await OkAsync(CloneAsync());
        Assert.That((await attributes).Size, Is.EqualTo(SourceBytes));
    }

    [Test]
    public async Task A_reader_does_not_see_half_a_hole()
    {
        var read = BeginAtSecondMutation(() => ContentAsync(Tree, _source));
        await OkAsync(Tree.Ranges.ZeroAsync(_source, 0, SourceBytes, Root, DataAccess.ByMode));
        Assert.That(await read, Is.EqualTo(new byte[SourceBytes]));
    }

    [Test]
    public async Task The_source_is_read_meanwhile_also_behind_a_waiting_write()
    {
        var isRead = BeginAtSecondMutation(async () =>
        {
            var write = ChangeAsync(_source, Change.SyncWrite);
            var hasWaited = !ContentAsync(Tree, _source).IsCompletedSuccessfully;
            await write;
            return !hasWaited;
        });
        await OkAsync(CloneAsync());
        Assert.That(await isRead);
    }

    [Test]
    public async Task A_snapshot_does_not_hold_half_a_clone()
    {
        var taken = BeginAtSecondMutation(() => Tree.History!.Snapshots.TakeAsync("monday", default));
        await OkAsync(CloneAsync());
        Assert.That((await taken).Status, Is.EqualTo(FileStatus.Ok));

        var (folder, top) = await EnterAsync(Tree, Tree.Root, ".snapshots");
        var (past, root) = await EnterAsync(folder, top, "monday");
        var found = await past.Directories.LookupAsync(root, Bytes("target"), Root);
        Assert.That(await ContentAsync(past, found.Attributes.Inode), Is.EqualTo(_content));
    }

    [Test]
    public async Task A_clone_that_has_begun_ends_although_the_volume_fills_and_its_client_leaves([Values] bool fills)
    {
        using var left = new CancellationTokenSource();
        var happened = BeginAtSecondMutation(async () =>
        {
            if (fills) Store.Space = new StoreSpace(1 << 30, 0, 0);
            else await left.CancelAsync();
            return true;
        });
        await OkAsync(CloneAsync(left.Token));

        Assert.That(await happened);
        Assert.That(await ContentAsync(Tree, _target), Is.EqualTo(_content));
    }

    [Test]
    public async Task An_interrupted_clone_gets_the_rest_of_the_same_instant(
        [Values] Change change, [Values] bool isCommitted, [Values] bool isTakenOver)
    {
        await InterruptCloneAsync(mutation: 2, isCommitted, isTakenOver);
        var (read, changed) = (ContentAsync(Tree, _target), ChangeAsync(_source, change));
        await Tree.RunBackgroundRoundAsync();

        Assert.That(await read, Is.EqualTo(_content));
        Assert.That(await changed, Is.EqualTo(FileStatus.Ok));
        Assert.That(await ContentAsync(Tree, _target), Is.EqualTo(_content));
        if (change == Change.Remove) Assert.That((await Tree.Attributes.GetAsync(_source)).Status, Is.EqualTo(FileStatus.Stale));
    }

    [Test]
    public async Task A_clone_that_was_finished_is_not_finished_again([Values(1, 5)] int mutation)
    {
        await InterruptCloneAsync(mutation, isCommitted: true, isTakenOver: false);
        await Tree.RunBackgroundRoundAsync();
        Assert.That(await ContentAsync(Tree, _target), Is.EqualTo(_content));
        await OkAsync(Tree.Ranges.ZeroAsync(_target, 0, SourceBytes, Root, DataAccess.ByMode));

        await CloseTreeAsync();
        await (await ReopenAsync()).RunBackgroundRoundAsync();
        Assert.That(await ContentAsync(Tree, _target), Is.EqualTo(new byte[SourceBytes]));
    }

    [Test]
    public async Task An_interrupted_clone_whose_target_is_removed_frees_its_source()
    {
        await InterruptCloneAsync(mutation: 2, isCommitted: false, isTakenOver: true);
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("target"), Root));
        await Tree.RunBackgroundRoundAsync();

        Assert.That(await ChangeAsync(_source, Change.SyncWrite), Is.EqualTo(FileStatus.Ok));
        using var rows = Store.OpenSnapshot();
        Assert.That(CloneRange.List(rows), Is.Empty);
    }

    [Test]
    public async Task A_clone_whose_rows_do_not_fit_changes_nothing()
    {
        Store.Space = new StoreSpace(1 << 30, 10_000, 10_000);
        Assert.That(await CloneAsync(), Is.EqualTo(FileStatus.NoSpace));
        Assert.That(ExtentsOf(_target), Is.Empty);
    }

    [Test]
    public async Task A_write_that_stops_waiting_holds_up_nobody()
    {
        using var left = new CancellationTokenSource();
        var write = BeginAtSecondMutation(async () =>
        {
            var waiting = Tree.Writer.WriteAsync(_source, 0, new([9]), WriteStability.FileSync, Root, DataAccess.ByMode, null, left.Token);
            await left.CancelAsync();
            return await waiting;
        });
        await OkAsync(CloneAsync());
        await ((Task)write).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        await OkAsync(Tree.Ranges.ZeroAsync(_source, 0, SourceBytes, Root, DataAccess.ByMode));
        Assert.That(await ContentAsync(Tree, _source), Is.EqualTo(new byte[SourceBytes]));
    }

    // One read ends after 2,048 extents. The end comes first here, because a change reaches it last.
    private static async Task<byte[]> ContentAsync(FileTree tree, InodeId file)
    {
        var end = new byte[100_000];
        var read = await tree.Reader.ReadAsync(file, Extents, end, Root, DataAccess.OwnerOverride);
        Assert.That((read.Status, read.EndOfFile), Is.EqualTo((FileStatus.Ok, true)));
        return [.. (await ReadAsync(tree, file)).Take(Extents), .. end[..read.Bytes]];
    }

    private ValueTask<FileStatus> CloneAsync(CancellationToken cancellation = default) =>
        Tree.Ranges.CloneAsync(_source, 0, _target, 0, SourceBytes, Root, DataAccess.ByMode, cancellation);

    private async Task InterruptCloneAsync(int mutation, bool isCommitted, bool isTakenOver)
    {
        Store.Interfere = call => call != StoreCall.Execute || --mutation > 0 ? null
            : new StoreInterference(StoreOutcome.Unavailable, AfterEffect: isCommitted && mutation == 0);
        Assert.That(await CloneAsync(), Is.EqualTo(FileStatus.Unavailable));
        if (isTakenOver) await CloseTreeAsync();

        Store.Interfere = null;
        Store.StartNextEpoch();
        if (isTakenOver) await ReopenAsync();
    }

    /// <summary>The store in memory does not wait, so the work ends before that mutation unless it is held back.</summary>
    private Task<T> BeginAtSecondMutation<T>(Func<Task<T>> work)
    {
        var begun = new TaskCompletionSource<Task<T>>();
        var mutations = 0;
        Store.Interfere = call =>
        {
            if (call == StoreCall.Execute && Interlocked.Increment(ref mutations) == 2) begun.SetResult(work());
            return null;
        };
        return begun.Task.Unwrap();
    }

    private async Task<FileStatus> ChangeAsync(InodeId file, Change change)
    {
        if (change == Change.BufferedWrite) await WriteAsync(file, SourceBytes - 1, [2], WriteStability.Unstable);
        return change switch
        {
            Change.SyncWrite => (await WriteAsync(file, SourceBytes - 1, [2])).Status,
            Change.BufferedWrite => (await Tree.Writer.CommitAsync(file, Root)).Status,
            Change.Truncate => (await Tree.Attributes.SetAsync(file, new AttributeChanges { Size = 0 }, null, Root)).Status,
            Change.Punch => await Tree.Ranges.ZeroAsync(file, SourceBytes - 1, SourceBytes, Root, DataAccess.ByMode),
            _ => (await Tree.Names.RemoveAsync(Tree.Root, Bytes("source"), Root)).Status,
        };
    }
}
