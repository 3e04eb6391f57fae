using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Gateway.Cluster.Reports;
using Gateway.Hosting.Serving;
using Gateway.Network.Sockets;
using Gateway.Protocol.Portmap;
using Gateway.Settings;

namespace Gateway.Cli.Checks;

/// <summary>Checks the ports of a gateway.</summary>
internal static class PortChecks
{
    /// <summary>For a gateway that is not running yet.</summary>
    public static IEnumerable<Finding> Run(GatewayOptions options)
    {
        yield return Try(PortUse.Administration, IPAddress.Loopback, options.HttpPort);
        yield return Try(PortUse.Nfs, options.Listen, options.NfsPort);
        if (options.Smb.Port != 0) yield return Try(PortUse.Smb, options.Listen, options.Smb.Port, SmbOptions.StandardPort);
        if (options.Portmap == true) yield return Try(PortUse.Portmap, options.Listen, PortmapProtocol.Port);
        if (options.Process.MetricsPort is { } metrics) yield return Try(PortUse.Metrics, options.Listen, metrics);
        if (options.Https.Port != 0 && !IPAddress.IsLoopback(options.Listen))
            yield return Try(PortUse.Console, options.Listen, options.Https.Port, HttpsOptions.UsualPort);
    }

    /// <param name="running">The status of this machine's gateway, whose rights may differ from this command's. Null without one.</param>
    public static Finding CheckPortmap(GatewayOptions options, StatusReport? running)
    {
        if (running?.Loops?.FirstOrDefault(loop => loop is { Name: PortmapPresence.Work, FailingSince: not null }) is { } failing)
            return new(Verdict.Warning, "rpcbind", $"the gateway cannot {failing.Name}", failing.LastError);

        // Only a gateway that serves has tried.
        var isTaken = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(one => one.Port == PortmapProtocol.Port);
        if (running?.Volumes.Max(volume => volume.HasPortmap) ?? (isTaken || options.Portmap == true || PortmapPresence.CanAnswer(options)))
            return new(Verdict.Ok, "rpcbind", "a port mapper is available to NFS clients");
        if (running?.Volumes.Any(volume => volume.Nfs4Exports is not null) == true)
            return new(Verdict.Ok, "rpcbind", "no port mapper leads here, which only clients of NFS version 3 need");

        var (cause, help) = isTaken
            ? ("the port mapper does not lead to this gateway, so", "rpcinfo -p shows which server it lists, and the gateway's log why")
            : ("without a port mapper,", "sudo apt-get install rpcbind, or --portmap as root");
        return new(Verdict.Warning, "rpcbind", $"{cause} NFS clients must name the ports, and their locks stay local", help);
    }

    /// <param name="asked">Null if the gateway takes another port when the usual one is in use.</param>
    private static Finding Try(PortUse use, IPAddress address, int? asked, int usual = 0)
    {
        var port = asked ?? usual;
        try
        {
            use.Try(new IPEndPoint(address, port), SocketType.Stream);
            return new(Verdict.Ok, "port", $"{port} is free for {use.Purpose}");
        }
        catch (StartException error)
        {
            var isInUse = error.InnerException is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse };
            var verdict = asked is null ? Verdict.Warning : Verdict.Problem;
            return new(verdict, "port", error.Message, isInUse ? ShowListener(port) : null);
        }
    }

    /// <summary>The command that names the program on a port.</summary>
    public static string ShowListener(int port) => $"sudo ss -ltnp sport = :{port}";
}
