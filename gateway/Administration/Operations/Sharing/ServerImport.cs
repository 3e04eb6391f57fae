using Gateway.Administration.Importing;
using Gateway.Administration.Operations.Grants;
using Gateway.Cluster.Records;
using Gateway.FileSystem;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Nfs.Exports;
using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Makes the shares and exports of another server. What exists is left alone, so it can be repeated.</summary>
internal sealed class ServerImport(GatewayParts gateway, FileTree tree, ImportRequest request, CancellationToken cancellation)
{
    private readonly ShareOperations _shares = new(gateway);
    private readonly ExportOperations _exports = new(gateway);

    /// <summary>How many shares and exports a dry run would have made so far.</summary>
    private readonly Dictionary<string, int> _planned = [];

    private string Volume { get; init; } = "";

    private string[] Root { get; init; } = [];

    private Caller Maker { get; init; }

    /// <param name="maker">Creates the directories that are missing.</param>
    public static async Task<ImportReport> RunAsync(
        GatewayParts gateway, string volume, ImportRequest request, Caller maker, CancellationToken cancellation)
    {
        List<ImportedItem> items = [.. SambaConfig.Read(request.SmbConf), .. ExportsFile.Read(request.Exports)];
        if (items.Count == 0) throw OperationException.Invalid("the files have no shares and no exports");
        if (request.Root is not (null or ['/', ..]))
            throw OperationException.Invalid("the root must be a path of the other server, such as /srv");

        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var root = request.Root is null ? FindRoot(items) : PathNames.Of(request.Root);
        var import = new ServerImport(gateway, tree, request, cancellation) { Volume = volume, Root = root, Maker = maker };
        var existing = (await import._shares.ListAsync(cancellation)).Where(share => share.Volume == volume).ToList();
        var people = new ImportedPeople(gateway, await Trustees.ReadAsync(gateway, [], cancellation), cancellation);
        var (served, written) = await import.ListDirectoriesAsync(items, existing);
        var lists = new ImportedFolders(gateway, tree, people, existing, served, written, cancellation);
        var steps = new List<ImportStep>();
        foreach (var item in items) steps.Add(await import.RunAsync(item, lists));
        return new ImportReport("/" + string.Join('/', root), steps) { Warnings = [.. import.ListBypasses(existing, steps)] };
    }

    private async Task<(HashSet<string> Served, HashSet<string> Written)> ListDirectoriesAsync(
        List<ImportedItem> items, List<ShareOptions> existing)
    {
        var here = (await _exports.ListAsync(cancellation)).Where(one => one.Volume == Volume).Select(one => one.Directory)
            .Concat(existing.Select(share => share.Directory)).Select(directory => string.Join('/', PathNames.Of(directory))).ToList();
        var there = items.FindAll(item => item.Refusal is null && IsBelowRoot(item));

        // The share and the export of the whole volume did not exist there.
        return (
            [.. here, .. there.Select(DirectoryOf)],
            [.. here.Where(directory => directory.Length > 0), .. there.Where(item => !item.Share.ReadOnly).Select(DirectoryOf)]);
    }

    // There, users reached only what a share had, and only by its rules.
    private IEnumerable<string> ListBypasses(List<ShareOptions> existing, List<ImportStep> steps)
    {
        var isOpen = tree.Security.Find(tree.Root.Number)?.ToList(tree.Sids).Entries.Any(entry => (entry.Bits & Permissions.Execute) != 0);
        return from share in existing
               where share.Directory.Length == 0 && isOpen == true && !steps.Exists(step => step.Name == share.Name)
               select $"the share {share.Name} has the whole volume, so users reach all that permissions allow there, also folders that "
                   + $"had no share or a read-only one; nasgate share remove {share.Name} ends that";
    }

    /// <summary>The deepest directory that is above all.</summary>
    private static string[] FindRoot(List<ImportedItem> items) => items
        .Where(item => item.Refusal is null && item.Path.Length > 0).Select(item => PathNames.Of(item.Path).SkipLast(1).ToArray())
        .DefaultIfEmpty([]).Aggregate((one, other) => one[..one.AsSpan().CommonPrefixLength(other)]);

    private bool IsBelowRoot(ImportedItem item) => item.Path.Length == 0 || PathNames.Of(item.Path).AsSpan().StartsWith(Root);

    private string DirectoryOf(ImportedItem item) =>
        item.Path.Length == 0 ? Share.HomesName : string.Join('/', PathNames.Of(item.Path).Skip(Root.Length));

    private async Task<ImportStep> RunAsync(ImportedItem item, ImportedFolders lists)
    {
        if (!IsBelowRoot(item)) item.Refusal ??= $"{item.Path} is not below the root";
        var directory = DirectoryOf(item);
        var state = ImportState.Skipped;
        try
        {
            if (item.Refusal is null) state = await MakeAsync(item, directory, lists);
        }
        catch (OperationException error) when (error.Code != ErrorCode.Unavailable)
        {
            item.Refusal = error.Hint is null ? error.Message : $"{error.Message}; {error.Hint}";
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

    private async Task<ImportState> MakeAsync(ImportedItem item, string directory, ImportedFolders lists)
    {
        var isExport = item.Kind == ImportedItem.ExportKind;
        var matches = isExport
            ? (await _exports.ListAsync(cancellation)).Select(export => export.IsAt(item.Name)).ToList()
            : [.. (await _shares.ListAsync(cancellation)).Select(share => share.IsNamed(item.Name))];
        if (matches.Contains(true)) return ImportState.Exists;
        if (matches.Count + _planned.GetValueOrDefault(item.Kind) >= AdministrationRecord.EntriesMax)
            throw OperationException.LimitExceeded(AdministrationRecord.EntriesMax, item.Kind + "s");

        var export = item.ToExport() with { Volume = Volume, Directory = directory };
        item.Share = item.Share with { Name = ComposedLetters.Compose(item.Name), Volume = Volume, Directory = directory };
        var people = await lists.PlanAsync(item);
        if (isExport) await _exports.PreviewNewAsync(export, cancellation);
        else await _shares.PreviewNewAsync(item.Share, cancellation);
        if (item.Losses.Count > 0 && !request.Force) return ImportState.Skipped;
        if (people is not null) lists.NoteListed(item);
        if (isExport) item.Notes.Add("its clients can mount it, whatever the setting for NFS is");
        if (isExport && request.DryRun) item.Notes.AddRange(SharingReview.SharesAbove(export, await _shares.ListAsync(cancellation)));
        if (request.DryRun)
        {
            _planned[item.Kind] = _planned.GetValueOrDefault(item.Kind) + 1;
            return ImportState.New;
        }

        await MakeDirectoriesAsync(directory);
        if (people is not null) await lists.ApplyAsync(item, people);
        item.Notes.AddRange(isExport
            ? (await _exports.AddAsync(export, cancellation)).Warnings
            : (await _shares.AddAsync(item.Share, cancellation)).Warnings);
        return ImportState.Made;
    }

    private async Task MakeDirectoriesAsync(string directory)
    {
        var names = VolumePath.Split(directory);
        for (var count = 1; count <= names.Length; count++)
        {
            var found = await tree.Paths.WalkAsync(tree.Root, names[..count], NameMatch.Exact, null, cancellation);
            var (status, above) = (found.Status, found.Directory);
            if (status == FileStatus.NoEntry)
            {
                var draft = new NewInode { Directory = above.Inode, Name = names[count - 1], Type = InodeType.Directory };
                status = (await tree.Inodes.MakeAsync(draft with { Uid = above.Uid, Gid = above.Gid }, Maker, cancellation)).Status;
            }

            FileErrors.Require(status, string.Join('/', PathNames.Of(directory)[..count]));
        }
    }
}

/// <param name="Exports">The text of /etc/exports.</param>
/// <param name="SmbConf">The text of smb.conf.</param>
/// <param name="Root">The directory of the other server that is the root of the volume. Null for the deepest one above all paths.</param>
/// <param name="DryRun">Only reports what would be made.</param>
/// <param name="Force">Also makes what loses a restriction.</param>
internal sealed record ImportRequest(
    string Exports = "", string SmbConf = "", string? Root = null, bool DryRun = false, bool Force = false);

/// <param name="Root">The directory of the other server that is the root of the volume.</param>
internal sealed record ImportReport(string Root, IReadOnlyList<ImportStep> Items)
{
    /// <summary>Ways by which users get around the imported rules. Gateways of earlier versions do not send it.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <param name="Kind">"share" or "export".</param>
/// <param name="Name">The name of the share, or the path of the export.</param>
/// <param name="From">Its directory on the other server.</param>
/// <param name="Directory">Its directory in the volume.</param>
/// <param name="State">"new" in a dry run for what would be made.</param>
/// <param name="Details">Its options, people or clients here.</param>
/// <param name="Problems">Why it is skipped, or which restrictions it loses by force.</param>
/// <param name="Notes">What is different here.</param>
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
