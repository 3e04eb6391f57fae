using Gateway.Network.Sockets;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>The nodes of the cluster, as they have registered themselves.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class NodeRegistry(IControlPlane control, ILogger logger)
{
    /// <summary>The secret identifies the cluster, and one etcd can hold several.</summary>
    private const string OtherCluster = "if a missing node is running, it uses a different secret or control plane";

    /// <summary>Registers the address of a node, and keeps the other properties of its record.</summary>
    /// <param name="address">Where gateways and other nodes reach it.</param>
    /// <param name="witness">Whether new volumes use the node as a witness; null to keep the present value.</param>
    /// <exception cref="ControlPlaneException">It is unknown whether the node was registered.</exception>
    public Task RegisterAsync(string node, HostPort address, bool? witness, CancellationToken cancellation) =>
        RegisterAsync(node, known => known with { Address = $"{address}", Witness = witness ?? known.Witness }, cancellation);

    /// <param name="change">Gets the present record, or an empty one.</param>
    /// <exception cref="ControlPlaneException">It is unknown whether the node was registered.</exception>
    public async Task RegisterAsync(string node, Func<NodeRecord, NodeRecord> change, CancellationToken cancellation)
    {
        var key = NodeRecord.Prefix + node;
        while (true)
        {
            var value = await control.ReadAsync(key, cancellation);
            var before = value is null ? null : ClusterJson.Read(key, value, ClusterJson.Default.NodeRecord);
            var now = change(before ?? new NodeRecord { Address = "" });
            if (before != now)
            {
                var json = ClusterJson.Write(now, ClusterJson.Default.NodeRecord);
                if (await control.CompareAndSetAsync(key, value?.Version ?? 0, json, cancellation) is null) continue;
                if (before is not null && before.Address != now.Address) Log.NodeMoved(logger, node, before.Address, now.Address);
            }

            Log.NodeRegistered(logger, node, now.Address);
            return;
        }
    }

    /// <summary>Registers an address for a request that needs it. The registration is taken back if the request is refused.</summary>
    /// <param name="isDryRun">It is taken back in any case.</param>
    /// <param name="ask">Refuses with an <see cref="OperationException"/>. After another failure, it may have been accepted.</param>
    /// <exception cref="ControlPlaneException">It is unknown whether the node is registered.</exception>
    public async Task RegisterForAsync(string node, HostPort address, bool isDryRun, Func<Task> ask, CancellationToken cancellation)
    {
        var key = NodeRecord.Prefix + node;
        var before = await control.ReadAsync(key, cancellation);
        await RegisterAsync(node, address, witness: null, cancellation);
        var written = await control.ReadAsync(key, cancellation);
        var stays = !isDryRun;
        try
        {
            await ask();
        }
        catch (OperationException)
        {
            stays = false;
            throw;
        }
        finally
        {
            // By the version, so that a later registration stays.
            if (!stays && written is not null && written.Version != before?.Version)
            {
                if (before is null) await control.DeleteAsync(key, written.Version, CancellationToken.None);
                else await control.CompareAndSetAsync(key, written.Version, before.Json, CancellationToken.None);
            }
        }
    }

    /// <summary>Fills in the location and the weight that the node was started with.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public async Task<JoiningNode> CompleteAsync(JoiningNode node, CancellationToken cancellation)
    {
        var key = NodeRecord.Prefix + node.Name;
        return await control.ReadAsync(key, cancellation) is { } value && Read(key, value) is var record
            ? node with { Location = node.Location ?? record.Location, Weight = node.Weight ?? record.Weight }
            : node;
    }

    /// <summary>Returns the address of a node, or null if it is not registered.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public async Task<NodeAddress?> FindAsync(string node, CancellationToken cancellation)
    {
        var key = NodeRecord.Prefix + node;
        return await control.ReadAsync(key, cancellation) is { } value ? AddressOf(node, Read(key, value)) : null;
    }

    /// <summary>
    /// Returns the nodes of a volume, or those for a new volume if it does not exist yet. Waits until all of them have registered
    /// with readable records.
    /// </summary>
    /// <param name="replicas">
    /// The number of nodes of a new volume. The first by name are chosen. Data nodes come before witnesses, and there are no more
    /// witnesses than is safe.
    /// </param>
    /// <param name="waits">Called with the reason for the wait whenever the registered nodes change.</param>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public async Task<IReadOnlyList<NodeAddress>> WaitForNodesAsync(
        string volume, int replicas, Action<string> waits, CancellationToken cancellation)
    {
        var isTold = false;
        var told = new HashSet<string>();
        await foreach (var view in control.WatchAsync(NodeRecord.Prefix, cancellation))
        {
            var nodes = ReadAll(view, told);
            var record = await new VolumeRecords(control).ReadAsync(volume, cancellation);
            var members = record?.Record.Members ?? FirstMembers(nodes, replicas);
            var missing = members.Select(member => member.NodeId).Where(name => !nodes.ContainsKey(name)).ToArray();
            var wanted = record is null ? replicas : members.Count;
            if (missing.Length == 0 && members.Count == wanted)
            {
                return [.. members.Select(
                    member => nodes[member.NodeId] with { Witness = member.Witness })];
            }

            var present = members.Count - missing.Length;
            var names = missing.Length == 0 ? "" : $", missing {string.Join(", ", missing)}";
            var reason = $"{wanted} nodes to register: {present} registered{names}; {OtherCluster}";
            waits(reason);
            if (!isTold) Log.WaitsForNodes(logger, volume, reason);
            isTold = true;
        }

        throw new ControlPlaneException("The watch of the node registrations has ended.");
    }

    /// <exception cref="StartException">The value is not the record of a node.</exception>
    public static NodeRecord Read(string key, ControlValue value) => ClusterJson.Read(key, value, ClusterJson.Default.NodeRecord);

    /// <exception cref="StartException">The node's registered address is invalid.</exception>
    public static HostPort PlaceOf(string name, NodeRecord node) => HostPort.TryParse(node.Address, out var place)
        ? place
        : throw new StartException($"node {name} is registered at '{node.Address}', which is not a valid address");

    // Treats a record that cannot be read like a missing one: logs it once, and waits for a valid one.
    private Dictionary<string, NodeAddress> ReadAll(ControlView view, HashSet<string> told)
    {
        var nodes = new Dictionary<string, NodeAddress>();
        foreach (var (key, value) in view.Values)
        {
            var name = key[NodeRecord.Prefix.Length..];
            try
            {
                nodes[name] = AddressOf(name, Read(key, value));
            }
            catch (StartException error)
            {
                if (told.Add(error.Message)) Log.NodeNotRead(logger, error.Message);
            }
        }

        return nodes;
    }

    private static List<VolumeMember> FirstMembers(Dictionary<string, NodeAddress> nodes, int replicas)
    {
        var known = nodes.OrderBy(node => node.Key, StringComparer.Ordinal)
            .Select(node => new VolumeMember(node.Key, 0) { Witness = node.Value.Witness }).ToLookup(member => member.Witness);
        var data = known[false].Take(replicas).ToList();
        return QuorumRule.HasEnoughData(replicas, data.Count) ? [.. data, .. known[true].Take(replicas - data.Count)] : data;
    }

    private static NodeAddress AddressOf(string name, NodeRecord node)
    {
        var place = PlaceOf(name, node);
        return new NodeAddress(name, place.Host, place.Port) { Witness = node.Witness };
    }
}
