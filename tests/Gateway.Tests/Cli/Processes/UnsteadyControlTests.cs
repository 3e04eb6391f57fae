using System.Collections.Concurrent;
using System.Reflection;
using Gateway.Cli.Processes;
using Gateway.Cluster.Records;
using Gateway.EtcdServer;
using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Gateway.Replication.Links;
using Gateway.Settings;
using Gateway.Tests.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cli.Processes;

public sealed class UnsteadyControlTests
{
    [Test]
    public async Task A_gateway_starts_though_the_first_request_for_each_key_times_out()
    {
        var directory = Directory.CreateTempSubdirectory("nasgate-unsteady").FullName;
        using (var steady = EmbeddedControlPlane.Open(Path.Combine(directory, "control")))
        using (var host = new ProcessHost("test", NullLoggerFactory.Instance, TimeProvider.System))
        {
            var (secret, plane) = (ClusterSecret.FromKey(new byte[32]), UnsteadyControl.Around(steady));
            var hasStarted = false;
            var setup = new GatewaySetup(secret, host.Add("trust", () => new LinkTrust(secret)))
            {
                Control = host.Add("control", () => ClusterControl.Borrow(plane, secret.Cluster, TimeProvider.System, host.Loggers)),
                AddParts = (_, _) => host.AddStep("end", () =>
                {
                    hasStarted = true;
                    host.Lifetime.Stop();
                }),
            };
            var options = LocalGateway.Options(directory) with
            {
                Id = "gw1",
                NfsPort = FreePort.Find(),
                HttpPort = FreePort.Find(),
                Control = new ControlOptions { Etcd = new EtcdOptions { Endpoints = [] } },
            };

            Assert.That((await GatewayProcess.RunAsync(host, options, setup, default), hasStarted), Is.EqualTo((ExitCode.Success, true)));
        }

        Directory.Delete(directory, recursive: true);
    }

    public class UnsteadyControl : DispatchProxy
    {
        private readonly ConcurrentDictionary<string, bool> _asked = new() { [ClusterRecord.Key] = true };
        private IControlPlane _steady = null!;

        public static IControlPlane Around(IControlPlane steady)
        {
            var plane = Create<IControlPlane, UnsteadyControl>();
            ((UnsteadyControl)plane)._steady = steady;
            return plane;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name is nameof(IControlPlane.ReadAsync) or nameof(IControlPlane.ListAsync) && _asked.TryAdd((string)args![0]!, true)
                ? throw new ControlPlaneException("The request timed out.")
                : targetMethod.Invoke(_steady, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
