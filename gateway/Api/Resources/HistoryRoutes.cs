using Gateway.Admin;
using Gateway.FileSystem.Past;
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
        new Route("GET volumes/{volume}/deleted?path", Role.Operator, "deleted", "What was deleted in a directory, the last first")
            .Answers(async call => (await AskAsync(call, Request(call, VolumeAction.ListDeleted) with { Path = call["path"] })).Deleted!),
        new Route("POST volumes/{volume}/restore", Role.Operator, "restore", "Make a path what it was, or put a copy of that elsewhere")
            .Unaudited().Answers<Restore, Restored>(RestoreAsync),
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

    private static async Task<Restored> RestoreAsync(ApiCall call, Restore restore)
    {
        if (restore.Path.Length == 0) throw ApiException.Invalid("the path is missing; the whole volume is /");

        // A copy elsewhere would get around the permissions of the directories above it.
        if (restore.To is not null && call.Identity.Role < Role.Administrator)
            throw new ApiException(403, "only an administrator may restore to another path");

        var wanted = TimeName.TryParse(System.Text.Encoding.UTF8.GetBytes(restore.At), out var second)
            ? new RestoreRequest(restore.Path, second, null, restore.To)
            : new RestoreRequest(restore.Path, null, restore.At, restore.To);
        var done = (await AskAsync(call, Request(call, VolumeAction.Restore) with { Restore = wanted })).Restored!;
        var changed = "/" + (restore.To ?? restore.Path).Trim('/');
        call.Gateway.Audit.Note(call.Identity.Origin, "restore", "ok", $"{restore.Path} at {restore.At}", call["volume"], changed);
        return new Restored(done.Files, DateTimeOffset.FromUnixTimeSeconds(done.At), DateTimeOffset.FromUnixTimeSeconds(done.Undo));
    }
}

internal sealed record Window(long Seconds);

/// <param name="Bytes">The content that only snapshots need.</param>
internal sealed record SnapshotList(IReadOnlyList<SnapshotReport> Items, long Bytes);

/// <param name="At">A time such as 2026-12-18T14:05:00Z, or the name of a snapshot.</param>
internal sealed record Restore(string Path, string At, string? To = null);

/// <param name="Undo">A restore at this time brings back what was replaced.</param>
internal sealed record Restored(long Files, DateTimeOffset At, DateTimeOffset Undo);
