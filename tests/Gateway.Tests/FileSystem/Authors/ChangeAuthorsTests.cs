using System.Buffers.Binary;
using Gateway.FileSystem;
using Gateway.FileSystem.Authors;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Tests.FileSystem.History;
using Gateway.Tests.FileSystem.Opens;

namespace Gateway.Tests.FileSystem.Authors;

/// <summary>Who is recorded for a change, and in which class the history keeps the content that it has replaced or deleted.</summary>
public sealed class ChangeAuthorsTests : HistoryFixture
{
    private const int Size = 100_000;

    private static readonly Caller Ann = new(1000, 100) { Origin = new Origin("SMB", "ann", "10.0.0.1") };
    private static readonly Caller AnnElsewhere = Ann with { Origin = new Origin("SMB", "ann", "10.0.0.2") };
    private static readonly Caller Eve = new(1001, 100) { Origin = new Origin("NFS", null, "10.0.0.9") };
    private static readonly RetentionClass Protected = RetentionClass.Protected;
    private static readonly RetentionClass Superseded = RetentionClass.Superseded;

    private bool _isOlderGatewayLeft;

    protected override FileTreeOptions Options => base.Options with { TryRaiseFormatAsync = (_, _) => Task.FromResult(!_isOlderGatewayLeft) };

    private RetentionClass AnnsScratch => RetentionClass.ScratchOf(Tree.Mutations.Volume.Authors.Of(Ann).Id);

    [SetUp]
    public Task OpenRoot() => ChmodAsync(Tree.Root, 0x1FF);

    [Test]
    public async Task Each_version_and_each_deletion_names_its_author()
    {
        var (file, _) = await MakeAsync("a");
        var times = new List<long> { Later() };
        await SaveAsync(file, Eve);
        times.Add(Later());
        await OkAsync(Tree.Attributes.SetAsync(file, Mode(0x1A4), null, AnnElsewhere));
        times.Add(Later());
        await OkAsync(Tree.Names.RenameAsync(Tree.Root, Bytes("a"), Tree.Root, Bytes("b"), Eve));
        times.Add(Later());
        await RemoveAsync("b", Ann);
        times.Add(Later());

        const string ann = "ann at 10.0.0.1 over SMB", eve = "uid 1001 at 10.0.0.9 over NFS";
        Assert.That(times.Select(time => AuthorAt(file, time)), Is.EqualTo([ann, eve, "ann at 10.0.0.2 over SMB", eve, ann]));
        Assert.That(AuthorAt(Tree.Root, times[3]), Is.EqualTo(eve));
    }

    [Test]
    public async Task The_rows_of_authors_go_with_the_tombstones()
    {
        var (file, _) = await MakeAsync("b");
        var stream = await MakeStreamAsync(file, "s", Bytes("content"));
        await RemoveAsync("b", Ann);
        Advance(1);
        await OkAsync(Tree.History!.KeepAsync(null));
        await Tree.RunBackgroundRoundAsync();

        using var rows = Store.OpenSnapshot();
        Assert.That(new[] { file, stream }.Select(inode => Authorship.Read(rows, inode.Number)), Is.All.Default);
    }

    [Test]
    public async Task Only_the_versions_between_the_first_and_the_last_of_a_burst_are_superseded([Values] Saving way, [Values(1, 3600)] int age)
    {
        var (file, first) = await MakeAsync("a");
        Advance(age);
        List<SliceId> versions = [first];
        while (versions.Count < 5)
        {
            if (way == Saving.ByTruncation) await OkAsync(Tree.Attributes.SetAsync(file, new AttributeChanges { Size = 0 }, null, Ann));
            if (way == Saving.ByRename) file = await CreateAsync(Tree.Root, "new", Ann);
            versions.Add(await SaveAsync(file, Ann, way == Saving.Buffered ? WriteStability.Unstable : WriteStability.FileSync));
            if (way == Saving.ByRename) await OkAsync(Tree.Names.RenameAsync(Tree.Root, Bytes("new"), Tree.Root, Bytes("a"), Ann));
            Advance(5);
        }

        await RemoveAsync("a", Ann);
        Assert.That(versions.Select(ClassOf), Is.EqualTo([Protected, Superseded, Superseded, Superseded, AnnsScratch]));
    }

    [Test]
    public async Task A_version_is_protected_if_anything_ends_its_burst([Values] BurstEnd end)
    {
        var (file, _) = await MakeAsync("a");
        var version = await SaveAsync(file, Ann);
        Advance(end == BurstEnd.Pause ? (int)SaveBursts.PauseMax.TotalSeconds : 1);
        if (end == BurstEnd.Takeover) await ReopenAsync();
        if (end == BurstEnd.PartByAnother) await WriteAsync(file, 0, Bytes("x"), caller: Eve);
        if (end == BurstEnd.AppendByAnother) await WriteAsync(file, Size, Bytes("x"), caller: Eve);
        if (end == BurstEnd.Clone) await CloneAsync(file, "copy", Eve);
        if (end == BurstEnd.Restore) await RestoreAsync("/a", Later(), to: "/copy");
        if (end is BurstEnd.Clone or BurstEnd.Restore) await RemoveAsync("copy", Eve);

        await SaveAsync(file, end == BurstEnd.OtherComputer ? AnnElsewhere : Ann);
        Assert.That(ClassOf(version), Is.EqualTo(Protected));
    }

    [Test]
    public async Task A_file_that_is_saved_all_the_time_keeps_a_version_for_each_hour()
    {
        var (file, _) = await MakeAsync("a");
        var versions = new List<SliceId>();
        for (; versions.Count < 200; Advance(45)) versions.Add(await SaveAsync(file, Ann));
        Assert.That(versions[..^1].Count(version => ClassOf(version) == Protected), Is.EqualTo(2));
    }

    [Test]
    public async Task What_a_burst_appends_is_the_first_version_of_those_bytes()
    {
        var (file, _) = await MakeAsync("a");
        await WriteAsync(file, 0, Bytes("header"), caller: Ann);
        await WriteAsync(file, Size, Pattern(1, Size), caller: Ann);
        var appended = ExtentsOf(file)[^1].Slice.Id;
        await WriteAsync(file, Size, Pattern(2, Size), caller: Ann);
        Assert.That(ClassOf(appended), Is.EqualTo(Protected));
    }

    [Test]
    public async Task A_clip_is_scratch_after_days_and_takeovers_and_although_others_have_read_it([Values(1, 600)] int slices)
    {
        var (file, _) = await MakeAsync("clip");
        for (var at = 1; at < slices; at++) await WriteAsync(file, (long)at * Size, new byte[Size], caller: Ann);
        var written = ExtentsOf(file).ConvertAll(extent => extent.Slice.Id);
        await ReadStatusAsync(Tree, file, Ann);
        await Tree.RunBackgroundRoundAsync();
        Time.Advance(RecentReads.Memory * 2);
        await ReopenAsync();
        await ReadStatusAsync(Tree, file, Eve);

        await RemoveAsync("clip", Ann);
        await Tree.RunBackgroundRoundAsync();
        Assert.That(written.Select(ClassOf), Has.Exactly(slices).Items.And.All.EqualTo(AnnsScratch));
    }

    [Test]
    public async Task A_deleted_file_is_protected_unless_its_only_writer_deletes_it_unread([Values] NoScratch cause)
    {
        var (file, content) = await MakeAsync("a");
        if (cause is NoScratch.Read or NoScratch.ReadBeforeTakeover) await ReadStatusAsync(Tree, file, Ann);
        if (cause == NoScratch.ReadBeforeTakeover)
        {
            await Tree.RunBackgroundRoundAsync();
            await ReopenAsync();
            Advance(5 * 3600);
        }

        if (cause == NoScratch.SecondWriter) await WriteAsync(file, Size, Bytes("x"), caller: Eve);
        if (cause == NoScratch.Cloned) await CloneAsync(file, "copy", Eve);
        if (cause == NoScratch.Cloned) await RemoveAsync("copy", Eve);
        await RemoveAsync("a", cause == NoScratch.OtherComputer ? AnnElsewhere : Ann);
        Assert.That(ClassOf(content), Is.EqualTo(Protected));
    }

    [TestCase(AccessMask.ReadData, false, false)]
    [TestCase(AccessMask.GenericRead, false, false)]
    [TestCase(AccessMask.GenericRead | AccessMask.GenericWrite, false, false)]
    [TestCase(AccessMask.GenericRead | AccessMask.Delete, false, false)]
    [TestCase(AccessMask.MaximumAllowed, false, false)]
    [TestCase(AccessMask.GenericRead | AccessMask.GenericWrite, true, true)]
    [TestCase(AccessMask.ReadAttributes, false, true)]
    [TestCase(AccessMask.ReadAttributes | AccessMask.Delete, false, true)]
    [TestCase(AccessMask.GenericWrite, false, true)]
    public async Task An_open_that_may_read_and_writes_nothing_counts_as_a_read(AccessMask access, bool appends, bool isScratch)
    {
        var (_, content) = await MakeAsync("a");
        var opened = await Tree.Opens.OpenAsync(new OpenRequest
        {
            Root = Tree.Root,
            Path = [Bytes("a")],
            Access = access,
            Share = ShareModes.All,
            Disposition = OpenDisposition.Open,
            Token = new SecurityToken(Ann, Tree.Sids),
            Holder = new IdleHolder(),
        });
        if (appends) await opened.Open!.Data.WriteAsync(Size, new(new byte[1]), WriteStability.FileSync);
        await opened.Open!.CloseAsync();
        await RemoveAsync("a", Ann);
        Assert.That(ClassOf(content), Is.EqualTo(isScratch ? AnnsScratch : Protected));
    }

    [TestCase("a.doc.locked", Size, 3600, false)]
    [TestCase("a.doc.id-7.locked", Size / 2, 3600, false)]
    [TestCase("a.doc.locked", 0, 1, false)]
    [TestCase("a.doc.jpg", Size / 10, 3600, true)]
    [TestCase("a.doc2", Size, 1, true)]
    [TestCase("a.jpg", Size, 1, true)]
    public async Task A_file_beside_its_copy_is_protected_although_no_read_was_seen(string other, int size, int age, bool isScratch)
    {
        foreach (var isOpen in new[] { false, true })
        {
            var (_, content) = await MakeAsync("a.doc");
            await WriteAsync(await CreateAsync(Tree.Root, other, Ann), 0, new byte[size], caller: Ann);
            Advance(age);
            if (isOpen) await OkAsync(Tree.Names.RenameAsync(Tree.Root, Bytes("a.doc"), Tree.Root, Bytes(".nfs0001"), Ann));
            await RemoveAsync(isOpen ? ".nfs0001" : "a.doc", Ann);
            Assert.That(ClassOf(content), Is.EqualTo(isScratch ? AnnsScratch : Protected), $"open: {isOpen}");
            await RemoveAsync(other, Ann);
        }
    }

    [Test]
    public async Task Nobody_makes_the_content_of_another_author_scratch_by_a_clone_or_by_a_shared_buffer()
    {
        var (file, content) = await MakeAsync("a");
        await CloneAsync(file, "copy", Eve);
        await RemoveAsync("a", Ann);
        await RemoveAsync("copy", Eve);

        var shared = await CreateAsync(Tree.Root, "shared", Eve, 0x1B6);
        await WriteAsync(shared, Size, new byte[Size], WriteStability.Unstable, Ann);
        var mixed = await SaveAsync(shared, Eve, WriteStability.Unstable);
        await RemoveAsync("shared", Eve);
        Assert.That(new[] { content, mixed }.Select(ClassOf), Is.All.EqualTo(Protected));
    }

    [Test]
    public async Task Nothing_is_recorded_while_a_gateway_is_older_and_the_owner_counts_as_the_writer_of_those_files()
    {
        _isOlderGatewayLeft = true;
        await CloseTrees();
        await OpenTree();
        await KeepHistory();
        await OpenRoot();
        var (own, other) = (await MakeAsync("own"), await MakeAsync("other"));
        Assert.That(AuthorAt(own.File, Later()), Is.Null);

        _isOlderGatewayLeft = false;
        await Tree.RunBackgroundRoundAsync();
        await RemoveAsync("own", Ann);
        await RemoveAsync("other", Eve);
        Assert.That((ClassOf(own.Content), ClassOf(other.Content)), Is.EqualTo((AnnsScratch, Protected)));
    }

    private string? AuthorAt(InodeId inode, long second)
    {
        using var rows = HistoricalRows.Open(Store, second, out _);
        return AuthorRows.Find(rows, Authorship.Read(rows, inode.Number).Author)?.ToString();
    }

    // From the rows as they are stored.
    private RetentionClass ClassOf(SliceId slice)
    {
        using var rows = Store.OpenSnapshot();
        var key = new byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(slice, key);
        Assert.That(rows.TryGet(key, out var live) && live.Length == 12, $"Only the history refers to {slice}.");
        rows.TryGet([0, (byte)'d', live[11], live[10], live[9], live[8], .. key.AsSpan(2)], out var dead);
        return dead.Length == 4 ? Protected : new RetentionClass(BinaryPrimitives.ReadUInt64LittleEndian(dead[4..]));
    }

    private async Task<(InodeId File, SliceId Content)> MakeAsync(string name)
    {
        var file = await CreateAsync(Tree.Root, name, Ann, 0x1B6);
        return (file, await SaveAsync(file, Ann));
    }

    private async Task<SliceId> SaveAsync(InodeId file, Caller caller, WriteStability stability = WriteStability.FileSync)
    {
        Assert.That((await WriteAsync(file, 0, new byte[Size], stability, caller)).Status, Is.EqualTo(FileStatus.Ok));
        await Tree.Writer.CommitAsync(file, caller);
        return ExtentsOf(file)[0].Slice.Id;
    }

    private async Task CloneAsync(InodeId source, string name, Caller caller) =>
        await OkAsync(Tree.Ranges.CloneAsync(source, 0, await CreateAsync(Tree.Root, name, caller), 0, null, caller, DataAccess.OwnerOverride));

    private Task RemoveAsync(string name, Caller caller) => OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes(name), caller));

    public enum Saving { InPlace, Buffered, ByTruncation, ByRename }

    public enum BurstEnd { Pause, Takeover, OtherComputer, PartByAnother, AppendByAnother, Clone, Restore }

    public enum NoScratch { Read, ReadBeforeTakeover, SecondWriter, Cloned, OtherComputer }
}
