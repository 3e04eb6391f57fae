using System.Net;
using Gateway.Kubernetes.Csi.Node;
using Gateway.Kubernetes.Csi.V1;
using Gateway.Replication.Tests.Store;
using Gateway.Tests.Administration.Api;
using Grpc.Core;
using Mode = Gateway.Kubernetes.Csi.V1.VolumeCapability.Types.AccessMode.Types.Mode;

namespace Gateway.Tests.Kubernetes.Csi.Node;

/// <summary>Unless a test keeps one, every call goes to a new service, as after a kill.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class CsiNodeTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("nasgate-node").FullName;
    private readonly MemoryMounts _mounts = new();
    private readonly ManualTime _time = new();
    private CsiNode? _kept;

    private CsiNode Service => _kept ?? new("m1", _mounts, _time);

    private string Target => Path.Combine(_directory, "target");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Every_call_can_be_repeated()
    {
        Assert.That(new[] { await PublishAsync(), await PublishAsync() }, Is.All.EqualTo(StatusCode.OK));
        Assert.That(_mounts.List(), Is.EqualTo([new MountEntry("nas.test:/files/claims/a", Target, false)]));
        Assert.That((await MeasureAsync()).Usage.Select(one => (one.Total, one.Used, one.Available)), Is.EqualTo([(100L, 40L, 50L), (10, 3, 7)]));

        Assert.That(new[] { await UnpublishAsync(), await UnpublishAsync() }, Is.All.EqualTo(StatusCode.OK));
        Assert.That((_mounts.List().Count, Directory.Exists(Target)), Is.EqualTo((0, false)));
        Assert.That(await CodeOfAsync(MeasureAsync), Is.EqualTo(StatusCode.NotFound));
    }

    [Test]
    public async Task Incomplete_requests_are_invalid()
    {
        Action<NodePublishVolumeRequest>[] mistakes =
        [
            request => request.VolumeId = "", request => request.TargetPath = "", request => request.TargetPath = "relative",
            request => request.VolumeCapability = null, request => request.VolumeCapability.Block = new(),
            request => request.VolumeContext.Remove("server"), request => request.VolumeContext["server"] = "nas,soft",
            request => request.VolumeContext.Remove("path"), request => request.VolumeCapability.Mount.MountFlags.Add("nfsvers=4.1"),
        ];
        foreach (var mistake in mistakes) Assert.That(await PublishAsync(mistake), Is.EqualTo(StatusCode.InvalidArgument));
        foreach (var (id, path) in new[] { ("", Target), ("files/a", "") })
        {
            Assert.That(await CodeOfAsync(() => Service.NodeUnpublishVolume(new() { VolumeId = id, TargetPath = path }, null!)), Is.EqualTo(StatusCode.InvalidArgument));
            Assert.That(await CodeOfAsync(() => Service.NodeGetVolumeStats(new() { VolumeId = id, VolumePath = path }, null!)), Is.EqualTo(StatusCode.InvalidArgument));
        }
    }

    [Test]
    public async Task A_second_publication_must_fit_the_first()
    {
        await PublishAsync();
        Assert.That(await PublishAsync(request => request.Readonly = true), Is.EqualTo(StatusCode.AlreadyExists));
        Assert.That(await PublishAsync(request => request.VolumeContext["path"] = "/files/claims/b"), Is.EqualTo(StatusCode.AlreadyExists));
        Assert.That(await ElsewhereAsync(Mode.SingleNodeSingleWriter), Is.EqualTo(StatusCode.FailedPrecondition));
        Assert.That(await ElsewhereAsync(Mode.MultiNodeReaderOnly), Is.EqualTo(StatusCode.OK));
        Assert.That(_mounts.Last!.IsReadOnly);

        Task<StatusCode> ElsewhereAsync(Mode mode) =>
            PublishAsync(request => (request.TargetPath, request.VolumeCapability.AccessMode.Mode) = (Target + "2", mode));
    }

    [TestCase(MountException.NoEntry, StatusCode.NotFound)]
    [TestCase(MountException.AccessDenied, StatusCode.Unavailable)]
    [TestCase(MountException.NoLocks, StatusCode.FailedPrecondition)]
    [TestCase(MountException.Invalid, StatusCode.InvalidArgument)]
    public async Task A_failed_mount_has_its_code_and_can_be_tried_again(int errno, StatusCode code)
    {
        _mounts.Server = () => throw new MountException(errno, "refused");
        Assert.That(await PublishAsync(), Is.EqualTo(code));
        _mounts.Server = () => { };
        Assert.That(await PublishAsync(), Is.EqualTo(StatusCode.OK));
    }

    [Test]
    public async Task Files_below_a_target_are_never_deleted()
    {
        var inside = Directory.CreateDirectory(Path.Combine(Target, "inside"));
        Assert.That((await UnpublishAsync(), Directory.Exists(inside.FullName)), Is.EqualTo((StatusCode.Internal, true)));
    }

    [Test]
    public async Task A_server_that_hangs_takes_one_thread_and_does_not_keep_a_mount()
    {
        _kept = Service;
        await PublishAsync();
        var back = new TaskCompletionSource();
        _mounts.Server = back.Task.Wait;
        var measuring = MeasureAsync();
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.That((await measuring).VolumeCondition.Abnormal);
        Assert.That(await UnpublishAsync(), Is.EqualTo(StatusCode.OK));

        var publishing = PublishAsync();
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.That(await publishing, Is.EqualTo(StatusCode.DeadlineExceeded));
        Assert.That(new[] { await PublishAsync(), await UnpublishAsync() }, Is.All.EqualTo(StatusCode.Aborted));
        back.SetResult();
        await ApiFixture.UntilAsync(async () => await PublishAsync() == StatusCode.OK);
        Assert.That(_mounts.List(), Has.Exactly(1).Items);
    }

    [Test]
    public async Task Mount_options_become_flags_and_data()
    {
        await PublishAsync(request => request.VolumeCapability.Mount.MountFlags.Add(["ro,noexec", "rw", "nconnect=4"]));
        Assert.That(
            (_mounts.Last!.Flags, _mounts.Last.DataFor(IPAddress.Parse("fd00::1"))),
            Is.EqualTo((9UL, "vers=3,hard,proto=tcp6,mountproto=tcp6,port=2049,mountport=2049,nconnect=4,addr=fd00::1")));
    }

    [Test]
    public void The_table_of_the_kernel_is_read() => Assert.That(
        LinuxMounts.Parse(["proc /proc proc rw 0 0", @"nas:/a /mnt/a\040b nfs ro,relatime,vers=3 0 0"]),
        Is.EqualTo([new MountEntry("nas:/a", "/mnt/a b", true)]));

    private static async Task<StatusCode> CodeOfAsync(Func<Task> call)
    {
        try
        {
            await call();
            return StatusCode.OK;
        }
        catch (RpcException error)
        {
            return error.StatusCode;
        }
    }

    private Task<StatusCode> PublishAsync(Action<NodePublishVolumeRequest>? change = null)
    {
        var request = new NodePublishVolumeRequest
        {
            VolumeId = "files/a",
            TargetPath = Target,
            VolumeCapability = new() { Mount = new(), AccessMode = new() { Mode = Mode.MultiNodeMultiWriter } },
            VolumeContext = { ["server"] = "nas.test", ["path"] = "/files/claims/a" },
        };
        change?.Invoke(request);
        return CodeOfAsync(() => Service.NodePublishVolume(request, null!));
    }

    private Task<StatusCode> UnpublishAsync() => CodeOfAsync(() => Service.NodeUnpublishVolume(new() { VolumeId = "files/a", TargetPath = Target }, null!));

    private Task<NodeGetVolumeStatsResponse> MeasureAsync() => Service.NodeGetVolumeStats(new() { VolumeId = "files/a", VolumePath = Target }, null!);
}
