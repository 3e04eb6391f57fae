using Gateway.Hosting.Logging;
using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Csi.Node;
using Gateway.Kubernetes.Services;

namespace Gateway.Cli.Processes;

/// <param name="Machine">The name of the Kubernetes Node.</param>
/// <param name="RegistrationSocket">Null if something else registers the plugin.</param>
/// <param name="ServiceNamespace">Where the Services of the volumes are; null for a plugin that only mounts.</param>
internal sealed record CsiNodeOptions(string Machine, string? RegistrationSocket, string? ServiceNamespace, int? LockRelayPort);

/// <summary><c>nasgate csi node</c>: mounts claims on one machine, and helps its kernel to follow a failover.</summary>
internal static class CsiNodeProcess
{
    public static async Task<int> RunAsync(CsiOptions driver, CsiNodeOptions options, CancellationToken stop)
    {
        using var log = ProcessLog.OpenWithoutFiles(driver.LogLevel, driver.LogOutput);
        var (time, loggers) = (TimeProvider.System, log.Factory);
        using var host = new ProcessHost("Gateway.Csi.Node", loggers, time);
        if (options.ServiceNamespace is { } space)
        {
            var api = host.Add("Kubernetes API", KubernetesApi.Connect);
            var routes = host.Add("services", () => new ServiceRoutes(api.Value, space, host.Loops, host.Logger));
            host.Add("stale connections", () => new StaleConnections(routes.Value, host.Loops, host.Logger));
            host.Add("lease", () => new MachineLease(api.Value, KubernetesApi.OwnNamespace, options.Machine, host.Loops, host.Logger));
            if (options.LockRelayPort is { } port) host.Add("lock relay", () => new GrantRelayPort(routes.Value, port, time, loggers));
        }

        host.Add("socket", _ => CsiServer.ListenAsync(
            driver.Socket, driver.DriverName, new CsiNode(options.Machine, new LinuxMounts(), time), loggers));
        if (options.RegistrationSocket is { } socket)
        {
            host.Add("registration", _ => KubeletRegistration.ListenAsync(socket, driver, host.Logger))
                .FailsBy(registration => registration.Refused, KubeletRegistration.LogRefused);
        }

        return await host.RunAsync(
            _ => Console.Out.WriteLineAsync($"nasgate: ready, node plugin on {driver.Socket}", CancellationToken.None), stop);
    }
}
