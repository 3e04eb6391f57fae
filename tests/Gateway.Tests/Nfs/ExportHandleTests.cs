using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Mount;
using Gateway.Protocol.Nfs3;

namespace Gateway.Tests.Nfs;

/// <summary>Several exports of one volume: a handle names its export, and leads nowhere else.</summary>
public sealed class ExportHandleTests : NfsFixture
{
    private static readonly ExportClientOptions Writer = new() { Match = "*" };
    private static readonly ExportClientOptions Reader = new() { Match = "*", ReadOnly = true };

    private Nfs3Handle _media;

    private protected override IReadOnlyList<ExportOptions> Exports =>
    [
        Export("/files", "", Writer),
        Export("/media", "media", Reader),
        Export("/backup", "backup", Writer with { Squash = Squash.All, AnonymousUserId = 7 }),
        Export("/monday", "media/.snapshots/mon", Writer),
        Export("/times", "media/.snapshots", Writer),
    ];

    [SetUp]
    public async Task MakeFiles()
    {
        Assert.That(await Tree.History!.KeepAsync(TimeSpan.FromDays(1)), Is.EqualTo(FileStatus.Ok));
        var media = await Client.DirectoryAsync(Root, "media");
        await Client.DirectoryAsync(media, "films");
        await Client.WriteAsync(await Client.FileAsync(media, "song"), 0, [1], Nfs3Stability.FileSync);
        await Client.SymLinkAsync(media, "link", "films"u8.ToArray());
        await Client.SymLinkAsync(media, "out", "../backup"u8.ToArray());
        await Client.MkDirAsync(Root, "backup", 0x1FF);
        Assert.That((await Tree.History.Snapshots.TakeAsync("mon", SnapshotKind.Manual)).Status, Is.EqualTo(FileStatus.Ok));
        _media = await MountAsync("/media");
    }

    [Test]
    public async Task Each_export_has_its_own_rule_on_one_connection()
    {
        var backup = await MountAsync("/backup");
        foreach (var name in new[] { "first", "second" })
        {
            Assert.That((await Client.CreateAsync(_media, name)).Status, Is.EqualTo(Nfs3Status.ReadOnly));
            Assert.That((await Client.CreateAsync(backup, name)).ObjectAttributes?.UserId, Is.EqualTo(7));
            Assert.That((await Client.CreateAsync(await FindAsync(Root, "media"), name)).ObjectAttributes?.UserId, Is.Zero);
        }
    }

    [Test]
    public async Task Handles_that_are_looked_up_listed_or_made_keep_their_export()
    {
        var song = await FindAsync(_media, "song");
        Assert.That((await Client.WriteAsync(song, 0, [2])).Status, Is.EqualTo(Nfs3Status.ReadOnly));
        Assert.That((await Client.ReadDirPlusAsync(_media)).Entries.Single(entry => entry.Name == "song").Handle, Is.EqualTo(song));

        var backup = await MountAsync("/backup");
        var made = await Client.DirectoryAsync(backup, "made");
        Assert.That(made, Is.EqualTo(await FindAsync(backup, "made")));
        Assert.That((await Client.CreateAsync(made, "f")).ObjectAttributes?.UserId, Is.EqualTo(7));
    }

    [Test]
    public async Task Another_gateway_knows_the_export_and_replays_its_handles()
    {
        var backup = await MountAsync("/backup");
        Client.NextXid = 5000;
        var made = await Client.DirectoryAsync(backup, "made");
        await RestartAsync();

        Client.NextXid = 5000;
        Assert.That(await Client.DirectoryAsync(backup, "made"), Is.EqualTo(made));
        Assert.That((await Client.CreateAsync(_media, "f")).Status, Is.EqualTo(Nfs3Status.ReadOnly));
    }

    [TestCase("/media", "..", "")]
    [TestCase("/media", "films/..", "")]
    [TestCase("/media", ".snapshots/..", "")]
    [TestCase("/media", ".snapshots/mon/..", ".snapshots/mon")]
    [TestCase("/media", ".snapshots/mon/films/..", ".snapshots/mon")]
    [TestCase("/media", ".snapshots/deleted/../../..", "")]
    [TestCase("/monday", "..", "")]
    [TestCase("/monday", "films/../..", "")]
    [TestCase("/times", "..", "")]
    [TestCase("/times", "mon/films/../..", "mon")]
    [TestCase("/files", "media/films/../../..", "")]
    public async Task The_way_up_ends_at_the_root_of_the_export(string export, string path, string same)
    {
        var root = await MountAsync(export);
        Assert.That(await FindAsync(root, path), Is.EqualTo(await FindAsync(root, same)));
    }

    [Test]
    public async Task A_listing_has_no_handle_of_what_is_above_the_export()
    {
        var parent = (await Client.ReadDirPlusAsync(_media)).Entries.Single(entry => entry.Name == "..");
        Assert.That((parent.Handle, parent.Attributes), Is.EqualTo(((Nfs3Handle?)null, (Nfs3Attributes?)null)));
    }

    [Test]
    public async Task A_directory_that_has_left_the_export_leads_no_further()
    {
        var films = await FindAsync(_media, "films");
        await Client.RenameAsync(await FindAsync(Root, "media"), "films", Root, "films");
        Assert.That(await FindAsync(films, ".."), Is.EqualTo(films));

        await Client.RenameAsync(Root, "media", Root, "old");
        Assert.That(await FindAsync(_media, ".."), Is.EqualTo(_media));
    }

    [Test]
    public async Task No_name_crosses_from_one_export_to_another()
    {
        var backup = await MountAsync("/backup");
        var file = await Client.FileAsync(Root, "f");
        Assert.That((await Client.RenameAsync(Root, "f", backup, "f")).Status, Is.EqualTo(Nfs3Status.CrossDevice));
        Assert.That((await Client.LinkAsync(file, backup, "f")).Status, Is.EqualTo(Nfs3Status.CrossDevice));
        Assert.That((await Client.LinkAsync(file, Unbound(Tree.Root), "g")).Status, Is.EqualTo(Nfs3Status.CrossDevice));
        Assert.That((await Client.LinkAsync(await FindAsync(_media, "song"), Root, "g")).Status, Is.EqualTo(Nfs3Status.ReadOnly));
    }

    [TestCase("song")]
    [TestCase(".snapshots/mon/song")]
    public async Task Handles_end_with_their_export_or_its_move_and_come_back_with_it(string path)
    {
        var file = await FindAsync(_media, path);
        Table.Replace([Exports[0]]);
        Assert.That((await Client.ReadAsync(file, 0, 1)).Status, Is.EqualTo(Nfs3Status.Access));
        Table.Replace([Exports[0], Export("/media", "backup", Writer)]);
        Assert.That((await Client.ReadAsync(file, 0, 1)).Status, Is.EqualTo(Nfs3Status.Access));
        Table.Replace([Export("/media/", "./media", Writer)]);
        Assert.That((await Client.ReadAsync(file, 0, 1)).Content, Is.EqualTo(new byte[] { 1 }));
    }

    [Test]
    public async Task A_mount_of_an_earlier_version_keeps_its_handles_and_the_rule_nearest_to_the_root()
    {
        var media = await FindAsync(Unbound(Tree.Root), "media");
        var made = await Client.FileAsync(media, "f");
        var inode = (await Tree.Paths.WalkAsync(Tree.Root, ["media"u8.ToArray(), "f"u8.ToArray()], NameMatch.Exact, null)).Attributes.Inode;
        Assert.That(made, Is.EqualTo(Unbound(inode)));
        Assert.That(Tree.TryOpenHistory((await FindAsync(media, ".snapshots/mon/song")).Span, out _, out _));

        Table.Replace([Exports[1]]);
        Assert.That((await Client.CreateAsync(media, "g")).Status, Is.EqualTo(Nfs3Status.ReadOnly));
    }

    [TestCase("song")]
    [TestCase(".snapshots/mon/song")]
    public async Task A_handle_cannot_be_unbound_or_given_another_export(string path)
    {
        var handle = (await FindAsync(_media, path)).Span.ToArray();
        byte[] unbound = [(byte)(handle[0] & 0x7F), .. Unbound(Tree.Root).Span[1..20], .. handle[20..]];
        byte[] moved = [.. handle[..12], .. Root.Span[12..20], .. handle[20..]];
        byte[] unnamed = [.. handle[..12], .. new byte[8], .. handle[20..]];
        foreach (var changed in new[] { unbound, moved, unnamed })
            Assert.That((await Client.GetAttrAsync(new Nfs3Handle(changed))).Status, Is.EqualTo(Nfs3Status.BadHandle));
    }

    [TestCase("/files/.snapshots/mon", "media/song")]
    [TestCase("/files/.snapshots/mon/media", "song")]
    [TestCase("/files/media/.snapshots", "mon/song")]
    [TestCase("/media/.snapshots/mon", "song")]
    [TestCase("/monday", "song")]
    [TestCase("/times/mon", "song")]
    public async Task A_snapshot_can_be_mounted_and_only_read(string mounted, string path)
    {
        await Client.WriteAsync(await FindAsync(Root, "media/song"), 0, [2], Nfs3Stability.FileSync);
        var root = await MountAsync(mounted);
        Assert.That((await Client.ReadAsync(await FindAsync(root, path), 0, 1)).Content, Is.EqualTo(new byte[] { 1 }));
        Assert.That((await Client.CreateAsync(root, "f")).Status, Is.EqualTo(Nfs3Status.ReadOnly));
    }

    [TestCase("/files/media/link/.snapshots/mon", MountStatus.Ok)]
    [TestCase("/monday/link", MountStatus.Ok)]
    [TestCase("/monday/out", MountStatus.Access)]
    [TestCase("/media/.snapshots/mon/out", MountStatus.Access)]
    [TestCase("/media/.snapshots/tue", MountStatus.NoEntry)]
    [TestCase("/media/.snapshots/mon/song", MountStatus.NotDirectory)]
    public async Task Mounts_of_snapshots_follow_the_usual_rules(string path, MountStatus expected) =>
        Assert.That((await Client.MountAsync(path)).Status, Is.EqualTo(expected));

    [Test]
    public async Task An_export_without_clients_is_not_listed_as_open_to_everybody()
    {
        Table.Replace([Exports[0] with { Clients = [] }]);
        Assert.That(ExportRes.TryParse(await Client.MountCallAsync(MountProcedure.Export, []), out var exports));
        Assert.That(exports[0].Groups, Is.EqualTo(new[] { "(nobody)" }));
    }

    private static ExportOptions Export(string path, string directory, ExportClientOptions client) =>
        new() { Path = path, Volume = "files", Directory = directory, Clients = [client] };

    private Nfs3Handle Unbound(InodeId inode)
    {
        var bytes = new byte[HandleSeal.HandleBytes];
        Tree.Handles.Seal(inode, bytes);
        return new Nfs3Handle(bytes);
    }

    private async Task<Nfs3Handle> MountAsync(string path)
    {
        var (status, handle) = await Client.MountAsync(path);
        Assert.That(status, Is.EqualTo(MountStatus.Ok), path);
        return handle;
    }

    private async Task<Nfs3Handle> FindAsync(Nfs3Handle directory, string path)
    {
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            var found = await Client.LookupAsync(directory, name);
            Assert.That(found.Status, Is.EqualTo(Nfs3Status.Ok), name);
            directory = found.Handle;
        }

        return directory;
    }
}
