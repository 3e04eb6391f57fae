using System.Text.Json;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Nfs.Exports;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Settings;

namespace Gateway.Hosting.Following;

/// <summary>Who may use a second site, by the records in its backup. The default admits nobody.</summary>
internal sealed record SiteSettings
{
    public IReadOnlyList<ExportOptions> Exports { get; private init; } = [];

    public IReadOnlyList<ShareOptions> Shares { get; private init; } = [];

    public IReadOnlySet<string> Stopped { get; private init; } = new HashSet<string>();

    public ClaimExports Claims { get; private init; } = ClaimExports.None;

    public IReadOnlyDictionary<string, uint> Groups { get; private init; } = new Dictionary<string, uint>();

    /// <inheritdoc cref="GatewayOptions.SidAuthority"/>
    public Guid? Authority { get; private init; }

    /// <summary>The list of users. A missing one is an empty one, because a directory keeps its last list if the value goes.</summary>
    public string Users { get; private init; } = JsonSerializer.Serialize(new UserList([]), UserJson.Default.UserList);

    /// <summary>The record of the domain without its keys; null if there is none.</summary>
    public string? Domain { get; private init; }

    /// <exception cref="StartException">A value cannot be read.</exception>
    public static SiteSettings Read(SavedRecords saved, ClusterSecret secret)
    {
        try
        {
            return Read(new RestoredValues(saved, secret.Cluster, secret, []).MakeSettings());
        }
        catch (Exception error) when (error is ControlPlaneException or JsonException)
        {
            throw new StartException(error.Message, error);
        }
    }

    // Without a list of exports or shares, the first site has the defaults: other ones from its configuration are in the records.
    private static SiteSettings Read(ControlValues values)
    {
        if (values.Find(ClusterRecord.Key) is not { } cluster
            || !ClusterJson.Read(ClusterRecord.Key, cluster, ClusterJson.Default.ClusterRecord).IsSupported())
        {
            throw new StartException("the records of the cluster are damaged, or need a newer version of Nasgate");
        }

        var users = values.Find(UserDirectory.Key)?.Json ?? new SiteSettings().Users;
        _ = UserList.Parse(users);
        return new SiteSettings
        {
            Exports = values.Find(ExportsRecord.Key) is { } exports
                ? SharingRecords.ReadExports(exports)
                : [ExportOptions.Default(GatewayOptions.FirstVolume)],
            Shares = values.Find(SharesRecord.Key) is { } shares ? SharingRecords.ReadShares(shares) : ShareSettings.Default,
            Stopped = values.All.Keys.Where(key => key.StartsWith(StoppedVolumes.Prefix, StringComparison.Ordinal))
                .Select(key => key[StoppedVolumes.Prefix.Length..]).ToHashSet(),
            Claims = new ClaimExports(ClaimAccessRecord.Read(values.Find(ClaimAccessRecord.Key)).ListAddresses()),
            Groups = AdministrationStore.Read(values.Find(AdministrationRecord.Key)).Groups,
            Authority = values.Find(SidAuthority.Key) is { } authority ? SidAuthority.Parse(authority.Json) : null,
            Users = users,
            Domain = values.Find(DomainRecord.Key)?.Json,
        };
    }
}
