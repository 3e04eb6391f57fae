using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.History;

/// <summary>A version of which the history has dropped one of two slices.</summary>
public sealed class DroppedVersionsTests : HistoryFixture
{
    private const int Size = 50_000;

    private InodeId _folder;
    private InodeId _file;
    private SliceId _second;
    private long _time;

    [SetUp]
    public async Task WriteVersionsAsync()
    {
        _folder = await MakeDirectoryAsync(Tree.Root, "folder");
        _file = await CreateAsync(_folder, "file");
        var other = await CreateAsync(_folder, "other");
        await WriteAsync(other, 0, Pattern(1, Size));
        await WriteAsync(_file, 0, Pattern(2, Size));
        await WriteAsync(_file, Size, Pattern(3, Size));
        (_second, _time) = (ExtentsOf(_file)[1].Slice.Id, Later());
        await WriteAsync(other, 0, Pattern(4, Size));
        await WriteAsync(_file, 0, Pattern(5, 2 * Size));
    }

    [Test]
    public async Task It_says_so_and_is_no_damage()
    {
        Assert.That(Tree.History!.At(_time)!.IsDropped(_file), Is.False);
        await DropAsync(_second);
        Assert.That((Tree.History.At(_time)!.IsDropped(_file), Tree.IsDropped(_file)), Is.EqualTo((true, false)));
        var read = await Tree.History.At(_time)!.Reader.ReadAsync(_file, 0, new byte[2 * Size], Root, DataAccess.OwnerOverride);
        Assert.That((read.Status, read.Bytes), Is.EqualTo((FileStatus.VersionDropped, 0)));
        Assert.That(Tree.History.FindUnreadable(new HashSet<SliceId>(), null, default), Is.Empty);
    }

    [Test]
    public async Task A_restore_leaves_the_present_file_and_lists_it([Values] bool isDryRun)
    {
        await DropAsync(_second);
        var done = await RestoreAsync(new RestoreOrder("/folder", _time) { IsDryRun = isDryRun });
        Assert.That((done.Status, done.Changes.Dropped, done.Changes.Skipped), Is.EqualTo((FileStatus.Ok, 1, 0)));
        Assert.That(done.Changes.DroppedPaths, Is.EqualTo(["/folder/file"]));
        await CheckContentAsync(await FindAsync(_folder, "file"), Pattern(5, 2 * Size));
        await CheckContentAsync(await FindAsync(_folder, "other"), Pattern(isDryRun ? 4 : 1, Size));
    }

    [Test]
    public async Task A_restore_does_not_remove_the_file_from_where_it_was_moved()
    {
        var later = await MakeDirectoryAsync(_folder, "later");
        await CreateAsync(later, "new");
        await MoveAsync(_folder, "file", later, "moved");
        await DropAsync(_second);

        var done = await RestoreAsync("/folder", _time);
        Assert.That((done.Status, done.Changes.Dropped), Is.EqualTo((FileStatus.Ok, 1)));
        Assert.That(await NamesAsync(Tree, later), Is.EqualTo([".", "..", "moved"]));
    }

    [Test]
    public async Task The_list_of_deleted_files_marks_it()
    {
        var last = ExtentsOf(_file)[0].Slice.Id;
        Advance(1);
        foreach (var name in new[] { "file", "other" }) await OkAsync(Tree.Names.RemoveAsync(_folder, Bytes(name), Root));
        await DropAsync(last);
        Assert.That(Tree.History!.ListDeleted(_folder, 10).Names.Select(one => (one.Size, one.IsDropped)), Is.EquivalentTo([(2L * Size, true), (Size, false)]));
    }

    // As the owner does it.
    private async Task DropAsync(SliceId slice)
    {
        var key = new byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(slice, key);
        await Store.ExecuteAsync(new SystemRowChange().Delete(key).Put([0, (byte)'x', .. key.AsSpan(2)], [1]));
    }
}
