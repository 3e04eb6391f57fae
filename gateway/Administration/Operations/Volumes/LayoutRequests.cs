using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>Checks the values of a <see cref="LayoutChange"/>, and adds what the cluster knows of its machines and nodes.</summary>
internal sealed class LayoutRequests(GatewayParts gateway, NodeRegistry registry)
{
    public async Task<LayoutRequest> ReadAsync(OwnedVolume owned, LayoutChange change, CancellationToken cancellation)
    {
        if (change.ColdAfterSeconds is < 0 or > VolumeLayout.ColdAfterSecondsMax)
            throw OperationException.Invalid("content is cold after at most ten years");

        var view = gateway.Machines.View;
        var joins = owned.Record.Layout is null ? FindFirst(owned.Record, view).ToList() : [];
        if (change.JoinsOthers) joins.AddRange(await FindOthersAsync(cancellation));
        if (await FindJoiningAsync(change, view, cancellation) is { } joining) joins.Add(joining);
        for (var at = 0; at < joins.Count; at++)
        {
            if (owned.Record.Layout?.Find(joins[at].Name) is null) joins[at] = await registry.CompleteAsync(joins[at], cancellation);
        }

        return new LayoutRequest
        {
            Protection = ProtectionOf(change),
            ColdAfter = change.ColdAfterSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            Voters = change.Voters,
            Joins = joins,
            Leaves = LeavesOf(change),
            BytesPerSecond = change.BytesPerSecond,
            IsBinding = view.Machines.Count > 0,
            Locate = node => view.LocationOf(node, owned.Record.Layout),
        };
    }

    private static Protection? ProtectionOf(LayoutChange change) => change.Protection is not { } text ? null
        : Protection.TryParse(text, out var protection) ? protection
        : throw OperationException.Invalid($"a protection is {Protection.Syntax}");

    private static List<(string, StorageState)> LeavesOf(LayoutChange change)
    {
        var leaves = new List<(string, StorageState)>();
        if (change.Drains is { } drains) leaves.Add((drains, StorageState.Draining));
        if (change.Lost is { } lost) leaves.Add((lost, StorageState.Lost));
        return leaves;
    }

    // The members, and all disks of the machines.
    private IEnumerable<JoiningNode> FindFirst(VolumeRecord record, MachineView view) => record.Members.Select(member => member.NodeId)
        .Union(gateway.Disks?.Nodes.Where(node => node.Disk is not null).Select(node => node.Name) ?? [])
        .Select(node => new JoiningNode(node)).Union(SpreadRule.FindJoining(view, record));

    private async Task<JoiningNode?> FindJoiningAsync(LayoutChange change, MachineView view, CancellationToken cancellation)
    {
        if (change.Joins is not { } node)
        {
            return change is { Address: null, Location: null, Weight: null }
                ? null
                : throw OperationException.Invalid("an address, a location or a weight needs a node that joins");
        }

        if (!SettingParsers.NodeId(node, out _)) throw OperationException.Invalid($"'{node}' is not a valid node name");
        if (await registry.FindAsync(node, cancellation) is { Witness: true } || view.MachineOf(node) is { Witness: true })
            throw OperationException.Conflict($"{node} is a witness, which stores no content");

        return new JoiningNode(node, change.Location, change.Weight);
    }

    private async Task<IEnumerable<JoiningNode>> FindOthersAsync(CancellationToken cancellation) =>
        MachineView.ReadVolumes(await gateway.Control.ListAsync(VolumeRecords.Prefix, cancellation)).Values
            .SelectMany(record => record.Layout?.Nodes ?? []).GroupBy(node => node.Name)
            .Where(uses => uses.All(node => node.State == StorageState.Active))
            .Select(uses => new JoiningNode(uses.Key, uses.First().Location, uses.First().Weight));
}
