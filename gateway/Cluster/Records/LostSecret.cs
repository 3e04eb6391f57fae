using Gateway.Replication.Nodes;

namespace Gateway.Cluster.Records;

/// <summary>
/// Detects data whose secret is missing. The cluster's identity is derived from the secret (ADR 6), so a new one would not open the data,
/// and would be mistaken for the right one.
/// </summary>
internal static class LostSecret
{
    public const string Advice =
        "restore the file from a backup or another machine of the cluster, or specify --secret-file; "
        + "if it is permanently lost, run nasgate recover --new-secret";

    private static readonly EnumerationOptions Accessible = new();

    /// <summary>Describes the loss; null if the secret exists, or if there is no data.</summary>
    /// <param name="data">
    /// A directory with data, or null. It is looked for first, because a process that starts at the same time creates the secret first.
    /// </param>
    public static string? Describe(string secretFile, string? data) =>
        data is null || Path.Exists(secretFile) ? null : $"the secret file {secretFile} is missing, but {data} contains data";

    /// <summary>Reads the secret. Creates it only if there is no data.</summary>
    /// <inheritdoc cref="Describe" path="/param"/>
    /// <exception cref="StartException">The secret is lost, or cannot be created or read.</exception>
    public static byte[] LoadUnlessLost(string secretFile, string? data) =>
        Describe(secretFile, data) is { } loss ? throw new StartException($"{loss}: {Advice}") : SharedSecret.LoadOrCreate(secretFile);

    /// <summary>The directory of a node, if it has a copy of a volume.</summary>
    public static string? FindNodeData(string directory) =>
        Below(Path.Combine(directory, "volumes")).Any(copy => File.Exists(Path.Combine(copy, NodeStateFile.FileName))) ? directory : null;

    /// <summary>The directory of a gateway, if it has a control plane or the rows of a volume.</summary>
    public static string? FindGatewayData(string data)
    {
        var directory = Path.Combine(data, "gateway");
        var isUsed = File.Exists(Path.Combine(ClusterControl.DirectoryIn(data), "control.json"))
            || Below(Path.Combine(directory, "rows")).Any();
        return isUsed ? directory : null;
    }

    /// <summary>The directories of the nodes of <c>up</c> that have a copy of a volume, ordered by name.</summary>
    public static IEnumerable<string> FindOwnNodes(string data) => Below(data)
        .Where(path => Path.GetFileName(path) is ['n', 'o', 'd', 'e', >= '1' and <= '9', .. [] or [>= '0' and <= '9']])
        .Where(path => FindNodeData(path) is not null)
        .Order(StringComparer.Ordinal);

    /// <summary>A directory in which <c>up</c> has stored data.</summary>
    public static string? FindUpData(string data) => FindOwnNodes(data).FirstOrDefault() ?? FindGatewayData(data);

    // A new disk may be mounted there.
    private static IEnumerable<string> Below(string directory) => Directory.Exists(directory)
        ? Directory.EnumerateDirectories(directory, "*", Accessible).Where(path => Path.GetFileName(path) != "lost+found")
        : [];
}
