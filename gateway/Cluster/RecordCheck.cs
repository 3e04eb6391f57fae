using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Gateway.Addresses;
using Gateway.Replication.Control;
using Gateway.Replication.Trays;
using Gateway.Users;
using Gateway.Users.Domains;

namespace Gateway.Cluster;

/// <summary>
/// Validates the values of a file before they are imported into a control plane. Gateways must be able to read the keys that they know.
/// Other keys may have any value.
/// </summary>
internal static class RecordCheck
{
    private const string Source = "the file";

    /// <exception cref="StartException">A value does not have the form that its key requires. The message names the key.</exception>
    public static void RequireReadable(ClusterDocument document)
    {
        foreach (var (key, json) in document.Values)
        {
            try
            {
                RequireReadable(document.Cluster, key, new ControlValue(0, json.ToJsonString()));
            }
            catch (JsonException error)
            {
                throw Wrong(key, JsonMistake.Describe(error, TypeOf(key)), error);
            }
            catch (ControlPlaneException error)
            {
                throw Wrong(key, error.InnerException is JsonException cause ? JsonMistake.Describe(cause) : error.Message, error);
            }
            catch (InvalidOperationException error)
            {
                // A text has an unpaired surrogate.
                throw Wrong(key, error.Message, error);
            }
        }
    }

    private static void RequireReadable(Guid cluster, string key, ControlValue value)
    {
        if (ClusterDocument.IsPresence(key)) throw Wrong(key, "this key can only be written by a running process");

        if (key == ClusterRecord.Key) RequireCluster(cluster, value);
        else if (key == ExportsRecord.Key) SharingRecords.ReadExports(value, Source);
        else if (key == SharesRecord.Key) SharingRecords.ReadShares(value, Source);
        else if (key == AddressRecord.Key) AddressRecords.Read(value, Source);
        else if (key == BalanceRecord.Key) BalanceRecord.Read(value, Source);
        else if (key == DiscoveryRecord.Key) DiscoveryRecord.Read(value, Source);
        else if (key == ClaimAccessRecord.Key) ClaimAccessRecord.Read(value, Source);
        else if (key == UserDirectory.Key) RequireUsers(value);
        else if (key == DomainRecord.Key) DomainRecord.Parse(value.Json);
        else if (key == SidAuthority.Key) SidAuthority.Parse(value.Json);
        else if (key == RetiredIds.Key) RetiredIds.Parse(value.Json, hasUsers: true);
        else if (key == AdministrationRecord.Key) Administration.Parse(value.Json);
        else RequireNamed(key, value);
    }

    private static void RequireNamed(string key, ControlValue value)
    {
        if (NameIn(key, RootRecord.Prefix) is not null) ClusterJson.Read(key, value, ClusterJson.Default.RootRecord, Source);
        else if (NameIn(key, VolumeRecords.Prefix) is { } volume) RequireVolume(volume, value);
        else if (NameIn(key, NodeRecord.Prefix) is { } node)
            NodeRegistry.PlaceOf(node, ClusterJson.Read(key, value, ClusterJson.Default.NodeRecord, Source));
    }

    private static void RequireCluster(Guid cluster, ControlValue value)
    {
        var record = ClusterJson.Read(ClusterRecord.Key, value, ClusterJson.Default.ClusterRecord, Source);
        if (!record.IsSupported()) throw Wrong(ClusterRecord.Key, "its format is not supported by this version of nasgate");
        if (record.Cluster != cluster) throw Wrong(ClusterRecord.Key, $"it belongs to cluster {record.Cluster}, but the file to {cluster}");
    }

    private static void RequireUsers(ControlValue value)
    {
        if (UserList.Parse(value.Json).RepeatedNames() is [var name, ..])
            throw Wrong(UserDirectory.Key, $"duplicate user name '{UserName.ForLog(name)}' (names are case-insensitive)");
    }

    private static void RequireVolume(string volume, ControlValue value)
    {
        var record = VolumeRecords.Read(volume, value);
        if (record.Members is not { Count: > 0 } || record.AllMembers().Any(member => string.IsNullOrEmpty(member.NodeId)))
            throw Wrong(VolumeRecords.Prefix + volume, "it has no members, or a member without a name");
        if (record.Layout is { } layout && (!layout.Protection.IsValid || layout.Nodes is null
            || layout.Classes.Any(own => own is not { Protection.IsValid: true, Number: > 0 and <= ContentClass.NumberMax })
            || layout.Nodes.Any(node => string.IsNullOrEmpty(node?.Name) || node.Location is null || node.Weight <= 0)
            || layout.Nodes.DistinctBy(node => node.Name).Count() != layout.Nodes.Count
            || record.AllMembers().Any(member => layout.Find(member.NodeId) is null)))
        {
            throw Wrong(VolumeRecords.Prefix + volume, "its layout has an invalid protection, or does not name each node once");
        }
    }

    private static JsonTypeInfo? TypeOf(string key) => key switch
    {
        UserDirectory.Key => UserJson.Default.UserList,
        RetiredIds.Key => UserJson.Default.RetiredIds,
        AdministrationRecord.Key => ClusterJson.TypeWithDefaults<AdministrationRecord>(),
        _ => null,
    };

    private static string? NameIn(string key, string prefix) =>
        key.StartsWith(prefix, StringComparison.Ordinal) ? key[prefix.Length..] : null;

    private static StartException Wrong(string key, string problem, Exception? cause = null) =>
        new($"{key} in {Source}: {problem}", cause);
}
