using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>The Controller service of CSI. It keeps no state: the gateways have it all (ADR 48).</summary>
internal sealed class CsiController(DriverClient api) : Controller.ControllerBase
{
    public override Task<CreateVolumeResponse> CreateVolume(CreateVolumeRequest request, ServerCallContext context) =>
        RunAsync(VolumeCreation.RunAsync, request, context);

    public override Task<DeleteVolumeResponse> DeleteVolume(DeleteVolumeRequest request, ServerCallContext context) =>
        RunAsync(VolumeCalls.DeleteAsync, request, context);

    public override Task<ControllerExpandVolumeResponse> ControllerExpandVolume(
        ControllerExpandVolumeRequest request, ServerCallContext context) =>
        RunAsync(VolumeCalls.ExpandAsync, request, context);

    public override Task<ValidateVolumeCapabilitiesResponse> ValidateVolumeCapabilities(
        ValidateVolumeCapabilitiesRequest request, ServerCallContext context) =>
        RunAsync(VolumeCalls.ValidateAsync, request, context);

    public override Task<ListVolumesResponse> ListVolumes(ListVolumesRequest request, ServerCallContext context) =>
        RunAsync(VolumeCalls.ListAsync, request, context);

    public override Task<GetCapacityResponse> GetCapacity(GetCapacityRequest request, ServerCallContext context) =>
        RunAsync(VolumeCalls.GetCapacityAsync, request, context);

    public override Task<CreateSnapshotResponse> CreateSnapshot(CreateSnapshotRequest request, ServerCallContext context) =>
        RunAsync(SnapshotCalls.CreateAsync, request, context);

    public override Task<DeleteSnapshotResponse> DeleteSnapshot(DeleteSnapshotRequest request, ServerCallContext context) =>
        RunAsync(SnapshotCalls.DeleteAsync, request, context);

    public override Task<ListSnapshotsResponse> ListSnapshots(ListSnapshotsRequest request, ServerCallContext context) =>
        RunAsync(SnapshotCalls.ListAsync, request, context);

    public override Task<ControllerGetCapabilitiesResponse> ControllerGetCapabilities(
        ControllerGetCapabilitiesRequest request, ServerCallContext context) =>
        Task.FromResult(DescribeCapabilities());

    private async Task<TResponse> RunAsync<TRequest, TResponse>(
        Func<ClaimsClient, TRequest, Task<TResponse>> answer, TRequest request, ServerCallContext context)
    {
        try
        {
            return await answer(new ClaimsClient(api, context.CancellationToken), request);
        }
        catch (OperationException error)
        {
            throw CsiErrors.Of(error);
        }
    }

    /// <summary>All that <c>csi.proto</c> declares, which leaves out the others.</summary>
    private static ControllerGetCapabilitiesResponse DescribeCapabilities() => new()
    {
        Capabilities =
        {
            from type in Enum.GetValues<ControllerServiceCapability.Types.RPC.Types.Type>()
            where type != default
            select new ControllerServiceCapability { Rpc = new() { Type = type } },
        },
    };
}
