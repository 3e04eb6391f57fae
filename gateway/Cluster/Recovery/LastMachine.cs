using System.Net;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Joining;

namespace Gateway.Cluster.Recovery;

/// <summary>Checks that a machine is really the last one of its cluster, before it continues alone.</summary>
internal static class LastMachine
{
    /// <summary>For a machine that may have been given up. It cannot tell, because it does not trust the new authority.</summary>
    public const string RejoinAdvice = "this machine is out of the cluster: move its data directory away, and let it join again";

    /// <summary>The request may name the machine, or any of its nodes.</summary>
    /// <param name="directories">The names of the directories of its nodes.</param>
    /// <exception cref="OperationException">Another machine of the cluster is running, or the request names another machine.</exception>
    public static async Task RequireAsync(
        MachineIdentity identity, IReadOnlyList<string> directories, RecoveryRequest request, TimeProvider time,
        CancellationToken cancellation)
    {
        if (request.From.Count == 0) return;

        var own = directories.Concat(identity.Own.Nodes.Select(node => node.Name)).Append(identity.Name);
        if (request.From.Except(own).FirstOrDefault() is { } other)
            throw OperationException.Invalid($"--from: this machine is {identity.Name}. To continue with {other}, run the command there");

        var running = await Task.WhenAll(
            identity.Peers.Select(async peer => await RespondsAsync(peer, time, cancellation) ? peer.Name : null));
        if (running.OfType<string>().FirstOrDefault() is { } name)
        {
            throw OperationException.Conflict(
                $"machine {name} is running, and the cluster could go on without this one. If nasgate recover was run there, "
                + $"{RejoinAdvice}. If most machines are left, start them all instead. Otherwise name {name} in --from too, "
                + "or stop nasgate there permanently");
        }
    }

    public static async Task<bool> RespondsAsync(MachineRecord peer, TimeProvider time, CancellationToken cancellation)
    {
        var ports = peer.Nodes.Select(node => peer.Ports.Node(node.Slot)).Append(peer.Ports.EtcdPeer);
        return (await PortProbe.FindOpenAsync(IPAddress.Parse(peer.Address), ports, time, cancellation)).Count > 0;
    }
}
