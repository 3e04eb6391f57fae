using System.Text.Json;
using Gateway.Identity.Users;
using Gateway.Replication.Control;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Records;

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
            var known = ControlKeys.Of(key);
            if (known.Life == KeyLife.Presence) throw Wrong(key, "this key can only be written by a running process");

            try
            {
                known.Check(new CheckedValue(document.Cluster, key, key[known.Name.Length..], new(0, json.ToJsonString()), Source));
            }
            catch (JsonException error)
            {
                throw Wrong(key, JsonMistake.Describe(error, known.Type), error);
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

    public static void RequireCluster(CheckedValue one)
    {
        var record = one.Read(ClusterJson.Default.ClusterRecord);
        if (!record.IsSupported()) throw Wrong(one.Key, "its format is not supported by this version of nasgate");
        if (record.Cluster != one.Cluster) throw Wrong(one.Key, $"it belongs to cluster {record.Cluster}, but the file to {one.Cluster}");
    }

    public static void RequireUsers(CheckedValue one)
    {
        if (UserList.Parse(one.Value.Json).RepeatedNames() is [var name, ..])
            throw Wrong(one.Key, $"duplicate user name '{UserName.ForLog(name)}' (names are case-insensitive)");
    }

    public static void RequireVolume(CheckedValue one)
    {
        var record = VolumeRecords.Read(one.Name, one.Value);
        if (record.Members is not { Count: > 0 } || record.AllMembers().Any(member => string.IsNullOrEmpty(member.NodeId)))
            throw Wrong(one.Key, "it has no members, or a member without a name");
        if (record.Layout is { } layout && (!layout.Protection.IsValid || layout.Nodes is null
            || layout.Classes.Any(own => own is not { Protection.IsValid: true, Number: > 0 and <= ContentClass.NumberMax })
            || layout.Nodes.Any(node => string.IsNullOrEmpty(node?.Name) || node.Location is null || node.Weight <= 0)
            || layout.Nodes.DistinctBy(node => node.Name).Count() != layout.Nodes.Count
            || record.AllMembers().Any(member => layout.Find(member.NodeId) is null)))
        {
            throw Wrong(one.Key, "its layout has an invalid protection, or does not name each node once");
        }
    }

    private static StartException Wrong(string key, string problem, Exception? cause = null) =>
        new($"{key} in {Source}: {problem}", cause);
}
