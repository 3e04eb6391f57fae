using System.Text;
using Gateway.Cli.Processes;
using Gateway.Cluster.Records;
using Gateway.Kubernetes.Csi;
using Gateway.Protocol.Mount;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Nlm4;
using Gateway.Tests.Nfs;

namespace Gateway.Tests.Kubernetes.Csi;

/// <summary>Claims over NFS, at a gateway without exports and shares.</summary>
public sealed class ClaimMountTests : CsiFixture
{
    [Test]
    public async Task The_limits_bind_and_are_what_df_shows()
    {
        using var nfs = await ConnectNfsAsync();
        var root = await MountAsync(nfs, await CreateAsync("bound", With("maxFiles", "2") + With("mode", "2770") + With("uid", "7") + With("gid", "8")));
        Assert.That(await nfs.AttributesAsync(root) is { Mode: 0x5F8, UserId: 7, GroupId: 8 });
        var file = await nfs.FileAsync(root, "file");
        await nfs.WriteAsync(file, 0, new byte[100]);

        Assert.That(await SpaceAsync(nfs, root) is { TotalBytes: Size, FreeBytes: Size - 100, TotalFiles: 2, FreeFiles: 0 });
        Assert.That((await nfs.CreateAsync(root, "more")).Status, Is.EqualTo(Nfs3Status.QuotaExceeded));
        Assert.That(await StatusAsync("DELETE volumes/files/quotas/directory?name=/claims/bound"), Is.EqualTo(409));
        Assert.That((await nfs.WriteAsync(file, Size, [1])).Status, Is.EqualTo(Nfs3Status.QuotaExceeded));

        await AskAsync("PATCH volumes/files/claims/bound", new { sizeBytes = "2M", maxFiles = 0 });
        Assert.That((await nfs.WriteAsync(file, Size, [1])).Status, Is.EqualTo(Nfs3Status.Ok));
        var space = await SpaceAsync(nfs, root);
        Assert.That(space.TotalFiles - space.FreeFiles, Is.EqualTo(2));
    }

    [Test]
    public async Task A_mount_reaches_nothing_but_its_claim()
    {
        using var nfs = await ConnectNfsAsync();
        var (own, other) = (await MountAsync(nfs, await CreateAsync("own")), await MountAsync(nfs, await CreateAsync("other")));
        var (file, below) = (await nfs.FileAsync(own, "file"), await nfs.DirectoryAsync(own, "below"));
        await nfs.SymLinkAsync(own, "out", [.. "../other"u8]);
        await SnapAsync("hidden", "files/own");

        foreach (var directory in new[] { own, below })
        {
            Assert.That((await nfs.LookupAsync(directory, "..")).Handle, Is.EqualTo(own));
            Assert.That((await nfs.LookupAsync(directory, ".snapshots")).Status, Is.EqualTo(Nfs3Status.NoEntry));
        }

        Assert.That((await nfs.ReadDirPlusAsync(own)).Entries.Single(entry => entry.Name == "..").Handle, Is.Null);
        Assert.That((await nfs.LinkAsync(file, other, "file")).Status, Is.EqualTo(Nfs3Status.CrossDevice));
        Assert.That((await nfs.RenameAsync(own, "file", other, "file")).Status, Is.EqualTo(Nfs3Status.CrossDevice));
        foreach (var path in new[] { "", "/files", "/files/own/..", "/files/own/out", "/files/own/.snapshots", "/files/.snapshots", "/absent/own" })
            Assert.That((await nfs.MountAsync("/.claims" + path)).Status, Is.Not.EqualTo(MountStatus.Ok), path);
        foreach (var list in new[] { MountProcedure.Dump, MountProcedure.Export })
            Assert.That(await nfs.MountCallAsync(list, []), Is.EqualTo(new byte[4]));
    }

    [Test]
    public async Task Copies_have_the_content_of_their_moment_and_outlive_their_source()
    {
        using var nfs = await ConnectNfsAsync();
        var file = await nfs.FileAsync(await MountAsync(nfs, await CreateAsync("source")), "file");
        await nfs.WriteAsync(file, 0, [1], Nfs3Stability.Unstable);
        var snapshot = await SnapAsync("first", "files/source");
        await nfs.WriteAsync(file, 0, [2], Nfs3Stability.Unstable);
        var clone = await CreateAsync("clone", FromClaim("files/source"));
        await DeleteAsync("files/source");
        await CreateAsync("source");
        Assert.That((await nfs.GetAttrAsync(file)).Status, Is.EqualTo(Nfs3Status.Stale));
        await CreateAsync("restored", FromSnapshot(snapshot.SnapshotId));
        await TwiceAsync(() => Client.DeleteSnapshotAsync(new() { SnapshotId = snapshot.SnapshotId }));

        foreach (var (copy, content) in new[] { (await CreateAsync("restored", FromSnapshot(snapshot.SnapshotId)), 1), (clone, 2) })
            Assert.That((await nfs.ReadAsync((await nfs.LookupAsync(await MountAsync(nfs, copy), "file")).Handle, 0, 9)).Content, Is.EqualTo([content]));
        Assert.That($"{await AskAsync("GET volumes/files/snapshots")}", Does.Not.Contain("clone").And.Not.Contain("first"));
    }

    [Test]
    public async Task An_archive_keeps_the_files_from_the_machines()
    {
        using var nfs = await ConnectNfsAsync();
        var file = await nfs.FileAsync(await MountAsync(nfs, await CreateAsync("kept", With("onDelete", "archive"))), "precious");
        await DeleteAsync("files/kept");

        Assert.That((await nfs.GetAttrAsync(file)).Status, Is.EqualTo(Nfs3Status.Stale));
        Assert.That((await nfs.MountAsync("/.claims/files/kept.archived")).Status, Is.EqualTo(MountStatus.NoEntry));
        Assert.That($"{await AskAsync("GET volumes/files/files?path=/claims/kept.archived")}", Does.Contain("precious"));
        await AskAsync("DELETE volumes/files/files?path=/claims/kept.archived&recursive=true");
    }

    [Test]
    public async Task A_removed_machine_loses_its_mounts_and_its_locks()
    {
        var claim = await CreateAsync("locked");
        using NfsConnection here = await ConnectNfsAsync(), dying = await ConnectNfsAsync("127.0.0.2");
        Assert.That((await dying.MountAsync(claim.VolumeContext["path"])).Status, Is.EqualTo(MountStatus.Access));
        var machines = new MachinesClient(Driver);
        await machines.PutAsync(new ClaimMachine("node-2", "dying", ["127.0.0.2", "fd00::2"]), default);
        var file = await dying.FileAsync(await MountAsync(dying, claim), "file");
        Assert.That(new[] { await LockAsync(dying, "dying", file, 0), await LockAsync(here, "dying", file, 1), await LockAsync(here, "here", file, 2) }, Is.All.True);
        await AskAsync("DELETE volumes/files/claim-machines/node-2/locks");
        Assert.That(await LockAsync(here, "next", file, 0), Is.False);

        await machines.RemoveAsync("node-2", default);
        await machines.RemoveAsync("node-2", default);

        Assert.That((await dying.GetAttrAsync(file)).Status, Is.Not.EqualTo(Nfs3Status.Ok));
        Assert.That(await LockAsync(dying, "dying", file, 0), Is.False);
        Assert.That(new[] { await LockAsync(here, "next", file, 0), await LockAsync(here, "next", file, 1), !await LockAsync(here, "next", file, 2) }, Is.All.True);
        Assert.That((await machines.ListAsync(default)).Select(one => one.Name), Is.EqualTo(["here"]));
    }

    [TestCase("10.0.0.0/8", 1)]
    [TestCase("10.1", 1)]
    [TestCase("::", 1)]
    [TestCase(null, 1)]
    [TestCase("10.0.0.1", 0)]
    [TestCase("10.0.0.1", 33)]
    public async Task A_machine_needs_exact_addresses(string? address, int count) =>
        Assert.That(await StatusAsync("PUT claim-machines/bad", new { hostName = "bad", addresses = Enumerable.Repeat(address, count) }), Is.EqualTo(400));

    protected override Task RunGatewayAsync(CancellationToken stopping) =>
        UpProcess.RunAsync(Options with { Exports = [], Smb = Options.Smb with { Shares = [] } }, nodeCount: 1, witness: false, stopping);

    private static async Task<FsStatRes> SpaceAsync(NfsConnection nfs, Nfs3Handle root)
    {
        Assert.That(FsStatRes.TryParse(await nfs.CallAsync(Nfs3Procedure.FsStat, NfsConnection.Handle(root)), out var space));
        return space;
    }

    private static async Task<bool> LockAsync(NfsConnection nfs, string host, Nfs3Handle file, ulong offset)
    {
        var (_, results) = await nfs.RawAsync(Nlm4Protocol.Program, 4, (uint)Nlm4Procedure.Lock, NfsConnection.Encode(writer => new Nlm4LockArgs
        {
            Cookie = "c"u8,
            Block = false,
            Exclusive = true,
            Lock = new() { CallerName = Encoding.ASCII.GetBytes(host), Handle = file.Span, OwnerHandle = "1"u8, Svid = 1, Offset = offset, Length = 1 },
            Reclaim = false,
            State = 3,
        }.Write(writer)));
        return Nlm4Result.TryParse(results, out var result) && result.Status == Nlm4Status.Granted;
    }
}
