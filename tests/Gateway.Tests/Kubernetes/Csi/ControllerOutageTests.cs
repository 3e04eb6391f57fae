using System.Net;
using System.Net.Sockets;
using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Tests.Kubernetes.Csi;

/// <summary>The controller or the gateway goes away. <c>TreeClaimsTests</c> interrupts each single step.</summary>
public sealed class ControllerOutageTests : CsiFixture
{
    [Test]
    public async Task Without_a_gateway_the_controller_starts_and_is_unavailable()
    {
        // Bound but not listening, as the socket of a killed process; and no other test can take the port.
        using Socket port = new(SocketType.Stream, ProtocolType.Tcp), stale = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        stale.Bind(new UnixDomainSocketEndPoint(SocketPath + "2"));
        var address = new Uri($"https://127.0.0.1:{((IPEndPoint)port.LocalEndPoint!).Port}");
        using var driver = new DriverClient(address, DriverCredentials.Issue(Secret, TimeProvider.System), TimeProvider.System);
        await using var server = await ListenAsync(SocketPath + "2", driver);
        using var channel = Connect(SocketPath + "2");
        var client = new Controller.ControllerClient(channel);

        Assert.That((await new Gateway.Kubernetes.Csi.V1.Identity.IdentityClient(channel).ProbeAsync(new())).Ready, Is.True);
        await RefusedAsync(StatusCode.Unavailable, () => client.CreateVolumeAsync(Request("a")));
        await RefusedAsync(StatusCode.Unavailable, () => client.DeleteVolumeAsync(new() { VolumeId = "files/a" }));
        await RefusedAsync(StatusCode.Unavailable, () => client.DeleteSnapshotAsync(new() { SnapshotId = "files@a" }));
        await RefusedAsync(StatusCode.Unavailable, () => client.ListSnapshotsAsync(new() { SnapshotId = "files@a" }));
    }

    [Test]
    public Task A_socket_in_use_is_not_taken() => Assert.ThatAsync(() => ListenAsync(SocketPath, Driver), Throws.InstanceOf<StartException>());

    [Test]
    public async Task Equal_calls_at_the_same_time_make_one_claim()
    {
        await CreateAsync("original");
        var made = await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => CreateAsync("twin", FromClaim("files/original"))));
        var taken = await Task.WhenAll(made.Select(one => SnapAsync("twin", one.VolumeId)));

        Assert.That((made.Distinct().Count(), taken.Distinct().Count()), Is.EqualTo((1, 1)));
    }

    [Test]
    public async Task Claims_snapshots_and_handles_outlive_the_owner_and_the_controller()
    {
        var claim = await CreateAsync("lasting");
        var snapshot = await SnapAsync("lasting", claim.VolumeId);
        using var before = await ConnectNfsAsync();
        var file = await before.FileAsync(await MountAsync(before, claim), "file");

        await AskAsync("POST volumes/files/abandon");
        await StopController();
        await StartController();

        Assert.That((await CreateAsync("lasting"), await SnapAsync("lasting", claim.VolumeId)), Is.EqualTo((claim, snapshot)));
        await CreateAsync("later", FromSnapshot(snapshot.SnapshotId));
        using var after = await ConnectNfsAsync();
        await after.AttributesAsync(file);
    }
}
