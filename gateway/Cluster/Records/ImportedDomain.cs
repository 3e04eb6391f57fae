using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>Keeps what an older file must not undo: the ids of domains, and keys that the domain has got since.</summary>
internal static class ImportedDomain
{
    public static ClusterDocument Merge(ClusterDocument document, ControlView present)
    {
        if (document.Values.GetValueOrDefault(DomainRecord.Key) is not { } json || Read(present) is not { } now) return document;

        var file = DomainRecord.Parse(json.ToJsonString());
        var ranges = file.ListRanges().Concat(now.ListRanges()).ToList();
        var merged = file with
        {
            ComputersAreEveryone = file.ComputersAreEveryone ?? (now.Sid == file.Sid ? now.ComputersAreEveryone : null),
            Slices = SlicesOf(ranges.Where(range => range.Sid == file.Sid)),
            Former =
            [
                .. ranges.Where(range => range.Sid != file.Sid).GroupBy(range => range with { Slices = null })
                    .Select(same => same.Key with { Slices = SlicesOf(same) }),
            ],
        };
        if (!DomainRange.AreValid(merged.ListRanges())) throw Contradiction();
        if (now.Realm == file.Realm && now.Sid == file.Sid && ChangeOf(now) > ChangeOf(file))
            merged = merged with { Keys = now.Keys, Keytab = now.Keytab, Account = now.Account, Names = now.Names };

        var values = new Dictionary<string, JsonNode>(document.Values) { [DomainRecord.Key] = JsonNode.Parse(merged.ToJson())! };
        return document with { Values = values };
    }

    private static Dictionary<uint, uint>? SlicesOf(IEnumerable<DomainRange> ranges)
    {
        var slices = new Dictionary<uint, uint>();
        foreach (var (rid, id) in ranges.SelectMany(range => range.ListSlices()).Distinct())
        {
            if (!slices.TryAdd(rid, id)) throw Contradiction();
        }

        return slices.Count == 0 ? null : slices;
    }

    private static StartException Contradiction() => new(
        "the file and the cluster disagree about the ids of high RIDs: nothing was changed; remove domain from the file to go on");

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
