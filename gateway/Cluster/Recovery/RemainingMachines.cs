using Gateway.Cluster.Machines;
using Gateway.Replication.Links;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>The machines with which a cluster continues, at the addresses that they have now.</summary>
/// <param name="Identity">As it was before.</param>
/// <param name="Named">This machine is among them.</param>
internal sealed record RemainingMachines(MachineDirectory Directory, MachineIdentity Identity, IReadOnlyList<MachineRecord> Named)
{
    public MachineRecord Own => Named.First(machine => machine.Name == Identity.Name);

    public IEnumerable<MachineRecord> Others => Named.Where(machine => machine.Name != Identity.Name);

    /// <summary>Null unless the request names this machine and another, or gives an address.</summary>
    /// <exception cref="OperationException">The names or addresses do not fit the cluster.</exception>
    public static RemainingMachines? Find(string data, RecoveryRequest request)
    {
        var directory = new MachineDirectory(data);
        if (directory.ReadIdentity() is not { } identity) return null;

        var namesOwn = request.From.Contains(identity.Name);
        if (request.Addresses.Count == 0 && !(namesOwn && identity.Peers.Any(peer => request.From.Contains(peer.Name)))) return null;
        if (!namesOwn) throw OperationException.Invalid($"--from: name this machine too, which is {identity.Name}");
        if (request.NewSecret) throw OperationException.Invalid("--new-secret works only for a machine that continues alone");

        var all = identity.Peers.Append(identity.Own).ToList();
        var remaining = new RemainingMachines(directory, identity, [.. request.From.Distinct().Select(Resolve)]);
        remaining.RequireAddresses();
        return remaining;

        MachineRecord Resolve(string name) => all.Find(machine => machine.Name == name) is { } known
            ? known with { Address = request.Addresses.GetValueOrDefault(name)?.ToString() ?? known.Address }
            : throw OperationException.Invalid($"--from: the machines are {VolumeDecision.Names(all.Select(one => one.Name))}, not {name}");
    }

    public List<RunningNode> ListNodes(LinkTrust trust, TimeProvider time) =>
    [
        .. from machine in Others
           from node in machine.Nodes
           select new RunningNode(node.Name, new TcpNodeConnector(machine.Address, machine.Ports.Node(node.Slot)), trust, time),
    ];

    /// <summary>Checks that the named machines run, and no others.</summary>
    /// <param name="unreachable">Why nodes have not responded.</param>
    /// <exception cref="OperationException">That is not so.</exception>
    public async Task RequireAsync(IReadOnlyDictionary<string, string> unreachable, TimeProvider time, CancellationToken cancellation)
    {
        if (Others.FirstOrDefault(machine => machine.Nodes.All(node => unreachable.ContainsKey(node.Name))) is { } silent)
        {
            throw OperationException.Conflict(
                $"machine {silent.Name} does not answer at {silent.Address} ({unreachable[silent.Nodes[0].Name]}): start nasgate there, "
                + $"or give its address as {silent.Name}=ADDRESS. If nasgate recover was run there, {LastMachine.RejoinAdvice}");
        }

        // Also at the old addresses: the recovery of a copy of the cluster would stop its original.
        await RequireSilentAsync(Identity.Peers.Append(Identity.Own), time, cancellation);
    }

    /// <summary>Checks that nothing runs where these records say, unless a named machine is there now.</summary>
    /// <exception cref="OperationException">That is not so.</exception>
    public async Task RequireSilentAsync(IEnumerable<MachineRecord> machines, TimeProvider time, CancellationToken cancellation)
    {
        var absent = machines.Where(machine => !Named.Any(one => HaveOnePlace(one, machine))).ToList();
        var responses = await Task.WhenAll(absent.Select(machine => LastMachine.RespondsAsync(machine, time, cancellation)));
        if (absent.Where((_, at) => responses[at]).FirstOrDefault() is { } running) throw OperationException.Conflict(AdviseOn(running));
    }

    private string AdviseOn(MachineRecord running)
    {
        var name = running.Name;
        if (Named.Any(one => one.Key == running.Key))
            return $"machine {name} still answers at its old address {running.Address}: switch off that copy of it permanently";

        var advice = Identity.Peers.FirstOrDefault(peer => peer.Key == running.Key) switch
        {
            null => "run the command on a machine that has seen it join, which this one has not",
            { } known when HaveOnePlace(known, running) => "name it in --from too",
            _ => $"name it in --from too, as {name}={running.Address}",
        };
        return $"machine {name} is running: {advice}, or stop nasgate there permanently";
    }

    private static bool HaveOnePlace(MachineRecord one, MachineRecord other) => (one.Address, one.Port) == (other.Address, other.Port);

    private void RequireAddresses()
    {
        if (!MachinePlace.IsOwn(Own.EndPoint(0).Address))
            throw OperationException.Invalid($"--from: this machine does not have {Own.Address}. Give its address as {Own.Name}=ADDRESS");
        if (Named.FirstOrDefault(one => Named.Any(other => other != one && HaveOnePlace(one, other))) is { } twice)
            throw OperationException.Invalid($"--from: {twice.Address} is given to two machines");

        // Only a machine that has lost its address waits to be told where the cluster is.
        if (Own.Address != Identity.Own.Address && Others.Where(IsInPlace).OrderBy(one => one.Witness).FirstOrDefault() is { } staying)
        {
            throw OperationException.Invalid($"{staying.Name} has kept its address, and would not find this machine" + (staying.Witness
                ? $". A witness cannot run this command. Give it a new address too, restart it, and write {staying.Name}=ADDRESS; or stop "
                    + "it, leave it out, and let it join again afterwards; or give this machine its old address back"
                : ": run this there"));
        }

        bool IsInPlace(MachineRecord machine) => Identity.Peers.Any(peer => peer.Name == machine.Name && HaveOnePlace(peer, machine));
    }
}
