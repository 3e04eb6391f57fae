using Gateway.Cluster.Backups;
using Gateway.Replication.Backups;
using Gateway.Settings;

namespace Gateway.Hosting.Following;

/// <summary>The options of <c>backup serve</c>.</summary>
/// <param name="Gateway">How it listens. Exports and shares come from the backup.</param>
/// <param name="Source">It is only read.</param>
internal sealed record SecondSiteOptions(GatewayOptions Gateway, IBackupTarget Source, RecoveryKey Key, PointChoice Choice)
{
    /// <summary>The absolute path of the directory that keeps the objects, and is read in place of the source; null for none.</summary>
    public string? Mirror { get; init; }

    /// <summary>Between two polls.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromMinutes(1);

    public string CacheDirectory => CachesIn(Gateway.Process.DataDirectory);

    /// <summary>Whether a second site has used the directory, and no gateway.</summary>
    public static bool HasOnlyCaches(string data) => Directory.Exists(CachesIn(data)) && !HasGateway(data);

    public static bool HasGateway(string data) =>
        File.Exists(CommonSettings.OwnSecretFile(data)) || Directory.Exists(Path.Join(data, "gateway"));

    private static string CachesIn(string data) => Path.Join(data, "second-site");
}
