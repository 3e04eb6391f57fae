using System.Net;
using Gateway.Cluster.Records;
using Gateway.Hosting.Logging;
using Gateway.Hosting.Nodes;
using Gateway.Network.Sockets;
using Gateway.Replication;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Settings;
using Gateway.Telemetry.Metrics;

namespace Gateway.Cli.Processes;

/// <summary><c>nasgate node</c>: runs one backend node until it is told to stop or its disk fails.</summary>
internal static class NodeProcess
{
    public static async Task<int> RunAsync(NodeOptions options, CancellationToken stop)
    {
        using var log = ProcessLog.Open(options.Process);
        var (id, data, time, loggers) = (options.Id, options.Process.DataDirectory, BootTimeProvider.Instance, log.Factory);
        using var host = new ProcessHost("Gateway.Hosting.NodeProcess", loggers, time);
        Log.Starting(host.Logger, "node", data, options.Listen.ToString());

        var tls = options.Certificates is { } files
            ? host.Add("link certificate", () => LinkCredentials.Open(files, LinkRole.Node, id, null, time, loggers))
            : null;
        var trust = host.Add("link trust", () => tls is null
            ? new LinkTrust(ClusterSecret.FromKey(LostSecret.LoadUnlessLost(options.Process.SecretFile, LostSecret.FindNodeData(data))))
            : new LinkTrust(tls.Value));
        var node = host.Add("node", () => new NodeHost(id, data, trust.Value, isPrivate: false, time, loggers))
            .FailsBy(node => node.Failed, Log.NodeFailed);
        var address = host.Add("node port", _ => node.Value.ListenAsync(options.Listen));
        host.Add("node metrics", () => new NodeMetrics(node.Value.Copies, time));
        host.Add("certificate metrics", () => new CertificateMetrics(() => trust.Value.Certificate, time));
        if (options.Process.MetricsPort is { } port)
            host.Add("metrics port", _ => MetricsEndpoint.ListenAsync(new IPEndPoint(options.Listen.Address, port), loggers));
        if (options.Control.Etcd is not null)
        {
            var control = host.Add("control plane", () => ClusterControl.Open(options.Control, data, trust.Value.Cluster, time, loggers));
            host.Add("registration", () => new NodeRegistration(
                control.Value, id, RecordOf(options, address.Value), data, host.Loops, host.Logger));
        }

        return await host.RunAsync(
            _ => Console.Out.WriteLineAsync($"nasgate: ready, node {id} on {address.Value}", CancellationToken.None), stop);
    }

    private static NodeRecord RecordOf(NodeOptions options, IPEndPoint listens) => new()
    {
        Address = $"{options.Advertise ?? new HostPort(listens)}",
        Witness = options.Witness,
        Location = options.Location,
        Weight = options.Weight,
    };
}
