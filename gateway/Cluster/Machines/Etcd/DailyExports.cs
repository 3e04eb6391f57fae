using System.Globalization;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>One file of <c>cluster export</c> for each of the last days on which the machine ran. That of today is kept current.</summary>
internal static class DailyExports
{
    public const int FilesMax = 14;

    /// <exception cref="ControlPlaneException">etcd is unreachable.</exception>
    /// <exception cref="IOException">The disk is full or broken.</exception>
    public static async Task WriteAsync(EtcdSite site, IControlPlane control, CancellationToken cancellation)
    {
        var document = ClusterDocument.Of(site.Identity.Cluster, await control.ListAsync("", cancellation));
        var name = string.Create(CultureInfo.InvariantCulture, $"cluster-{site.Time.GetUtcNow():yyyy-MM-dd}.json");
        var today = Path.Combine(site.Directory.ExportDirectory, name);
        site.Directory.Replace(today, document.Format());
        foreach (var old in List(site.Directory).Where(file => file != today).Skip(FilesMax - 1)) File.Delete(old);
    }

    private static List<string> List(MachineDirectory directory) => Directory.Exists(directory.ExportDirectory)
        ? [.. Directory.EnumerateFiles(directory.ExportDirectory, "cluster-????-??-??.json").OrderDescending(StringComparer.Ordinal)]
        : [];
}
