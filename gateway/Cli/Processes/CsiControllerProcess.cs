using Gateway.Hosting.Logging;
using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Csi.Provisioning;
using Gateway.Kubernetes.Services;

namespace Gateway.Cli.Processes;

/// <summary><c>nasgate csi controller</c>: answers the sidecars of Kubernetes until it is stopped. It starts without gateways.</summary>
internal static class CsiControllerProcess
{
    /// <param name="nodeNamespace">That of the node plugins; null if machines are admitted by hand.</param>
    public static async Task<int> RunAsync(
        CsiOptions options, Uri server, DriverCredentials credentials, string? nodeNamespace, CancellationToken stop)
    {
        using var log = ProcessLog.OpenWithoutFiles(options.LogLevel, options.LogOutput);
        using var host = new ProcessHost("Gateway.Csi.Controller", log.Factory, TimeProvider.System);
        var api = host.Add("API client", () => new DriverClient(server, credentials, TimeProvider.System));
        if (nodeNamespace is not null)
        {
            var kubernetes = host.Add("Kubernetes API", KubernetesApi.Connect);
            host.Add("machines", () => new MachineAdmission(
                kubernetes.Value, nodeNamespace, new MachinesClient(api.Value), host.Loops, host.Logger));
        }

        host.Add("socket", _ => CsiServer.ListenAsync(options.Socket, options.DriverName, new CsiController(api.Value), log.Factory));
        return await host.RunAsync(
            _ => Console.Out.WriteLineAsync($"nasgate: ready, CSI controller on {options.Socket}", CancellationToken.None), stop);
    }
}
