using Gateway.Replication.Offline;

namespace Gateway.Cluster.Extraction;

/// <summary>Finds the copy to extract. Nodes know volumes by id only: the names are in the control plane.</summary>
internal static class VolumeChoice
{
    /// <param name="volume">The id or its beginning; null if the node has one volume.</param>
    /// <returns>The directory of the copy.</returns>
    public static string Find(string directory, IReadOnlyList<string> copies, string? volume)
    {
        if (copies.Count == 0)
            throw new OperationException(ErrorCode.NotFound, $"{directory} holds no volume of a node{Suggest(directory)}");

        var matches = copies.Where(copy => Path.GetFileName(copy).StartsWith(volume ?? "", StringComparison.OrdinalIgnoreCase)).ToList();
        if (matches is [var only]) return only;

        var advice = $"nodes know only ids, so give --volume one of {string.Join(", ", copies.Select(Path.GetFileName))}";
        throw matches.Count == 0
            ? new OperationException(ErrorCode.NotFound, $"{directory} has no volume '{volume}'; {advice}")
            : new OperationException(ErrorCode.Invalid, $"{directory} has several volumes; {advice}");
    }

    // The data directory of `up` has its nodes one level down.
    private static string Suggest(string directory)
    {
        var nodes = Directory.EnumerateDirectories(directory, "node*").Where(node => OfflineNode.FindCopies(node).Count > 0);
        return nodes.Order(StringComparer.Ordinal).FirstOrDefault() is { } first ? $"; did you mean {first}?" : "";
    }
}
