using Gateway.Admin;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store.History;

namespace Gateway.Operations;

/// <summary>Takes, lists and deletes snapshots of volumes that are served here. Any thread.</summary>
internal static class SnapshotAdministration
{
    public static async Task<VolumeAnswer> AnswerAsync(VolumeRequest request, FileTree tree)
    {
        var snapshots = tree.History!.Snapshots;
        return request.Action switch
        {
            VolumeAction.TakeSnapshot => new VolumeAnswer(await TakeAsync(request, snapshots)),
            VolumeAction.DeleteSnapshot => new VolumeAnswer(Explain(await snapshots.DeleteAsync(request.Snapshot ?? ""), request)),
            VolumeAction.ListSnapshots => List(snapshots),
            VolumeAction.ScheduleSnapshots => await ScheduleAsync(request, snapshots),
            _ => new VolumeAnswer("this gateway does not know the request; it is of an older version"),
        };
    }

    private static async Task<string?> TakeAsync(VolumeRequest request, TreeSnapshots snapshots)
    {
        var name = request.Snapshot ?? "";
        if (SnapshotName.Check(name) is { } problem) return problem;

        var (status, naming) = await snapshots.TakeAsync(name, SnapshotKind.Manual);
        return naming switch
        {
            _ when status != FileStatus.Ok => Explain(status, request),
            NamingOutcome.NoHistory => HistoryProblems.NotKept(request.Volume),
            NamingOutcome.Exists => $"there is a snapshot '{name}' already",
            NamingOutcome.TooMany => $"there are {Snapshot.CountMax} snapshots, which is the limit",
            _ => null,
        };
    }

    private static VolumeAnswer List(TreeSnapshots snapshots)
    {
        var bytes = snapshots.CountBytes();
        return new VolumeAnswer(null)
        {
            Snapshots = snapshots.List().ConvertAll(one =>
                new SnapshotReport(one.Name, DateTimeOffset.FromUnixTimeSeconds(one.Second), bytes.Alone.GetValueOrDefault(one.Name))),
            SnapshotBytes = bytes.Named,
        };
    }

    private static async Task<VolumeAnswer> ScheduleAsync(VolumeRequest request, TreeSnapshots snapshots)
    {
        if (request.Schedule is { } wanted)
        {
            if (wanted.Hourly + wanted.Daily + wanted.Weekly + wanted.Monthly > Snapshot.CountMax / 2)
                return new VolumeAnswer($"at most {Snapshot.CountMax / 2} snapshots can be kept by a schedule");
            var status = await snapshots.SetScheduleAsync(new SnapshotSchedule(wanted.Hourly, wanted.Daily, wanted.Weekly, wanted.Monthly));
            if (status != FileStatus.Ok) return new VolumeAnswer(Explain(status, request));
        }

        var kept = snapshots.GetSchedule();
        return new VolumeAnswer(null) { Schedule = new ScheduleReport(kept.Hourly, kept.Daily, kept.Weekly, kept.Monthly) };
    }

    private static string? Explain(FileStatus status, VolumeRequest request) => status switch
    {
        FileStatus.Ok => null,
        FileStatus.NoEntry => $"there is no snapshot '{request.Snapshot}'",
        _ => HistoryProblems.NotChanged(request.Volume, status),
    };
}
