using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;
using Capability = Gateway.Kubernetes.Csi.V1.NodeServiceCapability.Types.RPC.Types.Type;
using Mode = Gateway.Kubernetes.Csi.V1.VolumeCapability.Types.AccessMode.Types.Mode;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>The Node service of CSI. It has no secret, and calls no gateway's API.</summary>
internal sealed class CsiNode(string machine, IMounts mounts, TimeProvider time) : V1.Node.NodeBase
{
    private static readonly Capability[] Capabilities =
        [Capability.GetVolumeStats, Capability.VolumeCondition, Capability.SingleNodeMultiWriter];

    private readonly ClaimMounts _claims = new(mounts);

    // The kubelet waits for two minutes.
    private readonly BlockingCalls _changes = new(TimeSpan.FromSeconds(90), time);

    // Not shared with mounting: a measurement that hangs must not keep a pod from being deleted.
    private readonly BlockingCalls _measurements = new(TimeSpan.FromSeconds(30), time);

    public override Task<NodeGetInfoResponse> NodeGetInfo(NodeGetInfoRequest request, ServerCallContext context) =>
        Task.FromResult(new NodeGetInfoResponse { NodeId = machine });

    public override Task<NodeGetCapabilitiesResponse> NodeGetCapabilities(NodeGetCapabilitiesRequest request, ServerCallContext context) =>
        Task.FromResult(new NodeGetCapabilitiesResponse
        {
            Capabilities = { Capabilities.Select(type => new NodeServiceCapability { Rpc = new() { Type = type } }) },
        });

    public override Task<NodePublishVolumeResponse> NodePublishVolume(NodePublishVolumeRequest request, ServerCallContext context)
    {
        var (target, mount) = (TargetOf(request.VolumeId, request.TargetPath), NfsMount.Of(request));
        var mode = request.VolumeCapability.AccessMode.Mode;
        return _changes.RunAsync(target, () =>
        {
            _claims.Publish(mount, target, mode is Mode.SingleNodeWriter or Mode.SingleNodeReaderOnly or Mode.SingleNodeSingleWriter);
            return new NodePublishVolumeResponse();
        });
    }

    public override Task<NodeUnpublishVolumeResponse> NodeUnpublishVolume(NodeUnpublishVolumeRequest request, ServerCallContext context)
    {
        var target = TargetOf(request.VolumeId, request.TargetPath);
        return _changes.RunAsync(target, () =>
        {
            _claims.Unpublish(target);
            return new NodeUnpublishVolumeResponse();
        });
    }

    /// <summary>The usage of a mounted claim, and whether its server responds.</summary>
    public override async Task<NodeGetVolumeStatsResponse> NodeGetVolumeStats(NodeGetVolumeStatsRequest request, ServerCallContext context)
    {
        CsiErrors.Required(request.VolumeId, "volume_id");
        var path = Path.TrimEndingDirectorySeparator(CsiErrors.Required(request.VolumePath, "volume_path"));
        if (!mounts.List().Any(entry => entry.Target == path)) throw CsiErrors.Of(StatusCode.NotFound, $"no volume is mounted at {path}");

        try
        {
            var (bytes, bytesFree, available, files, filesFree) = await _measurements.RunAsync(path, () => mounts.Measure(path));
            VolumeUsage[] usage =
            [
                new() { Unit = VolumeUsage.Types.Unit.Bytes, Total = bytes, Used = bytes - bytesFree, Available = available },
                new() { Unit = VolumeUsage.Types.Unit.Inodes, Total = files, Used = files - filesFree, Available = filesFree },
            ];
            return new() { Usage = { usage }, VolumeCondition = new() { Message = "the server responds" } };
        }
        catch (Exception error) when (error is MountException or RpcException)
        {
            return new() { VolumeCondition = new() { Abnormal = true, Message = (error as RpcException)?.Status.Detail ?? error.Message } };
        }
    }

    private static string TargetOf(string volume, string path)
    {
        CsiErrors.Required(volume, "volume_id");
        return path.StartsWith('/') && !path.Contains('\0', StringComparison.Ordinal)
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))
            : throw CsiErrors.Invalid("target_path is required, and must be absolute");
    }
}
