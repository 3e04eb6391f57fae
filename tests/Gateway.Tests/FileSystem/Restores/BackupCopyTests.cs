using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Backups;
using Gateway.Replication.Store;
using Gateway.Tests.FileSystem.Quotas;

namespace Gateway.Tests.FileSystem.Restores;

/// <summary>Restores whose source is a backup.</summary>
[TestFixture]
public sealed class BackupCopyTests : QuotaFixture
{
    private const int SliceBytes = 50_000;

    [Test]
    public async Task Holes_streams_and_overwritten_parts_come_back_when_the_volume_has_none_of_their_slices()
    {
        var team = await MakeDirectoryAsync(Tree.Root, "team");
        var file = await MakeFileAsync(team, "image", 1);
        await WriteAsync(file, 5000, Pattern(2, 40_000));
        await WriteAsync(file, 200_000, Pattern(3, SliceBytes));
        await WriteAsync(file, 300_000, Bytes("inline"));
        await MakeStreamAsync(file, "fork", Pattern(4, SliceBytes));
        await OkAsync(Tree.Names.LinkAsync(file, team, "link"u8.ToArray(), Root));
        var (before, backup) = (await DescribeAsync(team), await MemoryBackup.TakeAsync(Store));
        await OkAsync(Tree.History!.KeepAsync(null));
        await RemoveAllAsync(Tree.Root, "team");
        await SettleAsync();
        Assert.That(Store.LiveSlices(), Is.Empty);

        Assert.That((await RetrieveAsync(backup, "team")).Status, Is.EqualTo(FileStatus.Ok));

        team = await FindAsync(Tree.Root, "team");
        Assert.That(await DescribeAsync(team), Is.EqualTo(before));
        var stream = (await Tree.Streams.ListAsync(await FindAsync(team, "link"))).Streams.Single();
        Assert.That(await ReadAsync(stream.Inode, 0, SliceBytes), Is.EqualTo(Pattern(4, SliceBytes)));
        Assert.That(Store.LiveSlices().Sum(slice => slice.Length), Is.EqualTo(3 * SliceBytes), "What was overwritten is not copied.");
    }

    [Test]
    public async Task A_file_that_the_backup_lacks_is_listed_and_its_present_version_stays([Values] bool isListed)
    {
        var file = await MakeFileAsync(Tree.Root, "a", 1);
        await WriteAsync(file, SliceBytes, Pattern(2, SliceBytes));
        await MakeFileAsync(Tree.Root, "b", 3);
        var (backup, lacking) = (await MemoryBackup.TakeAsync(Store), ExtentsOf(file)[1].Slice);
        if (isListed) backup.Slices[lacking] = null;
        else backup.Slices.Remove(lacking);
        await RemoveAllAsync(Tree.Root, "a");
        await WriteAsync(await CreateAsync(Tree.Root, "a"), 0, Pattern(4, 2 * SliceBytes));
        await RemoveAllAsync(Tree.Root, "b");
        var inodes = await CountInodesAsync();

        var done = await RetrieveAsync(backup, "/");

        Assert.That((done.Status, done.Changes.CountOf(RestoreChange.Changed)), Is.EqualTo((FileStatus.Ok, 0)));
        Assert.That(done.Changes.AbsentPaths, Is.EqualTo(["/a"]));
        await CheckContentAsync(await FindAsync(Tree.Root, "a"), Pattern(4, 2 * SliceBytes));
        await CheckContentAsync(await FindAsync(Tree.Root, "b"), Pattern(3, SliceBytes));
        Assert.That(await CountInodesAsync(), Is.EqualTo(inodes + 1));
        AssertNoSliceIsLeft();
    }

    [Test]
    public async Task What_no_backup_has_is_not_removed()
    {
        var camera = await MakeDirectoryAsync(Tree.Root, "camera");
        await Store.ExecuteAsync(new RowsMutation(rows => BackupExclusionRows.Put(rows, [camera.Number])));
        var (moved, backup) = (await MakeFileAsync(camera, "moved", 1), await MemoryBackup.TakeAsync(Store));
        backup.Slices.Remove(ExtentsOf(moved)[0].Slice);
        await MoveAsync(camera, "moved", await MakeDirectoryAsync(Tree.Root, "evidence"), "moved");
        await MakeFileAsync(camera, "later", 2);
        await MakeFileAsync(Tree.Root, "ransom", 3);

        var done = await RetrieveAsync(backup, "/");

        Assert.That(done.Changes.Paths, Is.EqualTo([(RestoreChange.Removed, "/ransom")]));
        await CheckContentAsync(await FindAsync(await FindAsync(Tree.Root, "evidence"), "moved"), Pattern(1, SliceBytes));
        await CheckContentAsync(await FindAsync(camera, "later"), Pattern(2, SliceBytes));
    }

    [Test]
    public async Task A_directory_loses_a_stream_that_is_damaged()
    {
        var stream = await MakeStreamAsync(await MakeDirectoryAsync(Tree.Root, "team"), "icon", Pattern(1, SliceBytes));
        var backup = await MemoryBackup.TakeAsync(Store);
        backup.Slices[ExtentsOf(stream)[0].Slice] = null;

        Assert.That((await RetrieveAsync(backup, "team", "copy")).Changes.AbsentPaths, Is.EqualTo(["/copy"]));
        Assert.That((await Tree.Streams.ListAsync(await FindAsync(Tree.Root, "copy"))).Streams, Is.Empty);
    }

    [Test]
    public async Task The_next_owner_copies_only_the_rest_and_the_folder_is_private_meanwhile([Values] bool isCommitted)
    {
        var team = await MakeDirectoryAsync(Tree.Root, "team");
        await ChmodAsync(team, 0x1C0);
        for (var i = 0; i < 200; i++) await MakeFileAsync(team, $"file-{i}", i);
        var (before, backup, left) = (await DescribeAsync(team), await MemoryBackup.TakeAsync(Store), 3);
        Store.Interfere = call => call != StoreCall.Execute || left-- > 0
            ? null
            : new StoreInterference(StoreOutcome.Unavailable, AfterEffect: isCommitted && left == -1);

        Assert.That((await RetrieveAsync(backup, "team", "copy")).Status, Is.EqualTo(FileStatus.Unavailable));
        await CloseTreeAsync();
        Store.Interfere = null;
        backup.Read.Clear();
        await ReopenAsync();
        Assert.That(await LookupStatusAsync(await FindAsync(Tree.Root, "copy"), "file-0", Bob), Is.EqualTo(FileStatus.AccessDenied));
        Tree.History!.Restore.UseBackups((origin, _) =>
            Task.FromResult<IBackedUpFiles>(origin == backup.Origin ? backup : throw new BackupException(BackupFault.NotFound, $"{origin}")));
        await SettleAsync();

        Assert.That(await DescribeAsync(await FindAsync(Tree.Root, "copy")), Is.EqualTo(before));
        Assert.That(backup.Read, Has.Count.LessThan(100));
        Assert.That(Tree.Jobs.List().Single().State, Is.EqualTo(JobState.Done));
    }

    [TestCase("cancelled", FileStatus.Cancelled, null)]
    [TestCase("away", FileStatus.InputOutput, "the backup cannot be read: the disk is away")]
    [TestCase("full", FileStatus.NoSpace, "the nodes are full")]
    public async Task A_job_that_stops_says_why_and_leaves_nothing_unnamed(string reason, FileStatus status, string? problem)
    {
        for (var i = 0; i < 40; i++) await MakeFileAsync(Tree.Root, $"file-{i}", i);
        var (backup, inodes, reads) = (await MemoryBackup.TakeAsync(Store), await CountInodesAsync(), 0);
        backup.Reading = () =>
        {
            if (Interlocked.Increment(ref reads) != 10) return;
            if (reason == "away") throw new BackupException(BackupFault.Unreachable, "the disk is away");
            if (reason == "cancelled") Tree.Jobs.CancelAsync(Tree.Jobs.List()[0]).GetAwaiter().GetResult();
            else Store.Interfere = call => call == StoreCall.WriteSlice ? new StoreInterference(StoreOutcome.NoSpace) : null;
        };

        var done = await RetrieveAsync(backup, "/", "copy");

        Assert.That((done.Status, Tree.Jobs.List().Single().Problem), Is.EqualTo((status, problem)));
        Assert.That(await CountInodesAsync(), Is.EqualTo(inodes));
        using (var rows = Store.OpenSnapshot()) Assert.That(BackupOrigin.Find(rows), Is.Null);
        AssertNoSliceIsLeft();
    }

    [Test]
    public async Task Without_a_history_a_replacement_offers_no_undo()
    {
        var file = await MakeFileAsync(Tree.Root, "a", 1);
        var backup = await MemoryBackup.TakeAsync(Store);
        await WriteAsync(file, 0, Bytes("other"));
        await OkAsync(Tree.History!.KeepAsync(null));

        Assert.That(await RetrieveAsync(backup, "a"), Has.Property("Status").EqualTo(FileStatus.Ok).And.Property("CanBeUndone").False);
        Assert.That(Tree.Jobs.List().Single().Undo, Is.Zero);
        await CheckContentAsync(await FindAsync(Tree.Root, "a"), Pattern(1, SliceBytes));
    }

    private void AssertNoSliceIsLeft() => Assert.That(Store.Slices.Stored, Is.EquivalentTo(Store.LiveSlices().Select(slice => slice.Id)));

    private Task<RestoreResult> RetrieveAsync(MemoryBackup backup, string path, string? to = null) =>
        RestoreAsync(new RestoreOrder(path, null, To: to) { Backup = backup });

    private async Task<InodeId> MakeFileAsync(InodeId directory, string name, int seed)
    {
        var file = await CreateAsync(directory, name);
        await WriteAsync(file, 0, Pattern(seed, SliceBytes));
        return file;
    }
}
