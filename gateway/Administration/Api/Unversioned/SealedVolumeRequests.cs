using Gateway.Administration.Operations;
using Gateway.Cluster.Reports;
using Gateway.FileSystem.Restores;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>Translates the requests of <c>/api/volumes</c> into operations. Any thread.</summary>
internal sealed class SealedVolumeRequests(GatewayOperations operations, AdminSeal seal, TimeProvider time)
{
    private static readonly VolumeAnswer Done = new(Problem: null);

    private readonly SealedRequests<VolumeRequest, VolumeAnswer> _requests = new(
        seal, VolumeRequest.Context, time, VolumeRequestJson.Default.VolumeRequest, VolumeRequestJson.Default.VolumeAnswer);

    /// <summary>Returns the sealed answer, or null if the request must not be answered.</summary>
    public Task<byte[]?> AnswerAsync(byte[] message, CancellationToken cancellation) =>
        _requests.AnswerAsync(message, request => RunAsync(request, cancellation), problem => new VolumeAnswer(problem));

    private async Task<VolumeAnswer> RunAsync(VolumeRequest request, CancellationToken cancellation)
    {
        var volume = request.Volume;
        switch (request.Action)
        {
            case VolumeAction.Restore when request.Restore is (var path, var at, var snapshot, var to):
                var done = await operations.Restores.RunAsync(volume, new RestoreOrder(path, at, snapshot, to), null, cancellation);
                return Done with { Restored = new RestoreAnswer(done.Changes.Files, done.Second, done.Undo) };
            case VolumeAction.ListSnapshots:
                var (items, bytes) = await operations.Snapshots.ListAsync(volume, cancellation);
                return Done with { Snapshots = items, SnapshotBytes = bytes };
            case VolumeAction.ScheduleSnapshots when request.Schedule is { } wanted:
                return Done with { Schedule = await operations.Snapshots.SetScheduleAsync(volume, wanted, cancellation) };
            case VolumeAction.ScheduleSnapshots:
                return Done with { Schedule = await operations.Snapshots.GetScheduleAsync(volume, cancellation) };
            case VolumeAction.ListDeleted:
                return Done with { Deleted = await operations.History.ListDeletedAsync(volume, request.Path ?? "/", cancellation) };
            default:
                await ChangeAsync(request, cancellation);
                return Done;
        }
    }

    private Task ChangeAsync(VolumeRequest request, CancellationToken cancellation) => request.Action switch
    {
        VolumeAction.Create => operations.Volumes.AddAsync(request.Volume, request.Owner, cancellation),
        VolumeAction.Move => operations.Volumes.MoveAsync(request.Volume, request.Gateway, cancellation),
        VolumeAction.Delete => operations.Volumes.RemoveAsync(request.Volume, request.Force, cancellation),
        VolumeAction.Abandon => operations.Volumes.AbandonAsync(request.Volume, cancellation),
        VolumeAction.KeepHistory => operations.History.SetAsync(
            request.Volume, request.HistorySeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null, cancellation),
        VolumeAction.TakeSnapshot => operations.Snapshots.AddAsync(request.Volume, request.Snapshot ?? "", cancellation),
        VolumeAction.DeleteSnapshot => operations.Snapshots.RemoveAsync(request.Volume, request.Snapshot ?? "", cancellation),
        _ => throw OperationException.Invalid("the request is incomplete, or its action is unknown"),
    };
}
