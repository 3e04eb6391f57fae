using System.Text.Json;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Recovery;

/// <summary>Decides which values of a control plane are of use without the cluster's secret. Keys that it does not know are not.</summary>
internal static class PublicValues
{
    /// <summary>What anyone with a node's disk may read. Users have no password, second factor or role in it.</summary>
    public static ControlValues Of(ControlValues values)
    {
        var open = values.Where(key => ControlKeys.Of(key).IsPublic);
        if (values.Find(UserDirectory.Key) is { } users)
        {
            var all = UserList.Parse(users.Json).Users;
            var list = new UserList([.. all.Select(user => user with { Secret = [], Factor = null, Role = default, RoleGivenAt = null })]);
            open = open.With(UserDirectory.Key, JsonSerializer.Serialize(list, UserJson.Default.UserList));
        }

        return open.With(AdministrationOf(values)).With(DomainOf(values));
    }

    /// <summary>The domain as after <c>domain leave</c>: files keep their owners when the cluster joins it again.</summary>
    public static ControlValues DomainOf(ControlValues values) => values.Find(DomainRecord.Key) is { } value
        ? ControlValues.None.With(DomainRecord.Key, (DomainRecord.Parse(value.Json).WithoutKeys() with { Cutoffs = null }).ToJson())
        : ControlValues.None;

    /// <summary>The administration without what has secrets: tokens, and the destinations of alerts and of the audit trail.</summary>
    public static ControlValues AdministrationOf(ControlValues values)
    {
        if (values.Find(AdministrationRecord.Key) is not { } value) return ControlValues.None;

        var known = AdministrationStore.Parse(value.Json);
        var kept = new AdministrationRecord
        {
            Groups = known.Groups,
            NextGid = known.NextGid,
            AuditsReads = known.AuditsReads,
            SecondFactor = known.SecondFactor,
        };
        var json = ClusterJson.Write(kept, ClusterJson.TypeWithDefaults<AdministrationRecord>());
        return ControlValues.None.With(AdministrationRecord.Key, json);
    }
}
