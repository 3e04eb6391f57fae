using Gateway.FileSystem.History;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;

namespace Gateway.Tests.Nfs.V4;

/// <summary>The path of an export names it also if it leads through another export.</summary>
public sealed class JunctionTests : Nfs4Fixture
{
    private static readonly ExportClientOptions Writes = new() { Match = "*" };
    private static readonly ExportClientOptions Reads = Writes with { ReadOnly = true };

    [SetUp]
    public void MakeDirectories()
    {
        foreach (var path in (string[])["data", "data/archive", "data/deep", "data/deep/archive", "other"])
            Run(At($"/files/{Path.GetDirectoryName(path)}").MakeDirectory(Path.GetFileName(path), 0x1FF));
    }

    [TestCase("/srv/archive", "data/archive")]
    [TestCase("/srv/deep/archive", "data/deep/archive")]
    [TestCase("/srv/archive", "other")]
    [TestCase("/srv/missing", "other")]
    [TestCase("/srv/deep/missing/too", "other")]
    public void The_inner_export_has_its_own_rule_and_directory(string path, string directory)
    {
        var fileId = NumberOf(HandleOf($"/files/{directory}"), Nfs4Attr.FileId);

        Table.Replace([Export("/srv", "data", Writes), Export(path, directory, Reads)]);
        Expect(ReadOnly, At(path).MakeDirectory("new"));
        Expect(Ok, At("/srv").MakeDirectory("new"));
        Assert.That(NumberOf(HandleOf(path), Nfs4Attr.FileId), Is.EqualTo(fileId));

        Table.Replace([Export("/srv", "data", Reads), Export(path, directory, Writes)]);
        Expect(Ok, At(path).MakeDirectory("new"));
        Expect(ReadOnly, At("/srv").MakeDirectory("another"));
    }

    [Test]
    public async Task The_same_name_elsewhere_or_in_a_snapshot_is_no_export()
    {
        await Tree.History!.KeepAsync(TimeSpan.FromDays(1));
        await Tree.History.Snapshots.TakeAsync("mon", SnapshotKind.Manual);
        Run(At("/files/other").MakeDirectory("elsewhere"));
        Table.Replace([Export("/srv", "data", Writes), Export("/srv/archive", "other", Reads)]);

        Assert.That(Run(At("/srv/archive").ReadDir()).Names, Is.EqualTo(["elsewhere"]));
        Assert.That(Run(At("/srv/.snapshots/mon/archive").ReadDir()).Names, Is.Empty);
        Expect(Ok, At("/srv/deep/archive").MakeDirectory("new"));
    }

    // Linux fills its cache from listings, and mounts what it finds there.
    [Test]
    public void A_listing_has_the_handles_that_lookups_give([Values("/srv", "/srv/deep")] string path)
    {
        var outer = Export("/srv", "data", Writes);
        Table.Replace([outer]);
        var (before, names) = (HandleOf($"{path}/archive"), Run(At(path).ReadDir()).Names);
        Table.Replace([outer, Export("/srv/archive", "data/archive", Reads), Export("/srv/deep/archive", "other", Reads)]);

        var listed = Run(At(path).ReadDir(wanted: [Nfs4Attr.FileHandle])).Listing.Entries;
        Assert.That(listed.Select(entry => entry.Name), Is.EqualTo(names));
        foreach (var entry in listed)
            Assert.That(entry.Attributes[Nfs4Attr.FileHandle], Is.EqualTo(Run(At($"{path}/{entry.Name}").GetAttr(Nfs4Attr.FileHandle)).Attributes[Nfs4Attr.FileHandle]));
        Assert.That(HandleOf($"{path}/archive"), Is.Not.EqualTo(before));
    }

    [Test]
    public void The_inner_export_demands_its_flavors_and_squashes()
    {
        var secure = Export("/srv/archive", "data/archive", Writes) with { Security = [ExportFlavor.Krb5p] };
        Table.Replace([Export("/srv", "data", Writes), secure, Export("/srv/deep", "data/deep", Writes with { Squash = Squash.All, AnonymousUserId = 7 })]);

        Expect(WrongSecurity, At("/srv/archive").ReadDir());
        Assert.That(Run(At("/srv").SecInfo("archive")).Flavors, Is.EqualTo([RpcAuthFlavor.Krb5p]));
        var listed = Run(At("/srv").ReadDir(wanted: [Nfs4Attr.ReadDirError, Nfs4Attr.FileHandle])).Listing.Entries.Single(entry => entry.Name == "archive");
        Assert.That(listed.Attributes.Mask, Is.EqualTo(Nfs4Bitmap.Of(Nfs4Attr.ReadDirError)));
        Assert.That(Run(At("/srv/deep").MakeDirectory("new").GetAttr(Nfs4Attr.Owner)).Attributes.Text(Nfs4Attr.Owner), Is.EqualTo("7"));
    }

    [Test]
    public void A_client_that_the_inner_export_does_not_name_keeps_the_outer_rule()
    {
        Table.Replace([Export("/srv", "data", Writes), Export("/srv/archive", "data/archive", Reads with { Match = $"{OtherAddress}" })]);

        Expect(Ok, At("/srv/archive").MakeDirectory("new"));
        Expect(ReadOnly, At("/srv/archive").MakeDirectory("another"), StartClient("other", OtherAddress));
    }

    [Test]
    public void The_way_up_is_the_way_down([Values("/srv/archive", "/srv/deep/archive", "/srv/deep/missing/too", "/srv/archive/inner")] string path)
    {
        Table.Replace([.. new[] { "/srv/archive", path }.Distinct().Select(inner => Export(inner, "other", Reads)), Export("/srv", "data", Writes)]);

        for (; path != "/srv"; path = Path.GetDirectoryName(path)!)
            Assert.That(Run(At(path).LookupParent().GetFh()).Handle, Is.EqualTo(HandleOf(Path.GetDirectoryName(path)!)), path);
    }

    private static ExportOptions Export(string path, string directory, ExportClientOptions client) =>
        new() { Path = path, Volume = "files", Directory = directory, Clients = [client] };

    private byte[] HandleOf(string path) => Run(At(path).GetFh()).Handle;
}
