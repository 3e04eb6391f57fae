using Gateway.Admin;
using Gateway.Api.Files;
using Gateway.FileSystem.Trees;
using Gateway.Operations;
using Gateway.Users;
using static Gateway.Api.Resources.VolumeRoutes;

namespace Gateway.Api.Resources;

/// <summary>The past of a volume.</summary>
internal static class HistoryRoutes
{
    public static IEnumerable<Route> All => Own.Select(route => route.AtOwner());

    private static IEnumerable<Route> Own =>
    [
        new Route("PUT volumes/{volume}/history", Role.Administrator, "history on", "Keep every second for some time")
            .Does<Window>(KeepAsync),
        new Route("DELETE volumes/{volume}/history", Role.Administrator, "history off", "Forget the past")
            .Does(call => AskAsync(call, Request(call, VolumeAction.KeepHistory))),
        new Route("GET volumes/{volume}/snapshots", Role.Viewer, "snapshot list", "The snapshots, the oldest first").Answers(ListAsync),
        new Route("PUT volumes/{volume}/snapshots/{name}", Role.Operator, "snapshot create", "Take a snapshot")
            .Does(call => AskAsync(call, Request(call, VolumeAction.TakeSnapshot) with { Snapshot = call["name"] })),
        new Route("DELETE volumes/{volume}/snapshots/{name}", Role.Administrator, "snapshot delete", "Delete a snapshot")
            .Does(call => AskAsync(call, Request(call, VolumeAction.DeleteSnapshot) with { Snapshot = call["name"] })),
        new Route("GET volumes/{volume}/schedule", Role.Viewer, "snapshot schedule", "How many snapshots are taken by themselves")
            .Answers(call => ScheduleAsync(call, null)),
        new Route("PUT volumes/{volume}/schedule", Role.Administrator, "snapshot schedule", "Set that")
            .Answers<ScheduleReport, ScheduleReport>(ScheduleAsync),
        new Route("PATCH volumes/{volume}/schedule", Role.Administrator, "snapshot schedule", "Change only the counts that are given")
            .Answers<ScheduleChange, ScheduleReport>(
                async (call, change) => await ScheduleAsync(call, change.ApplyTo(await ScheduleAsync(call, null)))),
        new Route("GET volumes/{volume}/deleted?path", Role.Operator, "deleted", "What was deleted in a directory, the last first")
            .Answers(ListDeletedAsync),
        .. RestoreRoutes.All,
    ];

    private static Task<VolumeAnswer> KeepAsync(ApiCall call, Window window) =>
        window.Seconds > 0 && window.Seconds <= TreeHistory.WindowMax.TotalSeconds
            ? AskAsync(call, Request(call, VolumeAction.KeepHistory) with { HistorySeconds = window.Seconds })
            : throw ApiException.Invalid($"the past is kept for a second to {TreeHistory.WindowMax.Days} days");

    private static async Task<SnapshotList> ListAsync(ApiCall call)
    {
        var answer = await AskAsync(call, Request(call, VolumeAction.ListSnapshots));
        return new SnapshotList(answer.Snapshots!, answer.SnapshotBytes);
    }

    private static async Task<ScheduleReport> ScheduleAsync(ApiCall call, ScheduleReport? wanted) =>
        (await AskAsync(call, Request(call, VolumeAction.ScheduleSnapshots) with { Schedule = wanted })).Schedule!;

    private static async Task<IReadOnlyList<DeletedReport>> ListDeletedAsync(ApiCall call)
    {
        await FileVisit.Of(call).RequireReadableAsync(call["path"]);
        return (await AskAsync(call, Request(call, VolumeAction.ListDeleted) with { Path = call["path"] })).Deleted!;
    }
}

internal sealed record Window(long Seconds);
