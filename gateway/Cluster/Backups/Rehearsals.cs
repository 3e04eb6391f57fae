using System.Text.Json.Nodes;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Identity.Users.Domains;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Backups;

/// <summary>
/// A restored site may be a test on the network of the real one. So it does not get the values by which it would write to the backups, take
/// addresses or the name, send alerts, or change the keys in the domain, until it is resumed.
/// </summary>
internal static class Rehearsals
{
    /// <summary>The fields of the administration's record that make a gateway contact a server.</summary>
    private static readonly string[] Destinations = ["mail", "webhook", "webhookFormat", "syslog"];

    public static (ControlValues Live, JsonObject Withheld) Withhold(ControlValues values)
    {
        var discovery = DiscoveryRecord.Read(values.Find(DiscoveryRecord.Key));
        var withheld = values.Where(key => key is ControlKeys.Backups or ServiceAddressRecord.Key or DomainRecord.Key).ToJson();
        withheld[DiscoveryRecord.Key] = new JsonObject { ["on"] = discovery.On };
        var live = values.Where(key => key is not (ControlKeys.Backups or ServiceAddressRecord.Key)).With(PublicValues.DomainOf(values))
            .With(DiscoveryRecord.Key, ClusterJson.Write(discovery with { On = false }, ClusterJson.TypeWithDefaults<DiscoveryRecord>()));
        if (values.All.GetValueOrDefault(AdministrationRecord.Key)?.DeepClone() is not JsonObject administration) return (live, withheld);
        var destinations = new JsonObject();
        foreach (var name in Destinations)
        {
            if (administration[name] is { } value && administration.Remove(name)) destinations[name] = value;
        }

        withheld[AdministrationRecord.Key] = destinations;
        return (live.With(AdministrationRecord.Key, administration.ToJsonString()), withheld);
    }

    /// <summary>Gives the values back. What was set during the rehearsal stays. It can be repeated after an interruption.</summary>
    /// <returns>False if the site is no rehearsal.</returns>
    public static async Task<bool> ResumeAsync(IControlPlane control, CancellationToken cancellation)
    {
        if (await RestoredRecord.In(control).FindAsync(cancellation) is not { Withheld: { } withheld }) return false;
        foreach (var (key, value) in withheld)
        {
            while (await control.ReadAsync(key, cancellation) is var present && Merge(key, present, value!.AsObject()) is { } json
                && await control.CompareAndSetAsync(key, present?.Version ?? 0, json, cancellation) is null)
            {
            }
        }

        await RestoredRecord.In(control).ChangeAsync(
            known => known is null ? null : (known with { Withheld = null }).UnlessDone(), cancellation);
        return true;
    }

    private static bool HasKeys(DomainRecord domain) => domain.ToJson() != domain.WithoutKeys().ToJson();

    // Null if the present value stays.
    private static string? Merge(string key, ControlValue? present, JsonObject withheld)
    {
        if (present is null) return withheld.ToJsonString();
        var merged = JsonNode.Parse(present.Json)!.AsObject();
        if (key == DomainRecord.Key) return HasKeys(DomainRecord.Parse(present.Json)) ? null : withheld.ToJsonString();
        if (key is not (DiscoveryRecord.Key or AdministrationRecord.Key)) return null;
        foreach (var (name, value) in withheld.Where(field => key == DiscoveryRecord.Key || merged[field.Key] is null))
            merged[name] = value?.DeepClone();
        return merged.ToJsonString();
    }
}
