using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Store.History;

namespace Gateway.Tests.FileSystem.History;

/// <summary>Snapshots keep versions of files beyond the window of the history.</summary>
[TestFixture]
public sealed class TreeSnapshotsTests : HistoryFixture
{
    private TreeSnapshots Snapshots => Tree.History!.Snapshots;

    [Test]
    public async Task A_snapshot_has_what_was_written_before_it_and_nothing_later()
    {
        var file = await CreateAsync(Tree.Root, "plan");
        await WriteAsync(file, 0, Bytes("first"), WriteStability.Unstable);
        Assert.That(await Snapshots.TakeAsync("before upgrade", SnapshotKind.Manual), Is.EqualTo((FileStatus.Ok, NamingOutcome.Ok)));

        // Within the same second.
        await WriteAsync(file, 0, Bytes("other"));
        Assert.That(await ReadAsync("before upgrade"), Is.EqualTo("first"));
        Assert.That(await ReadAsync("BEFORE UPGRADE"), Is.EqualTo("first"));

        Advance(10);
        await Tree.RunBackgroundRoundAsync();
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "plan"u8.ToArray(), Root));
        Assert.That(await ReadAsync("before upgrade"), Is.EqualTo("first"));
        Assert.That(Snapshots.List().Select(one => one.Name), Is.EqualTo(new[] { "before upgrade" }));
    }

    [Test]
    public async Task Names_are_taken_once_and_given_back()
    {
        Assert.That((await Snapshots.TakeAsync("a", SnapshotKind.Manual)).Naming, Is.EqualTo(NamingOutcome.Ok));
        Assert.That((await Snapshots.TakeAsync("A", SnapshotKind.Manual)).Naming, Is.EqualTo(NamingOutcome.Exists));
        Assert.That((await Tree.History!.KeepAsync(null)), Is.EqualTo(FileStatus.NotEmpty));
        Assert.That(await Snapshots.DeleteAsync("a"), Is.EqualTo(FileStatus.Ok));
        Assert.That(await Snapshots.DeleteAsync("a"), Is.EqualTo(FileStatus.NoEntry));
        await OkAsync(Tree.History!.KeepAsync(null));
        Assert.That((await Snapshots.TakeAsync("a", SnapshotKind.Manual)).Naming, Is.EqualTo(NamingOutcome.NoHistory));
    }

    [Test]
    public async Task A_schedule_keeps_one_for_each_hour_and_deletes_the_oldest()
    {
        await Snapshots.TakeAsync("mine", SnapshotKind.Manual);
        Assert.That(await Snapshots.SetScheduleAsync(new SnapshotSchedule(Hourly: 2, Daily: 1, Weekly: 0, Monthly: 0)), Is.EqualTo(FileStatus.Ok));
        for (var round = 0; round < 8; round++)
        {
            Time.Advance(TimeSpan.FromMinutes(30));
            await Tree.RunBackgroundRoundAsync();
        }

        var kinds = Snapshots.List().Select(one => (SnapshotKind)one.Kind);
        Assert.That(kinds, Is.EquivalentTo(new[] { SnapshotKind.Manual, SnapshotKind.Hourly, SnapshotKind.Hourly, SnapshotKind.Daily }));
    }

    [TestCase("before upgrade", true)]
    [TestCase("größer-2", true)]
    [TestCase("", false)]
    [TestCase(".hidden", false)]
    [TestCase("a/b", false)]
    [TestCase("a:b", false)]
    [TestCase("end.", false)]
    [TestCase("2026-12-18", false)]
    public void A_name_is_one_of_a_directory_on_every_system(string name, bool isGood) =>
        Assert.That(SnapshotName.Check(name) is null, Is.EqualTo(isGood));

    private async Task<string> ReadAsync(string snapshot)
    {
        var folder = FileTree.Of(Tree.History!.FindFolder(Tree.Root)!.Value)!;
        var found = await folder.Directories.LookupAsync(folder.Root, Bytes(snapshot), Root);
        Assert.That(found.Status, Is.EqualTo(FileStatus.Ok));
        var past = FileTree.Of(found.Attributes)!;
        var file = await past.Directories.LookupAsync(past.Root, "plan"u8, Root);
        var buffer = new byte[10];
        var read = await past.Reader.ReadAsync(file.Attributes.Inode, 0, buffer, Root, DataAccess.OwnerOverride);
        return System.Text.Encoding.UTF8.GetString(buffer, 0, read.Bytes);
    }
}
