using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.Opens;

[TestFixture]
public sealed class DeletionTests : OpenFixture
{
    [Test]
    public async Task TheLastCloseRemovesTheName()
    {
        var first = await OpenAsync(NewClient(), "f", options: OpenOptions.DeleteOnClose);
        var second = await OpenAsync(NewClient(), "f");
        await first.CloseAsync();
        Assert.That(second.Deletion.IsPending);
        Assert.That(await OpenStatusAsync(NewClient(), "F"), Is.EqualTo(FileStatus.DeletePending));
        Assert.That(await LookupStatusAsync(Tree.Root, "f"), Is.EqualTo(FileStatus.Ok));
        await second.CloseAsync();
        Assert.That(await LookupStatusAsync(Tree.Root, "f"), Is.EqualTo(FileStatus.NoEntry));
        Assert.That(Tree.Opens.Count, Is.Zero);
    }

    [TestCase("f")]
    [TestCase("f:stream")]
    public async Task WhoComesDuringTheRemovalWaitsForItsEnd(string path)
    {
        var open = await OpenAsync(NewClient(), path, options: OpenOptions.DeleteOnClose);
        await WriteAsync(open, "content");
        Task<OpenResult>? later = null;
        Store.Interfere = call =>
        {
            if (call != StoreCall.Execute) return null;
            Store.Interfere = null;
            later = TryOpenAsync(NewClient(), path);
            return null;
        };
        await open.CloseAsync();
        var result = await later!;
        Assert.That((result.Status, result.Action), Is.EqualTo((FileStatus.Ok, OpenAction.Created)));
        Assert.That(result.Attributes.Size, Is.Zero);
    }

    [Test]
    public async Task TheNameIsRemovedAlsoWhenItsLastOpenFails()
    {
        var deleting = await OpenAsync(NewClient(), "f", options: OpenOptions.DeleteOnClose);
        var failing = await OpenAsync(NewClient(), "f");
        await deleting.CloseAsync();
        failing.Closing.Revoke();

        Assert.That(await OpenStatusAsync(NewClient(), "f", disposition: OpenDisposition.Open), Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task ACloseReportsARemovalThatFailed(
        [Values("f", "f:stream")] string path, [Values] bool onClose, [Values(StoreOutcome.Unavailable, StoreOutcome.NoSpace)] StoreOutcome outcome)
    {
        var open = await OpenAsync(NewClient(), path, options: onClose ? OpenOptions.DeleteOnClose : default);
        if (!onClose) await open.Deletion.SetPendingAsync(true);
        Store.Interfere = call => call == StoreCall.Execute ? new StoreInterference(outcome) : null;

        Assert.That(await open.CloseAsync(), Is.EqualTo(StoreStatus.Of(outcome)));
        Assert.That(Tree.Opens.Count, Is.Zero);
        Assert.That(await OpenStatusAsync(NewClient(), path, disposition: OpenDisposition.Open), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task ACloseSucceedsIfAnotherProtocolHasRemovedTheName([Values("f", "f:stream")] string path)
    {
        var open = await OpenAsync(NewClient(), path, options: OpenOptions.DeleteOnClose);
        Assert.That((await Tree.Names.RemoveAsync(Tree.Root, Bytes("f"), open.File, Root)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(await open.CloseAsync(), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task ACloseSucceedsIfAStreamStaysThatNobodyHasDeleted()
    {
        var open = await OpenAsync(NewClient(), "f:stream");
        open.Deletion.KeepStreamIf(_ => ValueTask.FromResult(false));
        Store.Interfere = call => call == StoreCall.Execute ? new StoreInterference(StoreOutcome.ReadOnly) : null;
        Assert.That(await open.CloseAsync(), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task DeletionCanBeTakenBack()
    {
        var open = await OpenAsync(NewClient(), "f");
        Assert.That(await open.Deletion.SetPendingAsync(true), Is.EqualTo(FileStatus.Ok));
        Assert.That(await OpenStatusAsync(NewClient(), "f"), Is.EqualTo(FileStatus.DeletePending));
        Assert.That(await open.Deletion.SetPendingAsync(false), Is.EqualTo(FileStatus.Ok));
        await open.CloseAsync();
        Assert.That(await LookupStatusAsync(Tree.Root, "f"), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task OtherNamesStay()
    {
        var file = await CreateAsync(Tree.Root, "f", mode: 0x1FF);
        await Tree.Names.LinkAsync(file, Tree.Root, Bytes("g"), Root);
        var open = await OpenAsync(NewClient(0), "f");
        await open.Deletion.SetPendingAsync(true);
        Assert.That(await OpenStatusAsync(NewClient(0), "g"), Is.EqualTo(FileStatus.Ok));
        await open.CloseAsync();
        Assert.That(await LookupStatusAsync(Tree.Root, "f"), Is.EqualTo(FileStatus.NoEntry));
        Assert.That(await LookupStatusAsync(Tree.Root, "g"), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task ReadOnlyFilesAreNotDeleted()
    {
        var made = await TryOpenAsync(
            NewClient(), "f", options: OpenOptions.DeleteOnClose, attributes: DosAttributes.ReadOnly);
        Assert.That(made.Status, Is.EqualTo(FileStatus.CannotDelete));

        var open = (await TryOpenAsync(NewClient(), "f", attributes: DosAttributes.ReadOnly)).Open!;
        Assert.That(await open.Deletion.SetPendingAsync(true), Is.EqualTo(FileStatus.CannotDelete));
        await open.CloseAsync();
        Assert.That(
            await OpenStatusAsync(NewClient(), "f", access: AccessMask.WriteData), Is.EqualTo(FileStatus.AccessDenied));
        Assert.That(
            await OpenStatusAsync(NewClient(), "f", access: AccessMask.MaximumAllowed), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task DirectoriesWithEntriesStay()
    {
        var directory = await OpenAsync(NewClient(), "d", options: OpenOptions.Directory | OpenOptions.DeleteOnClose);
        var file = await OpenAsync(NewClient(), "d/f");
        Assert.That(await directory.Deletion.SetPendingAsync(true), Is.EqualTo(FileStatus.NotEmpty));
        await directory.CloseAsync();
        Assert.That(await LookupStatusAsync(Tree.Root, "d"), Is.EqualTo(FileStatus.Ok));

        directory = await OpenAsync(NewClient(), "d", options: OpenOptions.Directory);
        await file.Deletion.SetPendingAsync(true);
        await file.CloseAsync();
        Assert.That(await directory.Deletion.SetPendingAsync(true), Is.EqualTo(FileStatus.Ok));
        Assert.That(await OpenStatusAsync(NewClient(), "d/g"), Is.EqualTo(FileStatus.DeletePending));
        await directory.CloseAsync();
        Assert.That(await LookupStatusAsync(Tree.Root, "d"), Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task AStreamGoesAlone()
    {
        var stream = await OpenAsync(NewClient(), "f:s");
        await stream.Deletion.SetPendingAsync(true);
        Assert.That(await OpenStatusAsync(NewClient(), "f:s"), Is.EqualTo(FileStatus.DeletePending));
        Assert.That(await OpenStatusAsync(NewClient(), "f"), Is.EqualTo(FileStatus.Ok));
        await stream.CloseAsync();
        Assert.That(
            await OpenStatusAsync(NewClient(), "f:s", disposition: OpenDisposition.Open), Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task RenamesTakeOpensAlong()
    {
        var first = await OpenAsync(NewClient(), "f");
        var second = await OpenAsync(NewClient(), "f");
        Assert.That(await first.Names.RenameAsync(Tree.Root, Bytes("g"), false), Is.EqualTo(FileStatus.Ok));
        Assert.That(second.Name.ToArray(), Is.EqualTo(Bytes("g")));
        Assert.That(await second.Deletion.SetPendingAsync(true), Is.EqualTo(FileStatus.Ok));
        await first.CloseAsync();
        await second.CloseAsync();
        Assert.That(await LookupStatusAsync(Tree.Root, "g"), Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task ARenameReplacesWhatNobodyKeeps()
    {
        var source = await OpenAsync(NewClient(), "f");
        var sharing = await OpenAsync(NewClient(), "g", access: AccessMask.ReadData);
        var target = await OpenAsync(
            NewClient(), "g", access: AccessMask.ReadData, share: ShareModes.Read | ShareModes.Write);
        Assert.That(await source.Names.RenameAsync(Tree.Root, Bytes("G"), false), Is.EqualTo(FileStatus.Exists));
        Assert.That(await source.Names.RenameAsync(Tree.Root, Bytes("g"), true), Is.EqualTo(FileStatus.AccessDenied));
        await target.CloseAsync();
        Assert.That(await source.Names.RenameAsync(Tree.Root, Bytes("g"), true), Is.EqualTo(FileStatus.Ok));
        Assert.That((await sharing.Data.ReadAsync(0, new byte[1])).Status, Is.EqualTo(FileStatus.Ok), "it keeps its file");
        await sharing.CloseAsync();
        Assert.That(await source.Names.RenameAsync(Tree.Root, Bytes("G"), false), Is.EqualTo(FileStatus.Ok), "its own name");
        Assert.That((await source.Names.PathAsync())!.Single().ToArray(), Is.EqualTo(Bytes("G")));
    }

    [Test]
    public async Task DirectoriesWithOpensBelowAreNotRenamed()
    {
        var directory = await OpenAsync(NewClient(), "d", options: OpenOptions.Directory);
        var file = await OpenAsync(NewClient(), "d/f");
        Assert.That(await directory.Names.RenameAsync(Tree.Root, Bytes("e"), false), Is.EqualTo(FileStatus.AccessDenied));
        await file.CloseAsync();
        Assert.That(await directory.Names.RenameAsync(Tree.Root, Bytes("e"), false), Is.EqualTo(FileStatus.Ok));
        file = await OpenAsync(NewClient(), "e/f");
        Assert.That((await file.Names.PathAsync())!.Select(name => name.ToArray()), Is.EqualTo(new[] { Bytes("e"), Bytes("f") }));
    }

    [Test]
    public async Task OpensBelowADirectoryGoAlongWithItsRenameAsPosixHasIt()
    {
        var directory = await OpenAsync(NewClient(), "d", options: OpenOptions.Directory);
        var file = await OpenAsync(NewClient(), "d/f");
        Assert.That(await directory.Names.RenameAsync(Tree.Root, Bytes("e"), false, posix: true), Is.EqualTo(FileStatus.Ok));
        Assert.That((await file.Names.PathAsync())!.Select(name => name.ToArray()), Is.EqualTo(new[] { Bytes("e"), Bytes("f") }));
    }

    [Test]
    public async Task NamesDoNotMoveInADirectoryThatSomebodyMayDelete()
    {
        var directory = await OpenAsync(NewClient(), "d", options: OpenOptions.Directory);
        var file = await OpenAsync(NewClient(), "d/f");
        Assert.That(
            await file.Names.RenameAsync(directory.File, Bytes("g"), false), Is.EqualTo(FileStatus.SharingViolation));
    }
}
