using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Replication.Control;
using Gateway.Users.Domains;

namespace Gateway.Cluster;

/// <summary>Keeps what an older file must not undo: the ids of domains, and keys that the domain has got since.</summary>
internal static class ImportedDomain
{
    public static ClusterDocument Merge(ClusterDocument document, ControlView present)
    {
        if (document.Values.GetValueOrDefault(DomainRecord.Key) is not { } json || Read(present) is not { } now) return document;

        var file = DomainRecord.Parse(json.ToJsonString());
        var merged = file with { Former = [.. file.Former.Union(now.ListRanges().Where(range => range.Sid != file.Sid))] };
        if (now.Realm == file.Realm && now.Sid == file.Sid && ChangeOf(now) > ChangeOf(file))
            merged = merged with { Keys = now.Keys, Keytab = now.Keytab, Account = now.Account, Names = now.Names };

        var values = new Dictionary<string, JsonNode>(document.Values) { [DomainRecord.Key] = JsonNode.Parse(merged.ToJson())! };
        return document with { Values = values };
    }

    private static DateTimeOffset? ChangeOf(DomainRecord domain) => domain.Keys?.ListSets().Max(set => set.Since);

    private static DomainRecord? Read(ControlView present)
    {
        try
        {
            return present.Values.GetValueOrDefault(DomainRecord.Key) is { } value ? DomainRecord.Parse(value.Json) : null;
        }
        catch (JsonException)
        {
            // An import is the way to replace it.
            return null;
        }
    }
}
