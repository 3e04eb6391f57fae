using System.Diagnostics;
using Gateway.Cluster.Records;
using Gateway.FileSystem.Claims;
using Grpc.Core;

namespace Gateway.Tests.Kubernetes.Csi;

[Explicit("Takes minutes.")]
public sealed class ManyClaimsTests : CsiFixture
{
    [Test]
    public async Task A_volume_takes_claims_and_snapshots_up_to_its_limits_and_the_control_plane_does_not_grow()
    {
        await CreateAsync("pvc-0");
        var (before, watch, eight) = (ControlBytes(), Stopwatch.StartNew(), new ParallelOptions { MaxDegreeOfParallelism = 8 });
        await Parallel.ForAsync(1, AddClaimMutation.ClaimsMax, eight, async (at, _) => await SettleAsync(() => Client.CreateVolumeAsync(Request($"pvc-{at}"))));
        TestContext.Out.WriteLine($"claims: {watch.Elapsed}; control plane: {before} bytes, then {ControlBytes()}");
        await RefusedAsync(StatusCode.ResourceExhausted, () => Client.CreateVolumeAsync(Request("more")));
        Assert.That((await SettleAsync(() => Client.ListVolumesAsync(new()))).Entries, Has.Count.EqualTo(AddClaimMutation.ClaimsMax));

        watch.Restart();
        await Parallel.ForAsync(0, 1000, eight, async (at, _) => await SnapAsync($"snapshot-{at}", $"files/pvc-{at}"));
        TestContext.Out.WriteLine($"snapshots: {watch.Elapsed}");
        await RefusedAsync(StatusCode.ResourceExhausted, () => Client.CreateSnapshotAsync(new() { Name = "more", SourceVolumeId = "files/pvc-0" }));
        await DeleteAsync("files/pvc-1");
        await RefusedAsync(StatusCode.ResourceExhausted, () => Client.CreateVolumeAsync(Request("more", FromClaim("files/pvc-0"))));
        await CreateAsync("more", FromSnapshot("files@snapshot-1"));
        Assert.That(ControlBytes(), Is.EqualTo(before).And.Positive);
    }

    private long ControlBytes() => new FileInfo(Path.Combine(ClusterControl.DirectoryIn(Options.Process.DataDirectory), "control.json")).Length;
}
