using Gateway.Cluster.Alerts;
using Gateway.Hosting.Serving;

namespace Gateway.Hosting.Monitoring;

/// <summary>Alerts for the shares and exports whose directory is missing, in the volumes that are served here.</summary>
internal static class MissingDirectories
{
    private const int AlertsMax = 100;

    public static async Task<Alert[]> FindAsync(FileServer server) =>
    [
        .. from missing in (await server.FindMissingFoldersAsync(CancellationToken.None)).Take(AlertsMax)
           let folder = missing.Folder
           select AlertRule.DirectoryMissing.Raise(
               $"{folder.Kind}/{folder.Name}", $"The directory of {folder.Kind} {folder.Name} {missing.Problem}",
               $"Clients cannot use it. {RemedyFor(folder)}, or choose another directory: nasgate {folder.Kind} set"),
    ];

    private static string RemedyFor(ServedFolder folder) =>
        folder.Directory.Split('/').SkipWhile(name => name != ".snapshots").ElementAtOrDefault(1) is { } snapshot
            ? $"Take the snapshot {snapshot} of {folder.Volume} again"
            : $"Create or restore /{folder.Directory.Trim('/')} in {folder.Volume}";
}
