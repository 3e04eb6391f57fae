using Gateway.Admin;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Owner;

namespace Gateway.Operations;

/// <summary>Answers requests about the past of volumes that are served here. Any thread.</summary>
internal static class HistoryAdministration
{
    public static async Task<VolumeAnswer> AnswerAsync(
        VolumeRequest request, FileTree tree, VolumeStatus volume, CancellationToken cancellation) => request.Action switch
        {
            VolumeAction.KeepHistory => await KeepAsync(request, tree),
            VolumeAction.Restore when request.Restore is { } restore => await FileRestores.AnswerAsync(restore, tree, volume, cancellation),
            VolumeAction.ListDeleted => await DeletedFiles.AnswerAsync(request.Path ?? "/", tree, volume, cancellation),
            _ => await SnapshotAdministration.AnswerAsync(request, tree),
        };

    private static async Task<VolumeAnswer> KeepAsync(VolumeRequest request, FileTree tree)
    {
        var status = await tree.History!.KeepAsync(request.HistorySeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null);
        return new VolumeAnswer(status switch
        {
            FileStatus.Ok => null,
            FileStatus.NotEmpty => $"the volume {request.Volume} has snapshots; delete them first",
            _ => HistoryProblems.NotChanged(request.Volume, status),
        });
    }
}
