using Gateway.Kubernetes.Csi.V1;
using k8s.Models;
using NUnit.Framework.Interfaces;

namespace Gateway.Containers.Helm;

/// <summary>The life of one release on a real Kubernetes. A pod writes and holds a lock through a kernel mount for most of it.</summary>
[TestFixture]
public sealed class HelmTests
{
    private const long Size = 256 << 20;
    private const string Grown = "image.tag=2,volumes.files.protection=3,volumes.more.storageClass.parameters.onDelete=archive";

    private LabKubernetes _cluster = null!;
    private Release _release = null!;
    private Sidecars _sidecars = null!;
    private ClientPod _client = null!;
    private Volume _data = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _cluster = new LabKubernetes();
        if (await _cluster.StartAsync() is { } reason)
        {
            TestContext.Progress.WriteLine($"note: Kubernetes is skipped: {reason}");
            Assert.Ignore(reason);
        }

        _release = new Release(_cluster);
        _sidecars = new Sidecars(_cluster, _release);
    }

    [OneTimeTearDown]
    public void Stop() => _cluster.Dispose();

    [TearDown]
    public void ShowFailure()
    {
        if (TestContext.CurrentContext.Result.Outcome.Status != TestStatus.Failed) return;

        const string Logs = "logs -l app.kubernetes.io/name=nasgate --all-containers --prefix --ignore-errors --tail=40";
        foreach (var line in (string[])["get pods -A -o wide", "get events", $"-n nasgate {Logs}", $"-n nasgate-csi {Logs}"])
            TestContext.Out.WriteLine(_cluster.Try(["kubectl", .. line.Split(' ')]).Output);
    }

    [Test]
    public async Task After_the_installation_a_pod_writes_into_a_claim()
    {
        _cluster.Kubectl("create namespace nasgate");
        _cluster.Kubectl("label namespace nasgate pod-security.kubernetes.io/enforce=restricted");
        Assert.That(_release.TryHelm("install", "image.tag=1,node.storageClass=lokal").Output, Does.Contain("no StorageClass lokal"));
        Assert.That(_release.TryHelm("install", "image.tag=1,console.tlsSecret=web").Output, Does.Contain("no Secret web"));
        _release.Helm("install", "image.tag=1");
        _data = await _sidecars.ClaimAsync("data", Size);

        // Through a mount with a cache of its own, locks are decided by the server and not by the kernel.
        _sidecars.Bind("again", new Volume(_data) { VolumeId = "again" }, "nasgate", "nosharecache");
        _client = new ClientPod(_cluster, "writer", "data", "again");
        _client.Start("write", "/data");
        await SurviveAsync("nothing", () => { });
    }

    [Test, DependsOnTest(nameof(After_the_installation_a_pod_writes_into_a_claim))]
    public async Task The_machine_of_the_owner_loses_power_and_its_gateway_is_replaced()
    {
        var machine = _release.Owner().Spec.NodeName;
        await SurviveAsync("power loss", () => _cluster.Run("stop", machine[1..]));
        await LabKubernetes.UntilAsync(() => _release.Pods("gateway").Count(pod => pod.Spec.NodeName != machine) == 2, "a new gateway runs");
        _cluster.Run("start", machine[1..]);
        await _release.UntilHealthyAsync();
    }

    [Test, DependsOnTest(nameof(The_machine_of_the_owner_loses_power_and_its_gateway_is_replaced))]
    public async Task The_pod_of_the_owner_is_deleted()
    {
        await SurviveAsync("deleted pod", () => _cluster.Kubectl($"-n nasgate delete pod {_release.Owner().Name()}"));
        await _release.UntilHealthyAsync();
    }

    [Test, DependsOnTest(nameof(The_pod_of_the_owner_is_deleted))]
    public async Task The_machine_of_the_owner_is_drained()
    {
        var machine = _release.Owner().Spec.NodeName;
        await SurviveAsync("drain", () => _cluster.Kubectl($"drain {machine} --ignore-daemonsets --delete-emptydir-data --timeout=5m"));
        _cluster.Kubectl($"uncordon {machine}");
        await _release.UntilHealthyAsync();
    }

    [Test, DependsOnTest(nameof(The_machine_of_the_owner_is_drained))]
    public async Task An_upgrade_replaces_every_pod_of_the_program()
    {
        await SurviveAsync("upgrade", () => _release.Helm("upgrade", "image.tag=2"));
        var pods = ((string[])["gateway", "node", "csi-controller", "csi-node"]).SelectMany(_release.Pods);
        Assert.That(pods.Select(pod => pod.Spec.Containers[0].Image), Has.Exactly(10).EndsWith(":2"));
    }

    [Test, DependsOnTest(nameof(An_upgrade_replaces_every_pod_of_the_program))]
    public async Task A_further_node_brings_space_and_stays_until_it_is_removed()
    {
        _cluster.Run("start", "4");
        await SurviveAsync("growth", () => _release.Helm("upgrade", $"{Grown},node.replicas=4"));
        Assert.That(_release.Nasgate("volume show files"), Does.Contain("nasgate-node-3").And.Contain("3 copies"));

        Assert.That(_release.TryHelm("upgrade", Grown).Output, Does.Contain("nasgate-node-3 still has data"));
        _release.Nasgate("node remove nasgate-node-3 --wait");
        await SurviveAsync("shrinking", () => _release.Helm("upgrade", Grown));
    }

    [Test, DependsOnTest(nameof(A_further_node_brings_space_and_stays_until_it_is_removed))]
    public async Task Each_volume_moves_with_its_own_Service()
    {
        var (first, other) = (_release.Owner().Name(), _release.Standby().Name());
        Assert.That(_release.TryHelm("upgrade", "image.tag=2").Output, Does.Contain("volumes.more is missing"));
        _release.Nasgate($"volume move more --to {first}");
        await SurviveAsync("move", () => _release.Nasgate($"volume move files --to {other}"));
        Assert.That((_release.Owner().Name(), _release.Owner("nasgate-more").Name()), Is.EqualTo((other, first)));
    }

    [Test, DependsOnTest(nameof(Each_volume_moves_with_its_own_Service))]
    public async Task A_claim_has_its_size_until_it_is_expanded()
    {
        var small = await _sidecars.ClaimAsync("small", 4 << 20, storageClass: "nasgate-more");
        var pod = new ClientPod(_cluster, "small", "small");
        const string Fill = "dd if=/dev/zero of=/small/f bs=1M count=6 conv=fsync 2>&1; df -m --output=size /small";
        Assert.That(pod.Shell(Fill), Does.Match("quota exceeded|No space").And.EndWith(" 4"));
        await _sidecars.CallAsync(driver => driver.ControllerExpandVolume(new() { VolumeId = small.VolumeId, CapacityRange = new() { RequiredBytes = 8 << 20 } }));
        Assert.That(pod.Shell(Fill), Does.StartWith("6+0 records in").And.EndWith(" 8"));
        await LabKubernetes.UntilAsync(
            () => _cluster.Kubectl("get --raw /api/v1/nodes/m9/proxy/stats/summary").Contains($"\"capacityBytes\": {Size}"),
            "the kubelet has the statistics of the first claim");

        _cluster.Kubectl("delete pod small --timeout=2m");
        await _sidecars.CallAsync(driver => driver.DeleteVolume(new() { VolumeId = small.VolumeId }));
    }

    [Test, DependsOnTest(nameof(A_claim_has_its_size_until_it_is_expanded))]
    public async Task Data_mounts_and_locks_outlive_the_release() => await SurviveAsync("reinstallation", () =>
    {
        _cluster.Run("exec", "helm", "-n", "nasgate", "uninstall", "nasgate", "--wait");
        _cluster.Kubectl("wait --for=delete pods -A -l app.kubernetes.io/name=nasgate --timeout=3m");
        _release.Helm("install", Grown);
    });

    [Test, DependsOnTest(nameof(Data_mounts_and_locks_outlive_the_release))]
    public async Task A_snapshot_and_a_clone_have_every_acknowledged_write()
    {
        var records = await _client.StopWriterAsync();
        var sum = _client.Shell("sha256sum </data/log");
        var taken = await _sidecars.CallAsync(driver => driver.CreateSnapshot(new() { Name = "snapshot-1", SourceVolumeId = _data.VolumeId }));
        await _sidecars.ClaimAsync("clone", Size, new() { Volume = new() { VolumeId = _data.VolumeId } });
        Assert.That(_client.Shell("echo overwritten >/data/log; ls /data/.snapshots || true"), Does.Contain("No such file"));
        await _sidecars.ClaimAsync("restored", Size, new() { Snapshot = new() { SnapshotId = taken.Snapshot.SnapshotId } });

        var reader = new ClientPod(_cluster, "reader", "clone", "restored");
        Assert.That(reader.Shell("sha256sum </clone/log; sha256sum </restored/log"), Is.EqualTo($"{sum}\n{sum}"));
        Assert.That(reader.Run("check /restored/log"), Is.EqualTo($"{records}"));
        _cluster.Kubectl("delete pod reader --timeout=2m");
        _release.Nasgate("verify");
    }

    [Test, DependsOnTest(nameof(A_snapshot_and_a_clone_have_every_acknowledged_write))]
    public async Task A_machine_that_reboots_loses_its_locks()
    {
        await HoldAsync();
        _cluster.Run("stop", "9");
        _cluster.Run("start", "9");
        await LabKubernetes.UntilAsync(() => !IsLocked(), "the lock is free");
        await LabKubernetes.UntilAsync(() => _cluster.Try("kubectl", "exec", "writer", "--", "ls", "/data/log").Code == 0, "the pod is back");
    }

    [Test, DependsOnTest(nameof(A_machine_that_reboots_loses_its_locks))]
    public async Task A_dead_machine_loses_its_locks_when_it_is_out_of_service()
    {
        await HoldAsync();
        _cluster.Run("stop", "9");
        _cluster.Kubectl("wait --for condition=Ready=Unknown node/m9 --timeout=3m");
        Assert.That(IsLocked(), "it may only be cut off");
        _cluster.Kubectl("taint node m9 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute");
        await LabKubernetes.UntilAsync(() => !IsLocked(), "the lock is free");
    }

    private bool IsLocked() => _release.Nasgate("locks").Contains("/held");

    private Task HoldAsync()
    {
        _client.Start("hold", "/data/held");
        return LabKubernetes.UntilAsync(() => _client.Run("try /again/held") == "held", "the lock is taken");
    }

    private async Task SurviveAsync(string what, Action disturb)
    {
        await HoldAsync();
        _client.Start("wait", "/again/held");
        disturb();
        var waited = await _client.FollowWriterAsync();
        Assert.That(_client.Run("try /again/held"), Is.EqualTo("held"));
        var granted = await _client.ReleaseLockAsync();
        TestContext.Progress.WriteLine($"measured: {what}: the writer waited {waited} s; a waiting lock was granted after {granted} s");
    }
}
