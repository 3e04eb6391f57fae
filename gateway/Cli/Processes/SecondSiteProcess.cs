using System.Net;
using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Extraction;
using Gateway.Hosting.Following;
using Gateway.Hosting.Logging;
using Gateway.Hosting.Serving;
using Gateway.Network.Sockets;
using Gateway.Replication.Backups;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Cli.Processes;

/// <summary><c>nasgate backup serve</c>: serves a backup read-only until told to stop. It has no nodes, API or console.</summary>
internal static class SecondSiteProcess
{
    /// <param name="stop">Stops the process cleanly.</param>
    /// <exception cref="BackupException">The backup cannot be read.</exception>
    public static async Task<int> RunAsync(SecondSiteOptions options, CancellationToken stop)
    {
        var gateway = options.Gateway;
        RequireApart(options);
        using var log = ProcessLog.Open(gateway.Process);
        using var host = new ProcessHost(GatewayProcess.LogCategory, log.Factory, gateway.Process.Time);
        Log.Starting(host.Logger, "second site", gateway.Process.DataDirectory, $"{gateway.Listen}:{gateway.NfsPort}");
        host.Add("caches", () => Lock(options.CacheDirectory));
        host.AddStep("check client ports", () => ClientPorts.Try(gateway, host.Logger));
        var site = host.Add("second site", stopping => SecondSite.LoadAsync(options, host.Loops, log.Factory, stopping));
        host.AddStep("serve volumes", stopping =>
        {
            site.Value.Server.Files.TlsIdentities = new NfsCertificates(
                gateway.NfsTls, site.Value.Secret, gateway.Process.Time, log.Factory.CreateLogger<NfsCertificates>())
            {
                Names = () => [Dns.GetHostName()],
            }.Choose;
            return site.Value.ServeAsync(stopping);
        });
        try
        {
            return await host.RunAsync(AnnounceAsync, stop);
        }
        catch (Exception error) when (error is LmdbException or DiskException or IOException or UnauthorizedAccessException)
        {
            throw new StartException(error.Message, error);
        }

        async Task AnnounceAsync(CancellationToken stopping)
        {
            await Console.Out.WriteLineAsync(string.Join('\n', Describe(site.Value, options)), CancellationToken.None);
            site.Value.Follow();
        }
    }

    // The rows have names and small files in clear.
    private static DirectoryLock Lock(string directory)
    {
        LinuxDisk.MakeDirectory(directory);
        if (OperatingSystem.IsLinux())
            File.SetUnixFileMode(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return DirectoryLock.TryTake(directory) ?? throw new StartException($"{directory} is in use by another process");
    }

    // Nothing may be written below the source, and a backup has nothing in clear.
    private static void RequireApart(SecondSiteOptions options)
    {
        var (source, data) = ((options.Source as DirectoryTarget)?.Location, options.Gateway.Process.DataDirectory);
        (string, string?, string?)[] pairs =
            [("--data", data, source), ("--mirror", options.Mirror, source), ("--data", data, options.Mirror)];
        foreach (var (option, inner, outer) in pairs)
        {
            if (inner is not null && outer is not null && IsWithin(inner, outer))
                throw OperationException.Invalid($"{option} must be outside of the backup in {outer}");
        }
    }

    // By identity where the directories exist, so that links do not matter.
    private static bool IsWithin(string inner, string outer)
    {
        if (!Directory.Exists(outer))
            return $"{inner}/".StartsWith($"{Path.TrimEndingDirectorySeparator(outer)}/", StringComparison.Ordinal);
        while (!Directory.Exists(inner)) inner = Path.GetDirectoryName(inner)!;
        return TargetDirectory.IsWithin(inner, outer);
    }

    private static IEnumerable<string> Describe(SecondSite site, SecondSiteOptions options)
    {
        var (files, protocols) = (site.Server.Files, site.Server.Files.Protocols!);
        var place = options.Gateway.Listen.IsAny ? OwnAddress.Of(options.Gateway) : options.Gateway.ReachedAt;
        var user = site.Server.Users.Known.Newest.Users.Values.Where(one => !one.Disabled).MinBy(one => one.Uid)?.Name ?? "USER";
        yield return $"nasgate: ready, serving {options.Mirror ?? options.Source.Location} read-only on {protocols.NfsAddress}";
        foreach (var (name, _, point) in site.Server.Served)
        {
            yield return "";
            var time = PointInTimeText.FormatPoint(point.Time);
            yield return $"Volume {name} as of {time}{(files.IsStopped(name) ? ", stopped" : "")}:";
            if (files.IsStopped(name)) continue;
            foreach (var path in files.PathsOf(name))
                yield return $"  {MountCommand.Nfs(place, path, protocols.IsInPortmap, MountCommand.ListProtected(files, name))}";
            foreach (var share in files.SharesOf(name))
                yield return $"  {MountCommand.Smb(place with { Port = protocols.SmbAddress!.Port }, share, user)}";
        }

        yield return "";
        foreach (var warning in site.ListWarnings()) yield return $"Warning: {warning}";
        yield return options.Choice.At is null ? "It follows the backup, about once a minute." : "It stays at this time.";
        if (IPAddress.IsLoopback(options.Gateway.Listen))
            yield return "Only this machine is served. To serve the network, add --listen 0.0.0.0.";
    }
}
