using System.Net;
using Gateway.Administration.Api.Resources;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Hosting.Nodes;
using Gateway.Network.Sockets;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Settings;

namespace Gateway.Cli.Processes;

/// <summary><c>nasgate up</c> on a machine of a cluster: its nodes, its etcd and, unless it is a witness, its gateway (ADR 33).</summary>
internal static class MemberProcess
{
    /// <param name="founded">The etcd that this process has just founded; null to start it. It is disposed in any case.</param>
    public static async Task<int> RunAsync(
        ProcessHost host, GatewayOptions options, MachineDirectory directory, ManagedEtcd? founded, CancellationToken stop)
    {
        await using var parts = new MachineParts(host, directory, options.Process, founded);
        ClockWait.Add(host, directory, parts.Identity.Own);
        var code = await (parts.Identity.Own.Witness
            ? RunWitnessAsync(host, options, parts, stop)
            : RunGatewayAsync(host, options, parts, isWarm: founded is not null, stop));
        if (parts.IsRemoved) await Console.Out.WriteLineAsync($"nasgate: {parts.RemovalNote}", CancellationToken.None);
        return code;
    }

    private static Task<int> RunWitnessAsync(ProcessHost host, GatewayOptions options, MachineParts parts, CancellationToken stop)
    {
        var own = parts.Identity.Own;
        Log.Starting(host.Logger, "witness", options.Process.DataDirectory, $"{own.Address}:{own.Ports}");
        parts.Add(revoke: _ => { });
        return host.RunAsync(
            _ => Console.Out.WriteLineAsync($"nasgate: ready, witness {own.Name} on {own.Address}", CancellationToken.None), stop);
    }

    private static Task<int> RunGatewayAsync(
        ProcessHost host, GatewayOptions options, MachineParts parts, bool isWarm, CancellationToken stop)
    {
        var (identity, time, loggers) = (parts.Identity, options.Process.Time, host.Loggers);
        RequireNetwork(options, identity);
        var files = new CertificateFiles(parts.Directory);
        var key = LostSecret.LoadUnlessLost(options.Process.SecretFile, parts.Directory.Root);
        var secret = ClusterSecret.FromKey(key);
        if (secret.Cluster != identity.Cluster)
            throw new StartException($"{options.Process.SecretFile} is not the secret of this machine's cluster: {LostSecret.Advice}");

        var authority = host.Add("certificate authority", () => OpenAuthority(host, files, identity.Own, secret));
        var tls = host.Add("link certificate", () => LinkCredentials.Open(
            files.LinkFilesOf(CertificateFiles.Gateway), LinkRole.Gateway, identity.Name, identity.Cluster, time, loggers));
        var (nodes, etcd, control, updates) = parts.Add(revoked => tls.Value.Revoke(revoked));
        host.Add("certificate upkeep", () => new Reconciler(
            "renew or revoke certificates", control.Value.Plane, MachineRecord.Prefix, CertificateUpkeep.Interval,
            new CertificateUpkeep(control.Value.Plane, authority.Value, time, host.Logger).RunAsync, host.Loops, host.Logger));
        var setup = new GatewaySetup(secret, host.Add("link trust", () => new LinkTrust(tls.Value)))
        {
            FindOwnNode = node => nodes.Value.Find(node),
            Disks = () => new MemberDisks(parts.Directory, updates.Value, authority.Value, control.Value.Plane, time),
            DiskWatch = parts.Disks,
            Control = control,
            Etcd = etcd,
            AuthorityEnds = () => authority.Value.Ends,
            Inviter = new InvitingMember(identity.Own, files.ReadAuthority()),
            IsWarm = isWarm,
            ControlAdvice = () => etcd.Value.Problem is { } cause ? $". Its own etcd does not run: {cause}" : AdviseOnControl(identity),
            AddParts = (gateway, api) =>
            {
                // Otherwise the gateway could serve with nodes that a copy of this machine has replaced.
                host.AddStep("own record", stopping => host.Lifetime.WaitForAsync(
                    "the record of this machine", updates.Value.Confirmed.WaitAsync(stopping)));
                host.Add("join port", _ => JoinEndpoint.ListenAsync(
                    identity.Own.EndPoint(identity.Ports.Join), parts.Directory,
                    new Admission(control.Value.Plane, identity, key, authority.Value, time)
                    {
                        ReadEtcdVersionAsync = etcd.Value.ClusterVersionAsync,
                        ReadVolumesAsync = cancellation => GatewaySurvey.ReadVolumesAsync(api.Value, cancellation),
                    },
                    gateway.Value.Audit, loggers));
            },
        };
        return GatewayProcess.RunAsync(host, AsMember(options, identity), setup, stop);
    }

    private static MachineAuthority OpenAuthority(ProcessHost host, CertificateFiles files, MachineRecord own, ClusterSecret secret)
    {
        if (files.RenewIfExpired(own, secret, host.Loops.Time.GetUtcNow())) Cluster.Machines.Log.RenewedLocally(host.Logger);
        return files.OpenAuthority(secret);
    }

    // It could take a volume over, and no client would reach it there.
    private static void RequireNetwork(GatewayOptions options, MachineIdentity identity)
    {
        if (IPAddress.IsLoopback(options.Listen) && !IPAddress.IsLoopback(identity.Address))
            throw new StartException($"a machine of a cluster must serve the network: do not set --listen to {options.Listen}");
    }

    private static string AdviseOnControl(MachineIdentity identity) => identity.Peers.Count == 0
        ? ""
        : $". Most machines must run: start {string.Join(", ", identity.Peers.Select(peer => peer.Name))}. "
            + "If they are permanently lost, stop this one and run nasgate recover. If that was done on one of them, "
            + LastMachine.RejoinAdvice;

    // History is safe to enable, because every version that can join knows it.
    private static GatewayOptions AsMember(GatewayOptions options, MachineIdentity identity) => options with
    {
        Id = identity.Name,
        IsMember = true,
        Advertise = new HostPort(identity.Own.EndPoint(options.NfsPort)),
        Replicas = 3,
        KeepsHistory = true,
        MayChooseNetwork = false,
    };
}
