using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Identity.Users;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>
/// Keeps ids retired across an import. An older file lacks the users and groups that were added or removed since, but their files are
/// still there.
/// </summary>
internal static class ImportedIds
{
    /// <summary>The document, with the ids that are retired here or that the import removes from a user or group.</summary>
    public static ClusterDocument Merge(ClusterDocument document, ControlView present)
    {
        string? Before(string key) => present.Values.GetValueOrDefault(key)?.Json;
        string? InFile(string key) => document.Values.GetValueOrDefault(key)?.ToJsonString();
        string? After(string key) => InFile(key) ?? Before(key);

        var (before, inFile, after) = (Read(Before), Read(InFile), Read(After));
        var gone = before.Retired.WithGone(before.Users, after.Users);
        var unnamed = before.Groups.Groups.Values.Except(after.Groups.Groups.Values);
        var nextGid = before.Groups.NextGid > after.Groups.NextGid ? before.Groups.NextGid : 0;
        var merged = new RetiredIds(
            gone.Uids.With(inFile.Retired.Uids.Others, inFile.Retired.Uids.Below),
            gone.Gids.With(inFile.Retired.Gids.Others.Concat(unnamed), Math.Max(inFile.Retired.Gids.Below, nextGid))).Format();
        return merged == after.Retired.Format()
            ? document
            : document with { Values = new Dictionary<string, JsonNode>(document.Values) { [RetiredIds.Key] = JsonNode.Parse(merged)! } };
    }

    private static (RetiredIds Retired, IReadOnlyList<UserRecord> Users, AdministrationRecord Groups) Read(Func<string, string?> valueOf)
    {
        var hasUsers = valueOf(UserDirectory.Key) is not null;
        return (
            ReadOr(valueOf(RetiredIds.Key), json => RetiredIds.Parse(json, hasUsers), RetiredIds.Parse(null, hasUsers)),
            ReadOr(valueOf(UserDirectory.Key), json => UserList.Parse(json).Users, []),
            ReadOr(valueOf(AdministrationRecord.Key), AdministrationStore.Parse, new AdministrationRecord()));
    }

    private static T ReadOr<T>(string? json, Func<string, T> parse, T absent)
    {
        try
        {
            return json is null ? absent : parse(json);
        }
        catch (JsonException)
        {
            // The file has been checked, so this value is in the control plane. An import is the way to replace it.
            return absent;
        }
    }
}
