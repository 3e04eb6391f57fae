using System.Text;
using System.Text.Json.Serialization;
using Gateway.Administration.Api.Files;
using Gateway.Administration.Operations;
using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Administration.Api.Resources;

/// <summary>Restores files.</summary>
internal static class RestoreRoutes
{
    // The preview is a route of its own. A gateway of an earlier version would ignore an option, and restore.
    public static IEnumerable<Route> All =>
    [
        new Route("POST volumes/{volume}/restore", Role.Operator, "restore", "Restore a path to a point in time, in place or as a copy")
            .Unaudited().Answers<Restore, Restored>(RestoreAsync),
        new Route("POST volumes/{volume}/restore/preview", Role.Operator, "restore", "Preview a restore without changing anything")
            .Unaudited().Answers<Restore, RestoreDifference>(async (call, restore) => Describe(call, await RunAsync(call, restore, true))),
    ];

    private static async Task<Restored> RestoreAsync(ApiCall call, Restore restore)
    {
        var done = await RunAsync(call, restore, isDryRun: false);
        var difference = Describe(call, done);
        return new Restored(done.Changes.Files, difference.At, DateTimeOffset.FromUnixTimeSeconds(done.Undo), difference);
    }

    private static async Task<RestoreResult> RunAsync(ApiCall call, Restore restore, bool isDryRun)
    {
        if (restore.Path.Length == 0) throw ApiException.Invalid("the path is missing; the whole volume is /");

        // A copy elsewhere would get around the permissions of the directories above it.
        var isAdministrator = call.Identity.Role == Role.Administrator;
        if (restore.To is not null && !isAdministrator) throw new ApiException(403, "only an administrator may restore to another path");
        if (restore is { To: not null, KeepPermissions: true }) throw ApiException.Invalid("a copy has no present permissions to keep");

        var order = new RestoreOrder(restore.Path, SecondOf(call, restore.At), restore.At, restore.To)
        {
            Tag = call.JobTag,
            IsDryRun = isDryRun,
            IsByRoot = isAdministrator,
            KeepsPermissions = restore.KeepPermissions,
        };
        if (call.Identity.Role < Role.Operator) order = await LimitToCallerAsync(call, order);
        return await call.Operations.Restores.RunAsync(call.RequireServedVolume(), order, Audit, call.Aborted);

        void Audit(RestoreResult done) => call.Gateway.Audit.Note(
            call.Identity.Origin, "restore", done.Status == FileStatus.Ok ? "ok" : "incomplete", $"{restore.Path} at {restore.At}",
            call["volume"], done.Path);
    }

    /// <summary>Null for the name of a snapshot, which may look like a time: <c>10m</c>, <c>today</c>.</summary>
    public static long? SecondOf(ApiCall call, string at) =>
        call.Tree.History!.Snapshots.Find(Encoding.UTF8.GetBytes(at)) is null
        && PointInTimeText.TryParseUtc(at, call.Gateway.Time, out var second)
            ? second
            : null;

    public static RestoreDifference Describe(ApiCall call, RestoreResult done)
    {
        var (changes, mask) = (done.Changes, new PathMask(call));
        var paths = changes.Paths.Select(one => new RestoredPath(one.Kind, Mask(one.Path))).Distinct();
        var (gainers, losers) = call.Operations.Permissions.NameAffected(changes);
        return new RestoreDifference(
            DateTimeOffset.FromUnixTimeSeconds(done.Second), done.Replaces, changes.CountOf(RestoreChange.Added),
            changes.CountOf(RestoreChange.Changed), changes.CountOf(RestoreChange.Removed), changes.SplitFiles, [.. paths],
            changes.CountOf(RestoreChange.Moved), changes.Permissions,
            [.. changes.PermissionPaths.Select(Mask).Distinct()], changes.Skipped, gainers, losers,
            [.. changes.ServedPaths.Select(Mask)], changes.Dropped, [.. changes.DroppedPaths.Select(Mask).Distinct()]);

        string Mask(string path) => mask.Apply(call["volume"], path);
    }

    /// <summary>Allows what a share would (ADR 45). Checks the way to the path, now and then; the file system checks the rest.</summary>
    private static async Task<RestoreOrder> LimitToCallerAsync(ApiCall call, RestoreOrder order)
    {
        var writable = SharedFolders.Of(call, call["volume"]).Writable;
        var visit = FileVisit.Of(call) with { Within = writable };
        if (writable.DepthOf(VolumePath.Split(order.Path)) < 0)
            throw new ApiException(403, $"{order.Path} is not in a share that can be changed", "download the earlier version instead");

        var now = await visit.WalkAsync(order.Path);
        if (now.Status is not (FileStatus.NoEntry or FileStatus.PathNotFound)) ApiException.Require(now.Status, order.Path);
        var at = order.Second is { } second ? PointInTimeText.Format(second) : order.Snapshot!;
        var then = await visit.At(at).WalkAsync(order.Path);
        if (then.Status is FileStatus.NoEntry or FileStatus.PathNotFound)
            throw new ApiException(404, $"{order.Path} did not exist at {at}", "choose another time");

        ApiException.Require(then.Status, order.Path);
        return order with { OnBehalfOf = visit.Caller };
    }
}

/// <param name="At">A time such as 2026-12-18T14:05:00Z, or the name of a snapshot.</param>
/// <param name="To">Restore to this path instead of in place.</param>
/// <param name="KeepPermissions">
/// Only names and content come back. A restore by a user or an operator always keeps the present permissions.
/// </param>
internal sealed record Restore(
    string Path, string At, string? To = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool KeepPermissions = false);

/// <param name="Files">All files and links below the path after the restore, changed or not.</param>
/// <param name="At">The time that was restored.</param>
/// <param name="Undo">A restore at this time undoes this one.</param>
/// <param name="Difference">What changed. Older gateways do not send it.</param>
internal sealed record Restored(long Files, DateTimeOffset At, DateTimeOffset Undo, RestoreDifference? Difference = null);

/// <summary>How many files and directories a restore adds, changes, removes and moves.</summary>
/// <param name="At">The time that is restored.</param>
/// <param name="Replaces">The path exists before the restore.</param>
/// <param name="Added">Files and directories that come back.</param>
/// <param name="Changed">Files and directories that get their earlier state.</param>
/// <param name="Removed">Files and directories that are removed.</param>
/// <param name="SplitFiles">Files that no longer share their content with a hard link outside the path.</param>
/// <param name="Paths">The first hundred paths of each kind.</param>
/// <param name="Moved">Directories that move back. Their contents are not counted.</param>
/// <param name="Permissions">Files and directories that get an earlier owner, group, mode or ACL.</param>
/// <param name="PermissionPaths">The first hundred paths that get earlier permissions.</param>
/// <param name="Skipped">Files and directories that are left as they are, because they are excluded from the history.</param>
/// <param name="Gainers">
/// Users and groups who get more from the earlier permissions of some path. The first hundred different changes count.
/// </param>
/// <param name="Losers">Users and groups who get less from the earlier permissions of some path.</param>
/// <param name="ServedPaths">Directories that are removed or moved, with a share or an export at or below them.</param>
/// <param name="Dropped">Files that are left as they are, because the history has dropped that version when space was short.</param>
/// <param name="DroppedPaths">The first hundred of these.</param>
internal sealed record RestoreDifference(
    DateTimeOffset At, bool Replaces, long Added, long Changed, long Removed, long SplitFiles, IReadOnlyList<RestoredPath> Paths,
    long Moved = 0, long Permissions = 0, IReadOnlyList<string>? PermissionPaths = null, long Skipped = 0,
    IReadOnlyList<string>? Gainers = null, IReadOnlyList<string>? Losers = null, IReadOnlyList<string>? ServedPaths = null,
    long Dropped = 0, IReadOnlyList<string>? DroppedPaths = null);

/// <param name="Change">What the restore does to the path.</param>
internal sealed record RestoredPath(RestoreChange Change, string Path);
