using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>NodeGetVolumeStats: the usage of a mounted claim, and whether its server responds.</summary>
internal sealed class UsageCalls(IMounts mounts, TimeProvider time)
{
    // Not shared with mounting: a measurement that hangs must not keep a pod from being deleted.
    private readonly BlockingCalls _measurements = new(TimeSpan.FromSeconds(30), time);

    public async Task<NodeGetVolumeStatsResponse> MeasureAsync(NodeGetVolumeStatsRequest request)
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
}
