using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.History;

/// <summary>The directories whose new files have no history.</summary>
internal sealed class HistoryExclusions(GatewayParts gateway)
{
    private static readonly FormatNeed Need = new("a directory without history", 7);

    public async Task<IEnumerable<string>> ListAsync(string volume, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        return [.. tree.History!.ListExcluded().Select(directory => tree.Paths.TextOf(directory)).Order(StringComparer.Ordinal)];
    }

    public async Task SetAsync(string volume, string path, bool excludes, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var found = await tree.Paths.WalkAsync(tree.Root, VolumePath.Split(path), NameMatch.Exact, null, cancellation);
        FileErrors.Require(found.Status, path);
        if (excludes)
        {
            // An older version would move files without noting it, and a later one would then free what their history needs.
            await gateway.Formats.RequireAsync(Need, cancellation);
            await gateway.Formats.RaiseAsync(gateway.Control, Need, cancellation);
        }

        var (status, outcome) = await tree.History!.ExcludeAsync(found.Attributes.Inode, excludes);
        HistoryErrors.RequireChanged(volume, status);
        if (outcome != ExclusionOutcome.Ok) throw Explain(outcome, volume, PlainText.Of(path));
    }

    private static OperationException Explain(ExclusionOutcome outcome, string volume, string path) => outcome switch
    {
        ExclusionOutcome.NotDirectory =>
            new(ErrorCode.Invalid, $"{path} is not a directory", "a file gets a history when it is moved out of the excluded directory"),
        ExclusionOutcome.NotExcluded => OperationException.Conflict($"{path} is not excluded", "'nasgate history' lists those that are"),
        ExclusionOutcome.BelowAnother =>
            OperationException.Conflict($"{path} is excluded with a directory above it", "'nasgate history' lists that one"),
        ExclusionOutcome.Reserved =>
            OperationException.Conflict("the whole volume and claims cannot be excluded", "for a volume, use 'nasgate history off'"),
        ExclusionOutcome.TooMany => OperationException.LimitExceeded(ExclusionRows.DirectoriesMax, "excluded directories"),
        _ => HistoryErrors.Disabled(volume),
    };
}

/// <param name="Path">A directory whose new files have no history.</param>
internal sealed record Exclusion(string Path);

/// <param name="Items">Ordered by path.</param>
internal sealed record ExclusionList(IReadOnlyList<Exclusion> Items);
