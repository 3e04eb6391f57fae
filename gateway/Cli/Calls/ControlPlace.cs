using System.CommandLine;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Records;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Settings;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cli.Calls;

/// <summary>The control plane that a command works on: in a data directory, in its cluster's managed etcd, or in another etcd.</summary>
internal sealed class ControlPlace(CommonSettings common, Func<string, string?> environment)
{
    private readonly ControlSettings _control = new();

    public IEnumerable<Option> Options => [common.Data.Option, common.SecretFile.Option, .. _control.Options, common.Config];

    /// <summary>Opens the control plane and passes it to <paramref name="run"/>, with the id of the cluster.</summary>
    /// <param name="parse">Selects the control plane.</param>
    /// <param name="mustExist">Fails instead of creating a new directory.</param>
    /// <exception cref="StartException">The control plane is in use, does not exist, or is unreachable.</exception>
    public async Task<int> UseAsync(ParseResult parse, bool mustExist, Func<IControlPlane, Guid, Task> run)
    {
        var sources = common.OpenSources(parse, environment);
        var data = Path.GetFullPath(common.Data.Read(parse, sources));
        var options = _control.Read(parse, sources);
        try
        {
            var machine = new MachineDirectory(data);
            if (options.Etcd is null && machine.ReadIdentity() is { } identity)
            {
                using var etcd = ManagedEtcd.Connect(machine, identity, BootTimeProvider.Instance);
                await run(etcd, identity.Cluster);
                return ExitCode.Success;
            }

            if (options.Etcd is null && mustExist && !Directory.Exists(ClusterControl.DirectoryIn(data)))
                throw new StartException($"no gateway has run in {data}; specify --data or --control etcd=…");

            var cluster = GatewayPlace.FindSecret(common, parse, sources, data).Cluster;
            using var control = ClusterControl.Open(options, data, cluster, BootTimeProvider.Instance, NullLoggerFactory.Instance);
            await run(control.Plane, cluster);
            return ExitCode.Success;
        }
        catch (ControlPlaneException error)
        {
            throw new StartException(error.Message, error);
        }
    }
}
