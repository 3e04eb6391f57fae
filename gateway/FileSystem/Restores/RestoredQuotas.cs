using Gateway.FileSystem.History;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>Keeps the quotas of directories that a restore removes, and gives them to those that it brings back.</summary>
internal sealed class RestoredQuotas(TreeServices tree, RestoreJob job)
{
    /// <summary>The path is that of the undo time, so a restore that is resumed finds the same one.</summary>
    public RestoreStep.Unlink WithFormerPath(RestoreStep.Unlink step)
    {
        if (step.Present.Version.Inode.QuotaDirectory != step.Present.Number) return step;

        using var before = HistoricalRows.Open(tree.Store, job.Undo, out _);
        var path = InodePath.Of(before, step.Present.Number);
        return InodePath.IsWhole(path) ? step with { FormerPath = path } : step;
    }

    /// <summary>Comes last, when every directory has its final path.</summary>
    public async Task<FileStatus> HandOverAsync(CancellationToken cancellation)
    {
        List<string> paths;
        using (var rows = tree.Store.OpenSnapshot()) paths = WaitingQuotas.ListDue(rows, job.Path);
        foreach (var path in paths)
        {
            if (!await tree.Quotas.CountAsync(cancellation)) return FileStatus.Unavailable;

            var outcome = await tree.Store.ExecuteAsync(new WaitingQuotas.Handover(path), cancellation);
            if (outcome != StoreOutcome.Ok) return StoreStatus.Of(outcome);
        }

        return FileStatus.Ok;
    }
}
