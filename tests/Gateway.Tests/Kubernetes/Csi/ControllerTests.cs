using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Tests.Kubernetes.Csi;

/// <summary>The answers and error codes that CSI prescribes. Every call is made twice.</summary>
public sealed class ControllerTests : CsiFixture
{
    private static readonly string[] Unknown = ["nonsense", "files/absent", "files@absent", "absent/x", "absent@x", "files/..", "files/a/b", "/"];

    [OneTimeSetUp]
    public Task AddVolume() => AddVolumeAsync("other");

    [Test]
    public async Task The_driver_describes_itself()
    {
        var identity = new Gateway.Kubernetes.Csi.V1.Identity.IdentityClient(Channel);
        Assert.That(await TwiceAsync(() => identity.GetPluginInfoAsync(new())) is { Name: "csi.nasgate.io", VendorVersion.Length: > 0 });
        Assert.That((await TwiceAsync(() => identity.ProbeAsync(new()))).Ready, Is.True);
        Assert.That((await TwiceAsync(() => identity.GetPluginCapabilitiesAsync(new()))).Capabilities, Has.Count.EqualTo(2));
        var own = await TwiceAsync(() => Client.ControllerGetCapabilitiesAsync(new()));
        Assert.That(own.Capabilities.Select(one => (int)one.Rpc.Type), Is.EqualTo([1, 3, 4, 5, 6, 7, 9, 13]));
        await RefusedAsync(StatusCode.Unimplemented, () => new Gateway.Kubernetes.Csi.V1.Node.NodeClient(Channel).NodeGetInfoAsync(new()));
    }

    [Test]
    public async Task Any_name_gets_an_id_of_its_own()
    {
        var ids = new List<string>();
        foreach (var name in new[] { "pvc-1", "PVC-1", "..", "a/b \t\n+@%", new string('x', 128), new string('é', 64) })
            ids.Add((await CreateAsync(name)).VolumeId);
        ids.Add((await CreateAsync(ids[1]["files/".Length..])).VolumeId);

        Assert.That(ids, Is.Unique.And.Contain("files/pvc-1").And.All.Length.AtMost(128));
        Assert.That((await SnapAsync(new string('é', 64), ids[4])).SourceVolumeId, Is.EqualTo(ids[4]));
    }

    [Test]
    public async Task A_wrong_request_creates_nothing()
    {
        Action<CreateVolumeRequest>[] mistakes =
        [
            one => one.Name = "", one => one.Name = new string('x', 129), one => one.Name = "a\0", one => one.VolumeCapabilities.Clear(),
            one => one.VolumeCapabilities[0].Block = new(), one => one.VolumeCapabilities[0].AccessMode = null,
            one => one.VolumeCapabilities[0].ClearAccessType(), one => one.VolumeCapabilities[0].Mount.FsType = "ext4",
            one => one.Parameters.Remove("server"), one => one.MutableParameters["a"] = "b", one => one.VolumeContentSource = new(),
            With("server", "a,b"), With("server", ""), With("colour", "red"), With("mode", "0888"), With("uid", "-1"), With("gid", "4294967295"),
            With("maxFiles", "many"), With("onDelete", "keep"), With("volume", "absent"), With("volume", ".."),
            Sized(-1), Sized(0, -1), Sized(2, 1), FromClaim(""), FromSnapshot(""), FromClaim("other/x"),
        ];
        foreach (var mistake in mistakes) await RefusedAsync(StatusCode.InvalidArgument, () => Client.CreateVolumeAsync(Request("wrong", mistake)));
        foreach (var source in new[] { FromClaim("nonsense"), FromClaim("files/absent"), FromSnapshot("nonsense"), FromSnapshot("files@absent") })
            await RefusedAsync(StatusCode.NotFound, () => Client.CreateVolumeAsync(Request("wrong", source)));

        Assert.That(await StatusAsync("GET volumes/files/claims/wrong"), Is.EqualTo(404));
    }

    [Test]
    public async Task A_name_is_taken_for_other_settings()
    {
        var (claim, second) = (await CreateAsync("taken"), await CreateAsync("second"));
        Action<CreateVolumeRequest>[] differences =
        [
            Sized(Size + 1), Sized(1, Size - 1), With("mode", "700"), With("uid", "1"), With("gid", "1"), With("maxFiles", "9"),
            With("server", "10.0.0.1"), With("onDelete", "archive"), With("volume", "other"), FromClaim(second.VolumeId),
        ];
        foreach (var other in differences) await RefusedAsync(StatusCode.AlreadyExists, () => Client.CreateVolumeAsync(Request("taken", other)));
        Assert.That(await CreateAsync("taken", Sized(1, Size) + With("mode", "777")), Is.EqualTo(claim));

        await SnapAsync("taken", claim.VolumeId);
        foreach (var source in new[] { second, await CreateAsync("third", With("volume", "other")) })
            await RefusedAsync(StatusCode.AlreadyExists, () => Client.CreateSnapshotAsync(new() { Name = "taken", SourceVolumeId = source.VolumeId }));
    }

    [Test]
    public async Task Sizes_follow_the_range_and_the_source()
    {
        Assert.That((await CreateAsync("usual", one => one.CapacityRange = null)).CapacityBytes, Is.EqualTo(1 << 30));
        Assert.That((await CreateAsync("huge", Sized(long.MaxValue))).CapacityBytes, Is.EqualTo(long.MaxValue));
        var small = await CreateAsync("small", Sized(0, 5000));
        var snapshot = await SnapAsync("small", small.VolumeId);
        foreach (var source in new[] { FromClaim(small.VolumeId), FromSnapshot(snapshot.SnapshotId) })
        {
            await RefusedAsync(StatusCode.OutOfRange, () => Client.CreateVolumeAsync(Request("copy", source + Sized(4999))));
            await RefusedAsync(StatusCode.OutOfRange, () => Client.CreateVolumeAsync(Request("copy", source + Sized(0, 4999))));
            var copy = await CreateAsync("copy", source + Sized(0));
            Assert.That((copy.CapacityBytes, copy.ContentSource), Is.EqualTo((5000L, Request("", source).VolumeContentSource)));
            await DeleteAsync(copy.VolumeId);
        }
    }

    [Test]
    public async Task A_claim_grows_and_never_shrinks()
    {
        var id = (await CreateAsync("growing")).VolumeId;
        Assert.That(await TwiceAsync(() => Expand(id, 2 * Size)) is { CapacityBytes: 2 * Size, NodeExpansionRequired: false });
        Assert.That((await TwiceAsync(() => Expand(id, Size))).CapacityBytes, Is.EqualTo(2 * Size));
        await RefusedAsync(StatusCode.OutOfRange, () => Expand(id, Size, Size));
        await RefusedAsync(StatusCode.InvalidArgument, () => Expand(id, 0));
    }

    [Test]
    public async Task Missing_and_unknown_ids()
    {
        foreach (var id in Unknown.Append(""))
        {
            var code = id.Length == 0 ? StatusCode.InvalidArgument : StatusCode.NotFound;
            await RefusedAsync(code, () => Expand(id, Size));
            await RefusedAsync(code, () => Client.ValidateVolumeCapabilitiesAsync(new() { VolumeId = id, VolumeCapabilities = { Shared } }));
            await RefusedAsync(code, () => Client.CreateSnapshotAsync(new() { Name = "never", SourceVolumeId = id }));
        }

        foreach (var id in Unknown)
        {
            await DeleteAsync(id);
            await TwiceAsync(() => Client.DeleteSnapshotAsync(new() { SnapshotId = id }));
            Assert.That((await TwiceAsync(() => Client.ListSnapshotsAsync(new() { SnapshotId = id }))).Entries, Is.Empty);
            Assert.That((await TwiceAsync(() => Client.ListSnapshotsAsync(new() { SourceVolumeId = id }))).Entries, Is.Empty);
        }

        await RefusedAsync(StatusCode.InvalidArgument, () => Client.DeleteVolumeAsync(new()));
        await RefusedAsync(StatusCode.InvalidArgument, () => Client.DeleteSnapshotAsync(new()));
        await RefusedAsync(StatusCode.InvalidArgument, () => Client.CreateSnapshotAsync(new() { SourceVolumeId = "files/x" }));
    }

    [Test]
    public async Task Only_what_a_claim_has_is_confirmed()
    {
        var claim = await CreateAsync("valid");
        Assert.That((await TwiceAsync(() => Validate(_ => { }))).Confirmed.VolumeCapabilities, Is.EqualTo([Shared]));
        Assert.That((await TwiceAsync(() => Validate(one => one.VolumeCapabilities[0].Block = new()))).Confirmed, Is.Null);
        Assert.That((await TwiceAsync(() => Validate(one => one.Parameters["uid"] = "5"))).Confirmed, Is.Null);
        Assert.That((await TwiceAsync(() => Validate(one => one.VolumeContext["path"] = "/"))).Confirmed, Is.Null);
        await RefusedAsync(StatusCode.InvalidArgument, () => Validate(one => one.VolumeCapabilities.Clear()));

        AsyncUnaryCall<ValidateVolumeCapabilitiesResponse> Validate(Action<ValidateVolumeCapabilitiesRequest> change)
        {
            var request = new ValidateVolumeCapabilitiesRequest
            {
                VolumeId = claim.VolumeId,
                VolumeCapabilities = { Shared },
                VolumeContext = { claim.VolumeContext },
                Parameters = { Request("").Parameters },
            };
            change(request);
            return Client.ValidateVolumeCapabilitiesAsync(request);
        }
    }

    [Test]
    public async Task Pages_cross_volumes_and_outlive_their_last_entry()
    {
        Volume[] claims = [await CreateAsync("0-page"), await CreateAsync("1-page"), await CreateAsync("2-page", With("volume", "other"))];
        foreach (var claim in claims) await SnapAsync(claim.VolumeId[6..], claim.VolumeId);
        var (volumes, snapshots) = (await TwiceAsync(() => Client.ListVolumesAsync(new())), await TwiceAsync(() => Client.ListSnapshotsAsync(new())));
        Assert.That(volumes.Entries.Select(one => one.Volume), Is.SupersetOf(claims));

        var token = "";
        foreach (var expected in snapshots.Entries.Chunk(2))
        {
            var page = await TwiceAsync(() => Client.ListSnapshotsAsync(new() { MaxEntries = 2, StartingToken = token }));
            Assert.That(page.Entries, Is.EqualTo(expected));
            token = page.NextToken;
        }

        foreach (var expected in volumes.Entries)
        {
            var page = await TwiceAsync(() => Client.ListVolumesAsync(new() { MaxEntries = 1, StartingToken = token }));
            Assert.That(page.Entries, Is.EqualTo([expected]));
            token = page.NextToken;
            await DeleteAsync(expected.Volume.VolumeId);
        }

        Assert.That(token, Is.Empty);
        Assert.That((await TwiceAsync(() => Client.ListSnapshotsAsync(new() { SourceVolumeId = "files/0-page" }))).Entries, Is.EqualTo(snapshots.Entries.Take(1)));
        Assert.That((await TwiceAsync(() => Client.ListSnapshotsAsync(new() { SnapshotId = "other@2-page" }))).Entries, Has.Count.EqualTo(1));
        await RefusedAsync(StatusCode.Aborted, () => Client.ListVolumesAsync(new() { StartingToken = "17" }));
        await RefusedAsync(StatusCode.Aborted, () => Client.ListSnapshotsAsync(new() { StartingToken = "17" }));
        await RefusedAsync(StatusCode.InvalidArgument, () => Client.ListVolumesAsync(new() { MaxEntries = -1 }));
    }

    [Test]
    public async Task Capacity_is_that_of_the_volume()
    {
        await UntilAsync(async () => (await SettleAsync(() => Client.GetCapacityAsync(new()))).AvailableCapacity > 0);
        Assert.That((await TwiceAsync(() => Client.GetCapacityAsync(new() { Parameters = { ["volume"] = "absent" } }))).AvailableCapacity, Is.Zero);
        var block = new VolumeCapability(Shared) { Block = new() };
        Assert.That((await TwiceAsync(() => Client.GetCapacityAsync(new() { VolumeCapabilities = { block } }))).AvailableCapacity, Is.Zero);
    }

    [Test]
    public async Task A_directory_that_a_user_has_named_claims_is_left_alone()
    {
        await AddVolumeAsync("office");
        using var nfs = await ConnectNfsAsync();
        var own = await nfs.DirectoryAsync(await nfs.DirectoryAsync((await nfs.MountAsync("/office")).Handle, "claims"), "fire");

        await RefusedAsync(StatusCode.FailedPrecondition, () => Client.CreateVolumeAsync(Request("fire", With("volume", "office"))));
        await DeleteAsync("office/fire");

        Assert.That((await nfs.MountAsync("/.claims/office/fire")).Status, Is.EqualTo(Protocol.Mount.MountStatus.NoEntry));
        Assert.That((await nfs.MountAsync("/office/claims/fire")).Handle, Is.EqualTo(own));
    }

    [TestCase("LimitExceeded", StatusCode.ResourceExhausted)]
    [TestCase("NoSpace", StatusCode.ResourceExhausted)]
    [TestCase("TooManyRequests", StatusCode.Aborted)]
    public void Limits_and_running_copies_have_their_codes(string error, StatusCode code) =>
        Assert.That(CsiErrors.Of(new OperationException(Enum.Parse<ErrorCode>(error), "")).StatusCode, Is.EqualTo(code));

    private AsyncUnaryCall<ControllerExpandVolumeResponse> Expand(string id, long required, long limit = 0) =>
        Client.ControllerExpandVolumeAsync(new() { VolumeId = id, CapacityRange = new() { RequiredBytes = required, LimitBytes = limit } });
}
