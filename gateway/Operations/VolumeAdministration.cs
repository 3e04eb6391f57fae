using Gateway.Admin;
using Gateway.Hosting;
using Gateway.Replication.Control;
using Gateway.Replication.Standby;

namespace Gateway.Operations;

/// <summary>Creates and deletes volumes, and moves them between gateways.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class VolumeAdministration(AdminSeal seal, GatewayVolumes volumes, FileServer server, TimeProvider time)
{
    private readonly SealedRequests<VolumeRequest, VolumeAnswer> _requests = new(
        seal, VolumeRequest.Context, time, VolumeRequestJson.Default.VolumeRequest, VolumeRequestJson.Default.VolumeAnswer);

    /// <summary>Returns the sealed answer, or null if the request must not be answered.</summary>
    public Task<byte[]?> AnswerAsync(byte[] message, CancellationToken cancellation) =>
        _requests.AnswerAsync(message, request => TryAsync(request, cancellation));

    public async Task<VolumeAnswer> TryAsync(VolumeRequest request, CancellationToken cancellation)
    {
        try
        {
            return request.Action >= VolumeAction.KeepHistory
                ? await ChangeFilesAsync(request, cancellation)
                : new VolumeAnswer(await DoAsync(request, cancellation));
        }
        catch (Exception error) when (error is ControlPlaneException or StartException)
        {
            return new VolumeAnswer(error.Message);
        }
    }

    // Returns why the request failed, or null.
    private async Task<string?> DoAsync(VolumeRequest request, CancellationToken cancellation)
    {
        if (request.Action == VolumeAction.Create) return await volumes.TryCreateAsync(request.Volume, request.Owner, cancellation);
        if (request.Action == VolumeAction.Delete) return await volumes.TryDeleteAsync(request.Volume, request.Force, cancellation);
        if (volumes.Find(request.Volume) is not { } lifecycle) return Missing(request);
        if (request.Action == VolumeAction.Move)
            return Explain(request, await lifecycle.MoveAsync(request.Gateway, cancellation));

        return lifecycle.TryAbandon() ? null : $"this gateway does not own the volume {request.Volume}";
    }

    private async Task<VolumeAnswer> ChangeFilesAsync(VolumeRequest request, CancellationToken cancellation)
    {
        if (volumes.Find(request.Volume) is not { } lifecycle) return new VolumeAnswer(Missing(request));
        return server.Find(request.Volume) is { } tree
            ? await HistoryAdministration.AnswerAsync(request, tree, lifecycle.Status, cancellation)
            : throw OtherOwner.Of(request.Volume, lifecycle.Status);
    }

    private static string Missing(VolumeRequest request) => $"there is no volume '{request.Volume}'";

    private static string? Explain(VolumeRequest request, MoveOutcome outcome) => outcome switch
    {
        MoveOutcome.Moved => null,
        MoveOutcome.NotThere => $"no gateway '{request.Gateway}' stands by for volume {request.Volume}",
        MoveOutcome.NotReady => $"gateway {request.Gateway} has not caught up with volume {request.Volume} yet",
        MoveOutcome.Overtaken => "somebody else has just asked for another move, which counts",
        _ => $"gateway {request.Gateway} did not take volume {request.Volume} in time; its owner goes on",
    };
}
