using Gateway.Administration.Api.Files;
using Gateway.Administration.Operations.History;
using Gateway.Cluster.Reports;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>The history and the snapshots of a volume.</summary>
internal static class HistoryRoutes
{
    public static IEnumerable<Route> All => Own.Select(route => route.AtOwner().FailsWith409());

    private static IEnumerable<Route> Own =>
    [
        new Route("PUT volumes/{volume}/history", Role.Administrator, "history on", "Enable history, or change its retention")
            .Does<Window>(EnableAsync),
        new Route("DELETE volumes/{volume}/history", Role.Administrator, "history off", "Disable history and free its space")
            .Does(call => call.Operations.History.SetAsync(call["volume"], null, call.Aborted)),
        new Route("POST volumes/{volume}/history/release", Role.Administrator, "history release", "Let the present history give way")
            .Does(call => call.Operations.History.ReleaseAsync(call["volume"], call.Aborted)),
        new Route("GET volumes/{volume}/exclusions", Role.Viewer, "history", "List the directories whose new files have no history")
            .Answers(ListExcludedAsync),
        new Route("PUT volumes/{volume}/exclusions?path", Role.Administrator, "history exclude", "Keep a directory out of the history")
            .Does(call => call.Operations.History.Exclusions.SetAsync(call["volume"], call["path"], excludes: true, call.Aborted)),
        new Route("DELETE volumes/{volume}/exclusions?path", Role.Administrator, "history include", "Keep a directory's history again")
            .Does(call => call.Operations.History.Exclusions.SetAsync(call["volume"], call["path"], excludes: false, call.Aborted)),
        new Route("GET volumes/{volume}/snapshots", Role.Viewer, "snapshot list", "List the snapshots, oldest first")
            .Answers(call => call.Operations.Snapshots.ListAsync(call["volume"], call.Aborted)),
        new Route("PUT volumes/{volume}/snapshots/{name}", Role.Operator, "snapshot add", "Take a snapshot")
            .Does(call => call.Operations.Snapshots.AddAsync(call["volume"], call["name"], call.Aborted)),
        new Route("DELETE volumes/{volume}/snapshots/{name}", Role.Administrator, "snapshot remove", "Delete a snapshot")
            .Does(call => call.Operations.Snapshots.RemoveAsync(call["volume"], call["name"], call.Aborted)),
        new Route("GET volumes/{volume}/schedule", Role.Viewer, "snapshot schedule", "Get the schedule of automatic snapshots")
            .Answers(GetScheduleAsync),
        new Route("PUT volumes/{volume}/schedule", Role.Administrator, "snapshot schedule", "Set the schedule of automatic snapshots")
            .Answers<ScheduleReport, ScheduleReport>(SetScheduleAsync),
        new Route("PATCH volumes/{volume}/schedule", Role.Administrator, "snapshot schedule", "Change only the counts that are given")
            .Answers<ScheduleChange, ScheduleReport>(
                async (call, change) => await SetScheduleAsync(call, change.ApplyTo(await GetScheduleAsync(call)))),
        new Route("GET volumes/{volume}/deleted?path", Role.Operator, "deleted", "List the deleted files of a directory, newest first")
            .Answers(ListDeletedAsync),
        .. RestoreRoutes.All,
    ];

    private static Task EnableAsync(ApiCall call, Window window) =>
        window.Seconds > 0 && window.Seconds <= TreeHistory.WindowMax.TotalSeconds
            ? call.Operations.History.SetAsync(call["volume"], TimeSpan.FromSeconds(window.Seconds), call.Aborted)
            : throw ApiException.Invalid($"the retention must be from 1 second to {TreeHistory.WindowMax.Days} days");

    private static async Task<ExclusionList> ListExcludedAsync(ApiCall call)
    {
        var (volume, mask) = (call.RequireServedVolume(), new PathMask(call));
        var paths = await call.Operations.History.Exclusions.ListAsync(volume, call.Aborted);
        return new([.. paths.Select(path => new Exclusion(mask.Apply(volume, path)))]);
    }

    private static Task<ScheduleReport> GetScheduleAsync(ApiCall call) =>
        call.Operations.Snapshots.GetScheduleAsync(call["volume"], call.Aborted);

    private static Task<ScheduleReport> SetScheduleAsync(ApiCall call, ScheduleReport wanted) =>
        call.Operations.Snapshots.SetScheduleAsync(call["volume"], wanted, call.Aborted);

    private static async Task<IReadOnlyList<DeletedReport>> ListDeletedAsync(ApiCall call)
    {
        await FileVisit.Of(call).RequireReadableAsync(call["path"]);
        return await call.Operations.History.ListDeletedAsync(call["volume"], call["path"], call.Aborted);
    }
}

/// <param name="Seconds">The retention of history, at least 1 second.</param>
internal sealed record Window(long Seconds);
