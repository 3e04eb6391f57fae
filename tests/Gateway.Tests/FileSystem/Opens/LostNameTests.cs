using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.Opens;

/// <summary>A file loses its name while an SMB client opens it, or has it open.</summary>
[TestFixture]
public sealed class LostNameTests : OpenFixture
{
    private Client _client = null!;
    private InodeId _old;
    private InodeId _next;

    [SetUp]
    public async Task MakeFiles()
    {
        _client = NewClient();
        _old = await CreateAsync(Tree.Root, "f", Alice);
        _next = await CreateAsync(Tree.Root, "next", Alice);
    }

    [Test]
    public async Task AnOpenDuringTheCommitOfAReplacementGetsTheNewFile()
    {
        Store.HoldCommits();
        var replacing = RenameAsync("next", "f");
        var opening = OpenAsync(_client, "f", Lease(1, "RWH"));
        Store.ReleaseCommits();
        await replacing;

        var open = await opening;
        Assert.That((open.File, Text(open.Caching.State)), Is.EqualTo((_next, "RWH")));
    }

    [Test]
    public async Task AnOpenDuringTheCommitOfARemovalFindsNothing()
    {
        Store.HoldCommits();
        var removing = Tree.Names.RemoveAsync(Tree.Root, Bytes("f"), Root).AsTask();
        var opening = OpenStatusAsync(_client, "f", disposition: OpenDisposition.Open);
        Store.ReleaseCommits();
        await removing;

        Assert.That(await opening, Is.EqualTo(FileStatus.NoEntry));
        Assert.That(Tree.Opens.Count, Is.Zero);
    }

    [Test]
    public async Task AnOpenFailsWhileTheOutcomeOfARemovalIsUnknown()
    {
        Store.HoldCommits();
        var removing = Tree.Names.RemoveAsync(Tree.Root, Bytes("f"), Root).AsTask();
        Store.Interfere = call => call == StoreCall.Execute ? new StoreInterference(StoreOutcome.Unavailable) : null;
        var status = await OpenStatusAsync(_client, "f");
        Store.ReleaseCommits();
        await removing;

        Assert.That((status, Tree.Opens.Count), Is.EqualTo((FileStatus.Unavailable, 0)));
    }

    [Test]
    public async Task ALeaseThatWasGrantedDuringTheCommitOfARenameIsBroken()
    {
        Store.HoldCommits();
        var renaming = RenameAsync("f", "g");
        await OpenAsync(_client, "f", Lease(1, "RWH"));
        Store.ReleaseCommits();
        await renaming;

        Assert.That(_client.Breaks(), Is.EqualTo("RWH>"));
    }

    // With read caching, Linux never looks the name up again.
    [TestCase("next", "f")]
    [TestCase("f", "g")]
    public async Task AFileThatLostItsNameIsNotCached(string from, string to)
    {
        var open = await OpenAsync(_client, "f", Lease(1, "RWH"));
        await RenameAsync(from, to);
        Assert.That((_client.Breaks(), Text(open.Caching.State)), Is.EqualTo(("RWH>R R>!", "")));
    }

    [Test]
    public async Task AFileThatAnotherSmbClientReplacedIsNotCached()
    {
        var open = await OpenAsync(_client, "f", Lease(1, "RWH"));
        var next = await OpenAsync(NewClient(), "next", Lease(2, "RWH"));
        Assert.That(await next.Names.RenameAsync(Tree.Root, Bytes("f"), replace: true), Is.EqualTo(FileStatus.Ok));
        Assert.That((Text(open.Caching.State), Text(next.Caching.State)), Is.EqualTo(("", "RWH")));
    }

    [Test]
    public async Task AKeyOpensTheFileThatNowHasItsName([Values] bool keepsOld)
    {
        var held = await OpenAsync(_client, "f", Lease(1, "RWH"));
        if (keepsOld) await RenameAsync("f", "g");
        await RenameAsync("next", "f");

        var open = await OpenAsync(_client, "f", Lease(1, "RWH"));
        Assert.That((held.File, open.File), Is.EqualTo((_old, _next)));
        Assert.That(open.Caching.Lease, Is.Null, "one lease cannot cover two files");
        Assert.That(await OpenStatusAsync(_client, "other", Lease(1, "R")), Is.EqualTo(FileStatus.InvalidArgument));
    }

    [TestCase(OpenDisposition.OverwriteIf)]
    [TestCase(OpenDisposition.Supersede)]
    public async Task TheKeyOfTheOldFileDoesNotEmptyTheNewOne(OpenDisposition disposition)
    {
        await WriteAsync(_next, 0, Bytes("new"));
        await OpenAsync(_client, "f", Lease(1, "RWH"));
        await RenameAsync("next", "f");

        Assert.That(await OpenStatusAsync(_client, "f", Lease(1, "RWH"), disposition: disposition), Is.EqualTo(FileStatus.InvalidArgument));
        Assert.That(await ReadAsync(_next, 0, 9), Is.EqualTo(Bytes("new")));
    }

    [Test]
    public async Task AKeyCreatesItsNameAgain()
    {
        await OpenAsync(_client, "f", Lease(1, "RWH"));
        await Tree.Names.RemoveAsync(Tree.Root, Bytes("f"), Root);
        Assert.That((await OpenAsync(_client, "f", Lease(1, "RWH"))).Action, Is.EqualTo(OpenAction.Created));
    }

    [Test]
    public async Task AKeyOpensItsPathInADirectoryThatWasExchanged()
    {
        await MakeDirectoryAsync(Tree.Root, "site", mode: 0x1FF);
        var fresh = await CreateAsync(await MakeDirectoryAsync(Tree.Root, "fresh", mode: 0x1FF), "page", Alice);
        await OpenAsync(_client, "site/page", Lease(1, "RWH"));
        await RenameAsync("site", "site.old");
        await RenameAsync("fresh", "site");
        Assert.That((await OpenAsync(_client, "site/page", Lease(1, "RWH"))).File, Is.EqualTo(fresh));
    }

    [Test]
    public async Task AKeyFollowsTheRenamesOfItsClient()
    {
        var held = await OpenAsync(_client, "f", Lease(1, "RWH"));
        await held.Names.RenameAsync(Tree.Root, Bytes("g"), replace: false);
        await RenameAsync("next", "g");
        Assert.That((await OpenAsync(_client, "g", Lease(1, "RWH"))).File, Is.EqualTo(_next));
    }

    [Test]
    public async Task TheKeyOfAFileDoesNotOpenItsStream()
    {
        await OpenAsync(_client, "f", Lease(1, "RWH"));
        Assert.That(await OpenStatusAsync(_client, "f:stream", Lease(1, "R")), Is.EqualTo(FileStatus.InvalidArgument));
    }

    private async Task RenameAsync(string from, string to) =>
        Assert.That((await Tree.Names.RenameAsync(Tree.Root, Bytes(from), Tree.Root, Bytes(to), Root)).Status, Is.EqualTo(FileStatus.Ok));
}
