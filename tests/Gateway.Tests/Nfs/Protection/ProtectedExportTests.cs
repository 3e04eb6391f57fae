using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.Protocol.Mount;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.NfsAcl;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Rquota;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Nfs.Rpc;
using static Gateway.Tests.Nfs.NfsConnection;

namespace Gateway.Tests.Nfs.Protection;

public sealed class ProtectedExportTests : ProtectionFixture
{
    private static readonly byte[] Path = Encode(writer => writer.WriteOpaque("/files"u8));

    [TestCase("sys", new uint[] { 1, 0 })]
    [TestCase("krb5p,sys", new uint[] { 1, 390_005 })]
    [TestCase("krb5i,krb5", new uint[] { 390_003, 390_004 })]
    public async Task Exactly_the_listed_flavors_are_admitted(string security, uint[] listed)
    {
        Table.Replace([Export(security)]);
        Assert.That(MntRes.TryParse(await Plain.MountCallAsync(MountProcedure.Mnt, Path), out var mounted));
        Assert.That(mounted.Flavors.ToArray(), Is.EqualTo(listed));
        foreach (var protection in Enum.GetValues<RpcGssProtection>())
            Assert.That(await TryAsync(await LogOnAsync(protection), Root), Is.EqualTo(Expected(390_002 + (uint)protection)));
        Assert.That(await TryAsync(Plain, Root), Is.EqualTo(Expected(1)));
        Plain.Credentials = RpcCredentials.None;
        Assert.That(await TryAsync(Plain, Root), Is.EqualTo(Expected(1)));

        RpcAuthStatus Expected(uint flavor) => listed.Contains(flavor) ? RpcAuthStatus.Ok : RpcAuthStatus.TooWeak;
    }

    [TestCase("krb5", "offered", "sec=krb5")]
    [TestCase("sys", "required", "xprtsec=tls")]
    [TestCase("sys", "certificate", "xprtsec=mtls")]
    public async Task A_weak_client_can_lock_a_file_that_it_has_and_nothing_else(string security, string tls, string advice)
    {
        var file = await Plain.FileAsync(Root, "f");
        Table.Replace([Export(security, tls)]);
        Assert.That(await LockAsync(file), Is.EqualTo(Nlm4Status.Granted));
        Assert.That(await LockAsync(Root), Is.Not.EqualTo(Nlm4Status.Granted), "all that MOUNT gives");
        Assert.That(Advice, Is.Empty);

        var removal = await Plain.RawAsync(Nfs3Protocol.Program, 3, (uint)Nfs3Procedure.Remove, DirOp(Root, "f"));
        var list = await Plain.RawAsync(NfsAclProtocol.Program, 3, (uint)NfsAclProcedure.GetAcl, [.. Handle(file), .. RpcSocket.UInt32(1)]);
        Assert.That(new[] { await TryAsync(Plain, file), removal.Header.AuthStatus, list.Header.AuthStatus }, Is.All.EqualTo(RpcAuthStatus.TooWeak));
        Assert.That((await Tree.Directories.LookupAsync(Tree.Root, "f"u8, Caller.Root)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That((await Plain.RawAsync(RquotaProtocol.Program, 1, 1, [.. Path, 0, 0, 0, 0])).Results, Is.EqualTo(RpcSocket.UInt32((uint)RquotaStatus.NotPermitted)));
        Assert.That(FsInfoRes.TryParse(await Plain.CallAsync(Nfs3Procedure.FsInfo, Handle(Root)), out var info) && info is { Status: Nfs3Status.Ok, Attributes: null });
        Assert.That(Host.Metrics.RpcRefusalsOf(RpcRefusal.TooWeak), Is.EqualTo(3));
        Assert.That(Advice.Single(), Does.Contain("/files").And.Contain(advice));
    }

    [TestCase("krb5", "*", Nlm4Status.Granted)]
    [TestCase("krb5", "*,ro", Nlm4Status.ReadOnlyFileSystem)]
    [TestCase("krb5", "*,secure", Nlm4Status.Failed)]
    [TestCase("krb5", "*,all_squash", Nlm4Status.Failed)]
    [TestCase("krb5", "10.0.0.7", Nlm4Status.Failed)]
    [TestCase("sys", "*", Nlm4Status.Failed)]
    public async Task Locks_follow_the_rule_of_the_client_whose_uid_is_not_that_of_the_ticket(string security, string clients, Nlm4Status expected)
    {
        var made = await (await LogOnAsync()).CreateAsync(Root, "f", attributes: new Nfs3SetAttributes { Mode = 0x180 });
        Table.Replace([Export(security, "required", clients)]);
        Plain.Credentials = RpcCredentials.Sys(10_001, 10_001, [], "client");
        Assert.That(await LockAsync(made.Handle!.Value), Is.EqualTo(expected));
    }

    [Test]
    public async Task All_groups_of_a_ticket_count()
    {
        var team = (await Plain.MkDirAsync(Root, "team", 0x1F8)).Handle!.Value;
        await Plain.SetAttrAsync(team, new Nfs3SetAttributes { GroupId = 402_899 });
        var many = await LogOnAsync(ticket: TestTicket.Of(TestRealm.Logon("many", 1106, [.. Enumerable.Range(2000, 900).Select(rid => (uint)rid)])));
        Assert.That((await many.CreateAsync(team, "f")).Status, Is.EqualTo(Nfs3Status.Ok));
        Assert.That((await (await LogOnAsync()).CreateAsync(team, "g")).Status, Is.EqualTo(Nfs3Status.Access));
    }

    [TestCase("host/ws1.corp.test", "no_root_squash", 77u)]
    [TestCase("boss", "no_root_squash", 0u)]
    [TestCase("boss", "root_squash", 77u)]
    [TestCase("boss", "all_squash", 77u)]
    public async Task Tickets_are_squashed_too(string principal, string squash, uint owner)
    {
        await TestRealm.JoinAsync(Users, isPlain: true);
        await Users.AddAsync(new("boss", "p") { Uid = 0, Gid = 0 }, default);
        Table.Replace([Export("krb5", clients: $"*,{squash},anonuid=77")]);
        var client = await LogOnAsync(ticket: new TestTicket(principal));
        Assert.That((await client.AttributesAsync(await client.FileAsync(Root, "f"))).UserId, Is.EqualTo(owner));
    }

    [Test]
    public async Task No_mount_leads_past_a_private_directory_or_the_flavor([Values("", "/.snapshots/mon")] string time)
    {
        await Tree.History!.KeepAsync(TimeSpan.FromDays(1));
        await Plain.DirectoryAsync((await Plain.MkDirAsync(Root, "ann", 0x1C0)).Handle!.Value, "inner");
        await Tree.History.Snapshots.TakeAsync("mon", SnapshotKind.Manual);
        Assert.That((await Plain.MountAsync($"/files{time}/ann/inner")).Status, Is.EqualTo(MountStatus.Ok));

        Table.Replace([Export("krb5")]);
        foreach (var path in new[] { $"/files{time}/ann/inner", $"/files{time}/ann/absent", $"/files/ann{time}/inner" })
            Assert.That((await Plain.MountAsync(path)).Status, Is.EqualTo(MountStatus.Access), path);
        var ann = (await Plain.MountAsync($"/files{time}/ann")).Handle;
        Assert.That(await TryAsync(Plain, ann), Is.EqualTo(RpcAuthStatus.TooWeak));
        Assert.That((await (await LogOnAsync()).GetAttrAsync(ann)).Status, Is.EqualTo(Nfs3Status.Ok));
    }

    [TestCase("", RpcAuthStatus.Ok)]
    [TestCase("public", RpcAuthStatus.TooWeak)]
    public async Task An_old_handle_gets_no_more_than_a_new_mount_would(string open, RpcAuthStatus expected)
    {
        var unbound = new byte[HandleSeal.HandleBytes];
        Tree.Handles.Seal(Tree.Root, unbound);
        Table.Replace([Export("sys") with { Directory = open }, Export("krb5") with { Path = "/hr", Directory = "hr" }]);
        Assert.That(await TryAsync(Plain, new Nfs3Handle(unbound)), Is.EqualTo(expected));
    }

    [Test]
    public async Task A_client_that_mounts_and_brings_no_ticket_is_reported([Values] bool hasContext)
    {
        Table.Replace([Export("krb5i")]);
        if (hasContext) await LogOnAsync();
        await Plain.MountAsync("/files");
        Clock.Pass(20);
        Host.Security!.Expected.Sweep();
        Assert.That(Advice, Has.Exactly(hasContext ? 0 : 1).Contains("sec=krb5i"));
    }

    private async Task<Nlm4Status> LockAsync(Nfs3Handle file)
    {
        var reply = await Plain.RawAsync(Nlm4Protocol.Program, 4, (uint)Nlm4Procedure.Lock, Encode(writer => new Nlm4LockArgs
        {
            Cookie = "c"u8,
            Block = false,
            Exclusive = true,
            Lock = new() { CallerName = "client"u8, Handle = file.Span, OwnerHandle = "1"u8, Svid = 1, Offset = 0, Length = 1 },
            Reclaim = false,
            State = 3,
        }.Write(writer)));
        Assert.That(Nlm4Result.TryParse(reply.Results, out var result));
        return result.Status;
    }
}
