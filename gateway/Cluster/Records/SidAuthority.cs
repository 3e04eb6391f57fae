using System.Text.Json;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>
/// Key <c>sid-authority</c>: the id that the cluster had before it got a new secret. SIDs are derived from it, and the ACLs of files
/// contain them. With other SIDs, entries that deny access would no longer apply.
/// </summary>
internal static class SidAuthority
{
    public const string Key = "sid-authority";

    /// <summary>Null if the cluster has always had its secret.</summary>
    /// <exception cref="StartException">The value is not an id.</exception>
    public static async Task<Guid?> ReadAsync(IControlPlane control, CancellationToken cancellation) =>
        await control.ReadAsync(Key, cancellation) is { } value ? Parse(value.Json) : null;

    /// <exception cref="StartException">The value is not an id.</exception>
    public static Guid Parse(string json) =>
        ClusterDocument.ParseValue(Key, json) is var node && node.GetValueKind() == JsonValueKind.String
        && Guid.TryParse(node.GetValue<string>(), out var id)
            ? id
            : throw new StartException($"{Key} in the control plane is not a valid cluster ID");
}
