using Gateway.Cli.Processes;
using Gateway.Cluster.Machines;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Hosting.Nodes;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Kubernetes.Csi;

/// <summary>The test takes the turn of restores, so a clone runs for as long as the test needs.</summary>
public sealed class RunningCloneTests : CsiFixture
{
    private Part<GatewayParts> _gateway = null!;

    [Test]
    public async Task Calls_that_depend_on_a_clone_are_aborted_until_it_is_complete()
    {
        using var nfs = await ConnectNfsAsync();
        await nfs.WriteAsync(await nfs.FileAsync(await MountAsync(nfs, await CreateAsync("source")), "file"), 0, [7]);
        var tree = _gateway.Value.Trees.Single().Tree;

        await ClaimHistory.ChangeSnapshotsAsync(tree, WhileCloningAsync, deleted: null, CancellationToken.None);

        var clone = await MountAsync(nfs, await CreateAsync("clone", FromClaim("files/source")));
        await DeleteAsync("files/source");
        Assert.That((await nfs.ReadAsync((await nfs.LookupAsync(clone, "file")).Handle, 0, 9)).Content, Is.EqualTo([7]));

        async Task WhileCloningAsync()
        {
            var first = AbortedAsync(() => Client.CreateVolumeAsync(Request("clone", FromClaim("files/source"))));
            await UntilAsync(() => Task.FromResult(tree.Claims.Table.ListCopies().Count == 1));
            await RefusedAsync(StatusCode.FailedPrecondition, () => Client.DeleteVolumeAsync(new() { VolumeId = "files/source" }));
            await AbortedAsync(() => Client.DeleteVolumeAsync(new() { VolumeId = "files/clone" }));
            await Task.WhenAll(
                first,
                AbortedAsync(() => Client.CreateVolumeAsync(Request("clone", FromClaim("files/source")))),
                AbortedAsync(() => Client.CreateVolumeAsync(Request("second", FromClaim("files/clone")))),
                AbortedAsync(() => Client.CreateSnapshotAsync(new() { Name = "early", SourceVolumeId = "files/clone" })));
            Assert.That((await nfs.MountAsync("/.claims/files/clone")).Status, Is.Not.EqualTo(Protocol.Mount.MountStatus.Ok));
        }
    }

    protected override async Task RunGatewayAsync(CancellationToken stopping)
    {
        var (time, loggers) = (Options.Process.Time, NullLoggerFactory.Instance);
        using var host = new ProcessHost(GatewayProcess.LogCategory, loggers, time);
        var trust = host.Add("link trust", () => new LinkTrust(Secret));
        var nodes = host.Add("nodes", () => new SingleMachineNodes(new MachineDirectory(Options.Process.DataDirectory), 1, trust.Value, time, loggers)
        {
            IsFounding = () => false,
        });
        host.AddStep("open nodes", _ => nodes.Value.OpenAsync());
        var setup = new GatewaySetup(Secret, trust)
        {
            Nodes = () => [.. nodes.Value.Nodes.Select(node => new NodeAddress(node.Name, nodes.Value.Find(node.Name)!))],
            AddParts = (gateway, _) => _gateway = gateway,
        };
        await GatewayProcess.RunAsync(host, Options with { MakesFirstUser = true }, setup, stopping);
    }

    private static Task AbortedAsync<T>(Func<AsyncUnaryCall<T>> call) => Assert.ThatAsync(
        () => SettleAsync(call, StatusCode.Aborted), Throws.InstanceOf<RpcException>().With.Property("StatusCode").EqualTo(StatusCode.Aborted));
}
