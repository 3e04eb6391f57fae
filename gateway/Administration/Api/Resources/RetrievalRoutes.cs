using Gateway.Administration.Operations.Backups;
using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Restores files from a backup into a served volume. They come with their owners and ACLs, so only administrators may.</summary>
internal static class RetrievalRoutes
{
    private const string Form = "POST volumes/{volume}/backups/{name}/retrieve";

    public static IEnumerable<Route> All =>
    [
        new Route(Form, Role.Administrator, "backup retrieve", "Restore a path from a backup into the volume, in place or as a copy")
            .AtOwner().Answers<Retrieve, Retrieved>((call, asked) => RunAsync(call, asked, isDryRun: false)),
        new Route($"{Form}/preview", Role.Administrator, "backup retrieve", "Preview a restore from a backup without changing anything")
            .AtOwner().Answers<Retrieve, Retrieved>((call, asked) => RunAsync(call, asked, isDryRun: true)),
    ];

    private static async Task<Retrieved> RunAsync(ApiCall call, Retrieve asked, bool isDryRun)
    {
        if (asked.Path.Length == 0) throw ApiException.Invalid("the path is missing; the whole volume is /");

        call.Subject = asked.To is null ? asked.Path : $"{asked.Path} to {asked.To}";
        var order = new RestoreOrder(asked.Path, Second: null, To: asked.To) { Tag = call.JobTag, IsDryRun = isDryRun };
        var (done, point, warnings, risks) =
            await call.Operations.Retrieval.RunAsync(call.RequireServedVolume(), call["name"], asked, order, Audit, call.Aborted);
        var changes = done.Changes;
        return new Retrieved(
            point, changes.Files, changes.ContentBytes, done.CanBeUndone ? DateTimeOffset.FromUnixTimeSeconds(done.Undo) : null,
            RestoreRoutes.Describe(call, done), changes.Absent, changes.AbsentPaths, warnings, risks);

        // As for a restore from the history, so that a search for the path finds both.
        void Audit(Retrieval found) => call.Gateway.Audit.Note(
            call.Identity.Origin, "restore", found.Result is { Status: FileStatus.Ok, Changes.Absent: 0 } ? "ok" : "incomplete",
            $"{asked.Path} from point {found.Point} of backup {call["name"]}", call["volume"], found.Result.Path);
    }
}

/// <summary>What a restore from a backup did, or would do.</summary>
/// <param name="Point">The id of the point.</param>
/// <param name="Files">The files and links that the point has below the path, changed or not.</param>
/// <param name="Bytes">The content that is copied from the backup.</param>
/// <param name="Undo">The history shows the state before at this time. Null for a preview, and without a history.</param>
/// <param name="Difference">What changes.</param>
/// <param name="Absent">Files that are not restored, because their content was left out of the backup or is damaged there.</param>
/// <param name="AbsentPaths">The first hundred of them.</param>
/// <param name="Warnings">What is known about the point.</param>
/// <param name="Risks">Access that grows, or a loss that cannot be undone. With any, the restore needs acceptRisks.</param>
internal sealed record Retrieved(
    string Point, long Files, long Bytes, DateTimeOffset? Undo, RestoreDifference Difference, long Absent,
    IReadOnlyList<string> AbsentPaths, IReadOnlyList<string> Warnings, IReadOnlyList<string> Risks);
