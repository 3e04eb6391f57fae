using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Hosting;
using Gateway.Replication.Store;

namespace Gateway.Administration.Operations.Backups;

/// <summary>The directories whose content all backups of a volume leave out.</summary>
internal sealed class BackupExclusions(GatewayParts gateway)
{
    /// <summary>An older gateway could not continue the backup.</summary>
    private static readonly FormatNeed Need = new("a directory that is left out of the backup", 11);

    public async Task<List<string>> ListAsync(string volume, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        using var rows = tree.Store.OpenSnapshot();
        return BackupExclusionRows.ListPaths(rows);
    }

    public async Task SetAsync(string volume, string path, bool excludes, CancellationToken cancellation)
    {
        // A forgotten parameter must not leave out everything.
        if (path.Length == 0) throw OperationException.Invalid("the path is missing; the whole volume is /");
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var found = await tree.Paths.WalkAsync(tree.Root, VolumePath.Split(path), NameMatch.Exact, null, cancellation);
        FileErrors.Require(found.Status, path);
        if (found.Attributes.Type != InodeType.Directory) throw OperationException.Invalid($"{PlainText.Of(path)} is not a directory");
        if (excludes)
        {
            await gateway.Formats.RequireAsync(Need, cancellation);
            await gateway.Formats.RaiseAsync(gateway.Control, Need, cancellation);
        }

        OperationException? refusal = null;
        var change = new RowsMutation(rows => refusal = Change(rows, found.Attributes.Inode.Number, PlainText.Of(path), excludes));
        FileErrors.Require(StoreStatus.Of(await tree.Store.ExecuteAsync(change, cancellation)), path);
        if (refusal is not null) throw refusal;
    }

    private static OperationException? Change(MutationContext rows, ulong directory, string path, bool excludes)
    {
        var all = BackupExclusionRows.List(rows);
        if (Ancestors.Attached(rows, directory).Skip(1).FirstOrDefault(one => all.Contains(one.Number)).Number is not 0 and var above)
            return OperationException.Conflict($"{path} is left out with {PlainText.Of(InodePath.Of(rows, above))}");
        if (all.Contains(directory) == excludes)
            return excludes ? null : OperationException.Conflict($"{path} is not left out", "see nasgate backup exclusions");
        if (excludes && all.Count >= BackupExclusionRows.DirectoriesMax)
            return OperationException.LimitExceeded(BackupExclusionRows.DirectoriesMax, "directories that are left out");

        BackupExclusionRows.Put(rows, excludes ? [.. all, directory] : all.FindAll(one => one != directory));
        return null;
    }
}

/// <param name="Path">A directory whose content the backups leave out.</param>
internal sealed record BackupExclusion(string Path);

/// <param name="Items">Ordered by path.</param>
internal sealed record BackupExclusionList(IReadOnlyList<BackupExclusion> Items);
