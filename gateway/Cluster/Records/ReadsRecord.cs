using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>Key <c>reads</c>: how all gateways make sure that a read is not stale.</summary>
internal sealed record ReadsRecord
{
    public const string Key = "reads";

    /// <summary>By a majority of the nodes, instead of the owner lease and the clock.</summary>
    public bool ByMajority { get; init; }

    /// <param name="value">Null if the key is absent.</param>
    /// <param name="source">Where the value is, for the message.</param>
    /// <exception cref="StartException">The value is not a valid record.</exception>
    public static ReadsRecord Read(ControlValue? value, string source = ClusterJson.ControlPlane) =>
        value is null ? new ReadsRecord() : ClusterJson.Read(Key, value, ClusterJson.TypeWithDefaults<ReadsRecord>(), source);
}
