using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Audit;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Nfs.Exports;
using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;
using Op = Gateway.Protocol.Nfs4.Nfs4Operation;

namespace Gateway.Tests.Nfs.V4;

/// <summary>The pseudo root, and the rules of exports and claims. They are those of version 3.</summary>
public sealed class NamespaceTests : Nfs4Fixture
{
    private static readonly ExportClientOptions Anybody = new() { Match = "*" };

    [SetUp]
    public async Task ExportDirectories()
    {
        await Tree.History!.KeepAsync(TimeSpan.FromDays(1));
        foreach (var name in new[] { "media", "squashed", "private", "secure", "ports" })
            Run(InRoot.MakeDirectory(name, 0x1FF).OpenNew("file", values: AttributeValues.Mode(0x1A4)).Write(Utf8("old")).Close(Nfs4Stateid.Current));
        Table.Replace(
        [
            Export("/files", "", new() { Match = "127.0.0.1" }),
            Export("/srv/media", "media", Anybody with { ReadOnly = true }),
            Export("/srv/squashed", "squashed", Anybody with { Squash = Squash.Root, AnonymousUserId = 7 }),
            Export("/srv/private", "private", new() { Match = OtherAddress.ToString() }),
            Export("/hidden/below/private", "private", new() { Match = OtherAddress.ToString() }),
            Export("/secure", "secure", Anybody) with { Security = [ExportFlavor.Krb5i, ExportFlavor.Krb5p] },
        ]);
    }

    private static Compound[] ChangesOfNames =>
        [Empty.MakeDirectory("n"), Empty.OpenNew("n"), Empty.Remove("file"), Empty.SaveFh().Rename("file", "n"), Empty.SetAttr(AttributeValues.Mode(0))];

    [Test]
    public void The_pseudo_root_shows_only_what_the_client_may_mount()
    {
        var other = StartClient("other", OtherAddress);

        Assert.That(Run(AtRoot.ReadDir()).Names, Is.EquivalentTo(["files", "srv", "secure"]));
        Assert.That(Run(At("/srv").ReadDir()).Names, Is.EquivalentTo(["media", "squashed"]));
        Assert.That(Run(AtRoot.ReadDir(), other).Names, Is.EquivalentTo(["hidden", "srv", "secure"]));
        foreach (var use in new[] { At("/hidden"), At("/srv/private"), At("/srv").SecInfo("private"), At("/unknown") }) Expect(NoEntry, use);
        Expect(Stale, At(Run(At("/hidden/below").GetFh(), other).Handle).ReadDir());
        Expect(Access, At(Run(At("/srv/private").GetFh(), other).Handle).ReadDir());
        Expect(Access, InRoot.GetAttr(Nfs4Attr.Size), other);
    }

    [Test]
    public void The_pseudo_root_is_a_file_system_of_its_own_that_nobody_changes()
    {
        Assert.That(Run(At("/srv").GetAttr(Nfs4Attr.FileSystemId)).Attributes[Nfs4Attr.FileSystemId], Has.All.Zero);
        Assert.That(Run(At("/srv/media").GetAttr(Nfs4Attr.FileSystemId)).Attributes[Nfs4Attr.FileSystemId], Has.Some.Not.Zero);
        Assert.That(Run(Empty.Add(Op.PutPubFh).GetFh()).Handle, Is.EqualTo(Run(AtRoot.GetFh()).Handle));
        Assert.That(Run(AtRoot.Access(0x3F)).Granted, Is.EqualTo(3));
        foreach (var change in ChangesOfNames) Expect(ReadOnly, AtRoot.Then(change));
        foreach (var use in new[] { Empty.Read(), Empty.Commit(), Empty.TestLock(), Empty.Open(access: ShareRead), Empty.Open("files", ShareRead) }) Expect(IsDirectory, AtRoot.Then(use));
    }

    [Test]
    public void A_client_sees_that_the_pseudo_root_has_changed()
    {
        var (root, srv) = (Run(AtRoot.GetFh()).Handle, Run(At("/srv").GetFh()).Handle);
        var before = NumberOf(root, Nfs4Attr.Change);

        Table.Replace([Export("/files", "", Anybody)]);

        Assert.That(NumberOf(root, Nfs4Attr.Change), Is.Not.EqualTo(before));
        Expect(Stale, At(srv).ReadDir());
    }

    [Test]
    public void The_way_up_from_an_export_leads_to_the_pseudo_root()
    {
        Assert.That(Run(At("/srv/media").LookupParent().GetFh()).Handle, Is.EqualTo(Run(At("/srv").GetFh()).Handle));
        Assert.That(Run(At("/files/media").LookupParent().GetFh()).Handle, Is.EqualTo(Root));
        Assert.That(Run(At("/srv").LookupParent().GetFh()).Handle, Is.EqualTo(Run(InRoot.LookupParent().GetFh()).Handle));
        Expect(NoEntry, AtRoot.LookupParent());
        Expect(NoEntry, AtRoot.Add(Op.SecInfoNoName, 1u));
    }

    [Test]
    public void A_host_that_no_export_admits_gets_no_client_id()
    {
        Table.Replace([Export("/files", "", new() { Match = "127.0.0.1" })]);
        var committed = Store.Committed;

        Assert.That(NewClient("stranger", OtherAddress).ExchangeId().Status, Is.EqualTo(NotOwner));
        Assert.That((Store.Committed, Server.Clients.List().Count), Is.EqualTo((committed, 1)));
    }

    [Test]
    public void A_read_only_export_refuses_every_change()
    {
        var (media, committed) = (At("/srv/media"), Store.Committed);

        foreach (var change in ChangesOfNames) Expect(ReadOnly, media.Then(change));
        foreach (var change in new[] { Empty.Open(), Empty.Write(new byte[1]), Empty.SetAttr(AttributeValues.Size(0)), Empty.SaveFh().Then(media).Link("n") })
            Expect(ReadOnly, media.Lookup("file").Then(change));
        Assert.That(Store.Committed, Is.EqualTo(committed));
        Assert.That(Run(media.Open("file", ShareRead).Read(Nfs4Stateid.Current)).Content, Is.EqualTo(Utf8("old")));
        Assert.That(Run(media.Access(0x3F)).Granted, Is.EqualTo(3));
    }

    [Test]
    public void An_open_gives_no_right_that_its_export_has_not()
    {
        var open = Run(At("/files/media").Open("file")).Stateid;

        Expect(ReadOnly, At("/srv/media/file").Write(new byte[1], open));
        Table.Replace([Export("/other", "private", Anybody)]);
        Assert.That(Client.Call(InRoot.Lookup("media").Lookup("file").Read(open)).Status, Is.AnyOf(Access, Stale));
    }

    [Test]
    public void Each_handle_of_a_compound_has_the_rule_of_its_export()
    {
        string OwnerOfNew(Compound directory, string name) => Run(directory.MakeDirectory(name).GetAttr(Nfs4Attr.Owner)).Attributes.Text(Nfs4Attr.Owner);

        Assert.That(OwnerOfNew(InRoot.Then(At("/srv/squashed")), "a"), Is.EqualTo("7"));
        Assert.That(OwnerOfNew(At("/srv/squashed").SaveFh().PutFh(Root).RestoreFh(), "b"), Is.EqualTo("7"));
        Assert.That(OwnerOfNew(InRoot.SaveFh().Then(At("/srv/squashed")).RestoreFh(), "c"), Is.EqualTo("0"));
        Expect(Access, At("/srv/squashed").Open("file"));
        Expect(CrossDevice, At("/srv/squashed").SaveFh().PutFh(Root).Rename("file", "n"));
        Expect(CrossDevice, At("/srv/media/file").SaveFh().PutFh(Root).Link("n"));
    }

    [Test]
    public void An_export_for_privileged_ports_refuses_others()
    {
        Table.Replace([Export("/files", "", Anybody), Export("/ports", "ports", Anybody with { PrivilegedPortsOnly = true })]);

        Assert.That(Client.Call(At("/ports").ReadDir()).Status, Is.AnyOf(Access, NoEntry));
    }

    [Test]
    public void A_weak_flavor_is_told_which_ones_the_export_takes()
    {
        RpcAuthFlavor[] strong = [RpcAuthFlavor.Krb5i, RpcAuthFlavor.Krb5p];
        var handle = Run(At("/srv/squashed").GetFh()).Handle;
        Expect(WrongSecurity, At("/secure"));
        Assert.That(Run(AtRoot.SecInfo("secure")).Flavors, Is.EquivalentTo(strong));
        Assert.That(Run(InRoot.SecInfo("media")).Flavors, Does.Contain(RpcAuthFlavor.Sys));
        var listed = Run(AtRoot.ReadDir(wanted: [Nfs4Attr.ReadDirError, Nfs4Attr.FileHandle])).Listing.Entries.Single(entry => entry.Name == "secure").Attributes;
        Assert.That((listed.Mask, listed.Number(Nfs4Attr.ReadDirError)), Is.EqualTo((Nfs4Bitmap.Of(Nfs4Attr.ReadDirError), (ulong)WrongSecurity)));

        Table.Replace([Export("/files", "", Anybody), Export("/srv/squashed", "squashed", Anybody) with { Security = [ExportFlavor.Krb5i, ExportFlavor.Krb5p] }]);

        Assert.That(Expect(WrongSecurity, At(handle).ReadDir()).Results[^1].Operation, Is.EqualTo(Op.PutFh));
        Assert.That(Run(At(handle).Add(Op.SecInfoNoName, 0u)).Flavors, Is.EquivalentTo(strong));
        foreach (var use in new[] { Empty.Lookup("file").Read(), Empty.Open("file"), Empty.SaveFh().ReadDir(), Empty.SaveFh().PutFh(Root).RestoreFh().ReadDir() })
            Expect(WrongSecurity, At(handle).Then(use));
    }

    [Test]
    public void An_export_that_demands_TLS_refuses_a_clear_connection()
    {
        Table.Replace([Export("/files", "", Anybody) with { Tls = ExportTls.Required }, Export("/media", "media", Anybody)]);

        // Without a reply the client cannot know that the slot has advanced, so each call takes another.
        foreach (var (use, slot) in new[] { (InRoot.ReadDir(), 1u), (InRoot.Open("n"), 2u), (At("/files").ReadDir(), 3u) })
            Assert.That(Assert.Throws<RpcRefusedException>(() => Client.Call(use, slot))!.Header.IsTooWeak);
        Expect(Ok, At("/media").ReadDir());
    }

    [Test]
    public async Task A_claim_is_mounted_by_its_path_and_reaches_no_other()
    {
        foreach (var name in new[] { "one", "two" }) await Tree.Claims.AddAsync(name, new QuotaLimits(HardBytes: 1 << 20), new ClaimTerms(Mode: 0x1FF), default);
        Table.Replace(new ClaimExports(new HashSet<IPAddress> { OtherAddress }));
        var (node, one, two) = (StartClient("node", OtherAddress), At("/.claims/files/one"), At("/.claims/files/two"));
        var file = Run(one.OpenNew("file").GetFh(), node).Handle;

        Assert.That(Run(At("/.claims/files").ReadDir(), node).Names, Is.Empty, "claims are not listed");
        Expect(NoEntry, one.LookupParent(), node);
        Expect(NoEntry, one.Lookup(".snapshots").LookupParent().LookupParent(), node);
        Expect(CrossDevice, At(file).SaveFh().Then(two).Link("n"), node);
        Expect(CrossDevice, one.SaveFh().Then(two).Rename("file", "n"), node);
        Expect(NoEntry, At("/.claims/files/three"), node);
        Expect(NoEntry, At("/.claims"));
        Expect(Access, At(file).Read());

        await Tree.Claims.RemoveAsync("one", default);
        Expect(Stale, At(file).Read(), node);
    }

    [Test]
    public async Task A_snapshot_is_read_without_state_and_never_changed()
    {
        await Tree.History!.Snapshots.TakeAsync("mon", SnapshotKind.Manual);
        Run(At("/files/media").Open("file", deny: ShareBoth).Write(Utf8("new"), Nfs4Stateid.Current));
        var (past, states, committed) = (At("/files/media/.snapshots/mon"), Tree.Opens.Leased.Table.Count, Store.Committed);

        var opened = Run(past.Open("file", ShareRead, owner: "another").GetFh());
        Assert.That(Run(At(opened.Handle).Read(opened.Stateid)).Content, Is.EqualTo(Utf8("old")));
        Assert.That(Tree.Opens.Leased.Table.Count, Is.EqualTo(states));
        Expect(Ok, At(opened.Handle).Lock(opened.Stateid, type: Nfs4LockType.Read).TestLock().Unlock(Nfs4Stateid.Current).FreeStateid(Nfs4Stateid.Current));
        Expect(BadStateid, At("/files/media/file").Read(opened.Stateid));
        Expect(Ok, At(opened.Handle).Close(opened.Stateid));
        foreach (var change in ChangesOfNames) Expect(ReadOnly, past.Then(change));
        Expect(ReadOnly, At(opened.Handle).Open());
        Expect(ReadOnly, At(opened.Handle).Write(new byte[1]));
        Assert.That(Store.Committed, Is.EqualTo(committed));
        Assert.That(Run(At("/files/media").ReadDir()).Names, Is.EqualTo(["file"]));
        Assert.That(Run(At("/files/media/.snapshots").ReadDir()).Names, Does.Contain("mon"));
        Assert.That(Run(At("/srv/media/.snapshots").LookupParent().GetFh()).Handle, Is.EqualTo(Run(At("/srv/media").GetFh()).Handle));
    }

    [Test]
    public void A_file_that_is_copied_into_snapshots_without_a_history_makes_it_a_real_directory()
    {
        var folder = At(Run(InRoot.MakeDirectory("copy").GetFh()).Handle).Lookup(".snapshots");

        Expect(Stale, folder.OpenNew("info"));
        Run(folder.OpenNew("info").Write(new byte[1], Nfs4Stateid.Current));

        Assert.That(Run(folder.LookupParent().ReadDir()).Names, Is.EqualTo([".snapshots"]));
    }

    [Test]
    public void Changes_and_refusals_reach_the_audit_trail_once()
    {
        Audited.Clear();
        Client.Credentials = Alice;
        var rename = Client.InSession(InRoot.OpenNew("a").Write(new byte[1]).Read().SetAttr(AttributeValues.Mode(0x180)).PutFh(Root).SaveFh().Rename("a", "b"));

        Client.Exchange(rename).EnsureOk();
        Client.Exchange(rename).EnsureOk();
        Run(InRoot.Remove("b"));
        Expect(Access, At("/files/media").Open("file"));

        Assert.That(Audited.Select(seen => (seen.Kind, seen.Path.ToText(), seen.Status)), Is.EqualTo(new[]
        {
            (AuditAction.Create, "/a", FileStatus.Ok), (AuditAction.Write, "/a", FileStatus.Ok), (AuditAction.Read, "/a", FileStatus.Ok), (AuditAction.Permit, "/a", FileStatus.Ok),
            (AuditAction.Rename, "/a", FileStatus.Ok), (AuditAction.Remove, "/b", FileStatus.Ok), (AuditAction.Write, "/media/file", FileStatus.AccessDenied),
        }));
        Assert.That(Audited.Select(seen => (seen.Uid, seen.Origin)).Distinct(), Is.EqualTo([(Alice.UserId, new Origin("NFS", null, "127.0.0.1"))]));
    }

    private static ExportOptions Export(string path, string directory, ExportClientOptions client) =>
        new() { Path = path, Volume = "files", Directory = directory, Clients = [client] };
}
