using System.Net;
using System.Net.Sockets;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Machines.Twins;
using Gateway.Cluster.Records;
using Gateway.Hosting.Nodes;
using Gateway.Replication.Links;
using Gateway.Settings;

namespace Gateway.Cli.Processes;

/// <summary>
/// <c>nasgate up</c> on a member that no longer has its address, or has asked for another (ADR 54). It runs only the nodes, which a
/// recovery on another machine needs, and restarts the process when the cluster has accepted a new address, or the old one is back.
/// </summary>
internal sealed class MovedProcess(ProcessHost host, ProcessOptions options, MachineDirectory directory, MachineIdentity identity)
{
    private readonly CertificateFiles _files = new(directory);

    public static bool IsNeeded(MachineDirectory directory, MachineIdentity identity) =>
        (directory.IsMoving || !MachinePlace.IsOwn(identity.Address)) && !File.Exists(directory.RemovedFile);

    public Task<int> RunAsync(CancellationToken stop)
    {
        if (TwinMark.Describe(directory) is { } mark) throw new StartException($"{mark}: {TwinMark.Advice}");

        var any = identity.Address.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        var anywhere = identity with { Own = identity.Own with { Address = any.ToString() } };
        new TwinParts(host, directory, identity, options.Time).AddLock();
        if (!identity.Own.Witness) host.AddStep("renew certificates", RenewIfExpired);
        var nodes = host.Add("nodes", () => new MachineNodes(directory, anywhere, host.Loops, host.Loggers));
        host.AddStep("open nodes", _ => nodes.Value.OpenAsync(_files.ReadRevoked().Keys));
        var callers = host.Add("callers", () => new Callers(anywhere.Own.EndPoint(identity.Ports.EtcdClient), host.Loops, host.Logger));
        host.AddStep("change address", async stopping =>
        {
            await Console.Out.WriteLineAsync($"nasgate: waiting for {Reason}", CancellationToken.None);
            await host.Lifetime.WaitForAsync(Reason, ChangeAsync(callers.Value, stopping));
            host.Lifetime.Restart();
        });
        return host.RunAsync(stopping => Task.Delay(Timeout.Infinite, stopping), stop);
    }

    private string Reason => MachinePlace.IsOwn(identity.Address)
        ? $"the cluster to confirm the address {identity.Address}, because this machine has asked for another"
        : $"the cluster to accept a new address, because this machine no longer has {identity.Address}. If most machines have a new one, "
            + "stop nasgate on one of them, and run there: nasgate recover --from "
            + string.Join(',', identity.Peers.Append(identity.Own).Select(one => $"{one.Name}=ADDRESS").Order(StringComparer.Ordinal));

    private void RenewIfExpired()
    {
        var secret = ClusterSecret.FromKey(LostSecret.LoadUnlessLost(options.SecretFile, directory.Root));
        if (_files.RenewIfExpired(identity.Own, secret, options.Time.GetUtcNow())) Cluster.Machines.Log.RenewedLocally(host.Logger);
    }

    private Task ChangeAsync(Callers callers, CancellationToken stop)
    {
        var (change, logged) = (new AddressChange(directory, identity, options.Time), "");
        return new AddressWait(directory, () => MachinePlace.IsOwn(identity.Address), options.Time, host.Logger).RunAsync(AskAsync, stop);

        async Task<bool> AskAsync()
        {
            var address = await change.TryAsync(callers.Addresses, stop);
            if (address is not null) Cluster.Machines.Log.Moved(host.Logger, identity.Name, address);
            else if (change.Problem != logged) Cluster.Machines.Log.NotMoved(host.Logger, logged = change.Problem);
            return address is not null;
        }
    }
}
