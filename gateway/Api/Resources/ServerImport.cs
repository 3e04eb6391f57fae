using System.Diagnostics.CodeAnalysis;
using Gateway.Api.Files;
using Gateway.FileSystem;
using Gateway.Importing;
using Gateway.Nfs.Exports;
using Gateway.Operations;
using Gateway.Settings;
using Gateway.Smb.Trees;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Makes the shares and exports of another server. What exists is left alone, so it can be repeated.</summary>
[SuppressMessage("Maintainability", "CA1506", Justification = "Joins the shares and exports with the files.")]
internal sealed class ServerImport(ApiCall call, ImportRequest request, ImportedPeople lists, string[] root)
{
    private string Volume => call["volume"];

    public static async Task<ImportReport> RunAsync(ApiCall call, ImportRequest request)
    {
        List<ImportedItem> items = [.. SambaConfig.Read(request.SmbConf), .. ExportsFile.Read(request.Exports)];
        if (items.Count == 0) throw ApiException.Invalid("the files have no shares and no exports");
        if (request.Root is not (null or ['/', ..]))
            throw ApiException.Invalid("the root must be a path of the other server, such as /srv");

        call.RequireServedVolume();
        var root = request.Root is null ? FindRoot(items) : PathNames.Of(request.Root);
        var trustees = await Trustees.ReadAsync(call.Gateway, [], call.Aborted);
        var lists = new ImportedPeople(call, trustees, await ShareChanges.List.ListAsync(call));
        var import = new ServerImport(call, request, lists, root);
        var steps = new List<ImportStep>();
        foreach (var item in items) steps.Add(await import.RunAsync(item));
        call.Subject = string.Join(' ', steps.Where(step => step.State == ImportState.Made).Select(step => step.Name));
        return new ImportReport("/" + string.Join('/', root), steps);
    }

    /// <summary>The deepest directory that is above all.</summary>
    private static string[] FindRoot(List<ImportedItem> items) => items
        .Where(item => item.Refusal is null && item.Path.Length > 0).Select(item => PathNames.Of(item.Path).SkipLast(1).ToArray())
        .DefaultIfEmpty([]).Aggregate((one, other) => one[..one.AsSpan().CommonPrefixLength(other)]);

    private async Task<ImportStep> RunAsync(ImportedItem item)
    {
        var names = PathNames.Of(item.Path);
        if (!names.AsSpan().StartsWith(root) && item.Path.Length > 0) item.Refusal ??= $"{item.Path} is not below the root";
        var directory = item.Path.Length == 0 ? Share.HomesName : string.Join('/', names.Skip(root.Length));
        var state = ImportState.Skipped;
        try
        {
            if (item.Refusal is null) state = await MakeAsync(item, directory);
        }
        catch (OperationException error) when (error.Code != ErrorCode.Unavailable)
        {
            item.Refusal = error.Hint is null ? error.Message : $"{error.Message}; {error.Hint}";
        }
        catch (ApiException error) when (error.Status < 500)
        {
            item.Refusal = error.Message;
        }

        string[] problems = item.Refusal is null ? [.. item.Losses] : [item.Refusal, .. item.Losses];
        return new ImportStep(item.Kind, item.Name, item.Path, "/" + directory, state, [.. Describe(item)], problems, item.Notes);
    }

    private static IEnumerable<string> Describe(ImportedItem item)
    {
        (string Name, string Text)[] parts = item.Kind == ImportedItem.ExportKind
            ? [("clients", string.Join(' ', item.Clients.Select(ExportClientText.Format)))]
            :
            [
                ("options", ShareSettings.OptionsOf(item.Share)), ("write", Join(item.Write)), ("read", Join(item.Read)),
                ("denied", Join(item.Deny)),
            ];
        return parts.Where(part => part.Text.Length > 0).Select(part => $"{part.Name}: {part.Text}")
            .Concat(item.Protection?.Describe() ?? []);

        static string Join(List<string> names) =>
            string.Join(", ", names.Select(name => name == ImportedItem.Everyone ? "everyone" : name));
    }

    private async Task<ImportState> MakeAsync(ImportedItem item, string directory)
    {
        var isExport = item.Kind == ImportedItem.ExportKind;
        var exists = isExport
            ? (await ExportChanges.List.ListAsync(call)).Any(export => export.IsAt(item.Name))
            : (await ShareChanges.List.ListAsync(call)).Any(share => share.IsNamed(item.Name));
        if (exists) return ImportState.Exists;

        var export = item.ToExport() with { Volume = Volume, Directory = directory };
        item.Share = item.Share with { Name = ComposedLetters.Compose(item.Name), Volume = Volume, Directory = directory };
        var people = await lists.PlanAsync(item, directory);
        if (isExport) await ExportChanges.List.CheckNewAsync(call, export.Path, export);
        else await ShareChanges.List.CheckNewAsync(call, item.Name, item.Share);
        if (item.Losses.Count > 0 && !request.Force) return ImportState.Skipped;
        if (people is not null) lists.NoteListed(directory, item);
        if (isExport) item.Notes.Add("its clients can mount it, whatever the setting for NFS is");
        if (isExport && request.DryRun) item.Notes.AddRange(SharingReview.SharesAbove(export, await ShareChanges.List.ListAsync(call)));
        if (request.DryRun) return ImportState.New;

        await MakeDirectoriesAsync(directory);
        if (people is not null
            && await call.Operations.Permissions.ChangeAsync(Volume, directory, people, call.Aborted) is { Undo: { } undo })
        {
            item.Notes.Add($"nasgate permission restore has its earlier permissions at {PointInTimeText.Format(undo.ToUnixTimeSeconds())}");
        }

        item.Notes.AddRange(
            isExport ? (await ExportChanges.AddAsync(call, export)).Warnings : (await ShareChanges.AddAsync(call, item.Share)).Warnings);
        return ImportState.Made;
    }

    private async Task MakeDirectoriesAsync(string directory)
    {
        var (visit, names) = (FileVisit.Of(call), PathNames.Of(directory));
        for (var count = 1; count <= names.Length; count++)
        {
            var path = string.Join('/', names[..count]);
            if (await visit.LocateAsync(path) is not { Present: null } place) continue;

            var made = await visit.Tree.Inodes.MakeAsync(visit.Draft(place, InodeType.Directory), visit.Caller, call.Aborted);
            FileErrors.Require(made.Status, path);
        }
    }
}

/// <param name="Exports">The text of /etc/exports.</param>
/// <param name="SmbConf">The text of smb.conf.</param>
/// <param name="Root">The directory of the other server that is the root of the volume; null for the deepest one above all paths.</param>
/// <param name="Force">Also makes what loses a restriction.</param>
internal sealed record ImportRequest(
    string Exports = "", string SmbConf = "", string? Root = null, bool DryRun = false, bool Force = false);

internal sealed record ImportReport(string Root, IReadOnlyList<ImportStep> Items);

/// <param name="Problems">Why it is skipped, or which restrictions it loses by force.</param>
internal sealed record ImportStep(
    string Kind, string Name, string From, string Directory, ImportState State, IReadOnlyList<string> Details,
    IReadOnlyList<string> Problems, IReadOnlyList<string> Notes);

internal enum ImportState
{
    New,
    Made,
    Exists,
    Skipped,
}
