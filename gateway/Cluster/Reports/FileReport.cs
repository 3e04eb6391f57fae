using Gateway.FileSystem;
using Gateway.FileSystem.Data;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Upkeep;

namespace Gateway.Cluster.Reports;

/// <summary>The content of one file, and which nodes have it.</summary>
internal sealed record FileReport
{
    /// <summary>"file", "link" (its target counts as content) or "special" (a device, socket or pipe, which has no content).</summary>
    public required string Type { get; init; }

    /// <summary>The size of the file.</summary>
    public required long Bytes { get; init; }

    /// <summary>
    /// The hash of the content that was committed when the verification began. Null if the content was changed meanwhile, could not
    /// be read, or has more than 64 GiB of holes. The copies are compared in any case.
    /// </summary>
    public string? Sha256 { get; init; }

    /// <summary>All data nodes have this content.</summary>
    public required bool Equal { get; init; }

    /// <summary>The copy of each node.</summary>
    public required IReadOnlyList<FileCopyReport> Copies { get; init; }

    /// <param name="digest">SHA-256 of the content.</param>
    /// <param name="result">The verification of everything that holds the content.</param>
    /// <param name="nodes">The nodes that store any of it.</param>
    /// <param name="isSpread">No node needs to have the whole file, so none gets its hash.</param>
    public static FileReport Of(
        CommittedContent content, byte[]? digest, VerifyResult result, IEnumerable<NodeStanding> nodes, bool isSpread = false)
    {
        var sha256 = digest is null ? null : Convert.ToHexStringLower(digest);
        return new FileReport
        {
            Type = content.Type switch { InodeType.File => "file", InodeType.SymbolicLink => "link", _ => "special" },
            Bytes = content.Size,
            Sha256 = sha256,
            Equal = result.Clean,
            Copies = [.. nodes.Where(node => !node.IsLearner).Select(node => FileCopyReport.Of(node, isSpread ? null : sha256, result))],
        };
    }
}

/// <summary>One node's copy of a file.</summary>
/// <param name="State">
/// "equal", "differs" (parts of the copy are missing, damaged or different; the differences say which), "unknown" (the node does
/// not answer) or "witness" (it keeps only what is in the journal, and that is equal).
/// </param>
/// <param name="Sha256">The hash of the content on this node, if it is complete and intact.</param>
internal sealed record FileCopyReport(string Node, string State, string? Sha256)
{
    public static FileCopyReport Of(NodeStanding node, string? sha256, VerifyResult result)
    {
        var found = result.Differences.Where(difference => difference.Node == node.Node).ToList();
        if (found.Exists(difference => difference.What == "node")) return new FileCopyReport(node.Node, "unknown", null);
        if (found.Count != 0) return new FileCopyReport(node.Node, "differs", null);
        return node.IsWitness ? new FileCopyReport(node.Node, "witness", null) : new FileCopyReport(node.Node, "equal", sha256);
    }
}
