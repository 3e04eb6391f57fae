using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Records;

/// <summary>Finds the parts of a record that older gateways cannot read. They refuse a whole record for one unknown field.</summary>
internal static class RecordNeeds
{
    private static readonly FormatNeed EmptyList = new("an empty list of exports or shares", 3);
    private static readonly FormatNeed WebhookFormat = new("choosing the format of a webhook", 3);
    private static readonly FormatNeed SyslogCertificate = new("a client certificate for syslog", 3);
    private static readonly FormatNeed ProtectedExport = new("an export with Kerberos or TLS", 6);

    /// <summary>The fields of a share that format 1 does not have.</summary>
    private static readonly (string Field, string Default, FormatNeed Need)[] ShareFields =
    [
        ("followLinks", "true", new("a share that does not follow links", 2)),
        ("macModes", "false", new("the share option macmodes", 3)),
        ("bypassTraverse", "false", new("the share option bypasstraverse", 3)),
        ("guest", "false", new("a share for guests", 5)),
        ("guestWrite", "false", new("a share in which guests write", 5)),
        ("guestWriteOnly", "false", new("a share in which guests only write", 7)),
        ("perUser", "false", new("a share with a folder for each user", 5)),
        ("userQuota", "0", new("a quota for each user of a share", 5)),
    ];

    /// <summary>What a record needs after a change, and did not need before it.</summary>
    /// <param name="before">Null if the key is absent.</param>
    public static IEnumerable<FormatNeed> OfChange(string key, string? before, string after) => Of(key, after).Except(Of(key, before));

    /// <summary>Leaves out the newer fields of shares where they have their default.</summary>
    public static string WithoutNewDefaults(string shares)
    {
        var record = JsonNode.Parse(shares)!;
        foreach (var share in record[SharesRecord.Key]!.AsArray().OfType<JsonObject>())
        {
            foreach (var (field, usual, _) in ShareFields)
            {
                if (share[field]?.ToJsonString() == usual) share.Remove(field);
            }
        }

        return record.ToJsonString();
    }

    private static IEnumerable<FormatNeed> Of(string key, string? json)
    {
        if (Parse(json) is not { } record) yield break;

        if (key == AdministrationRecord.Key)
        {
            if (record.Any(field => field.Key is "domainRoles" or "domainFactors")) yield return DomainRecord.Need;
            if (record.ContainsKey("webhookFormat")) yield return WebhookFormat;
            if (record["syslog"] is JsonObject syslog && syslog.ContainsKey("certificate")) yield return SyslogCertificate;
        }
        else if (record[key] is JsonArray entries)
        {
            // Older gateways take an empty list for the default, which admits more clients.
            if (entries.Count == 0) yield return EmptyList;
            if (entries.OfType<JsonObject>().Any(IsProtected)) yield return ProtectedExport;
            foreach (var (field, _, need) in ShareFields)
            {
                if (entries.OfType<JsonObject>().Any(entry => entry.ContainsKey(field))) yield return need;
            }
        }
    }

    private static bool IsProtected(JsonObject export) => export.ContainsKey("security") || export.ContainsKey("tls");

    // A record that was written manually may be invalid. It is about to be replaced.
    private static JsonObject? Parse(string? json)
    {
        try
        {
            return json is null ? null : JsonNode.Parse(json, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
