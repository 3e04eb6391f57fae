using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.Tests.FileSystem.Quotas;

namespace Gateway.Tests.FileSystem.Restores;

/// <summary>The rules themselves are tested through the API, in OwnFilesTests.</summary>
[TestFixture]
public sealed class RestoreRightsTests : QuotaFixture
{
    [Test]
    public async Task What_is_moved_in_after_the_dry_run_is_not_removed()
    {
        var (own, foreign) = (await MakeDirectoryAsync(Tree.Root, "own", Root, 0x1FF), await MakeDirectoryAsync(Tree.Root, "foreign", Root));
        await CreateAsync(foreign, "kept", Root);
        var then = Later();
        Advance(10);

        // After its dry run, a restore waits for the next second.
        var timers = Time.Timers;
        var running = Tree.History!.Restore.RunAsync(new RestoreOrder("own", then) { IsByRoot = false, OnBehalfOf = Alice }, default);
        while (Time.Timers <= timers && !running.IsCompleted) await Task.Delay(1);
        await MoveAsync(Tree.Root, "foreign", own, "foreign");
        var done = await TickUntilAsync(running);

        Assert.That((done.Status, done.Undo != 0, done.Changes.Refused), Is.EqualTo((FileStatus.AccessDenied, true, "/own/foreign")));
        Assert.That(await LookupStatusAsync(foreign, "kept"), Is.EqualTo(FileStatus.Ok));
    }
}
