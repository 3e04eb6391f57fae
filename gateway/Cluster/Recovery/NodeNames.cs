using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;
using Gateway.Replication.Quorum;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>
/// Finds the names under which the nodes of the data directory were written. Where a volume is spread, they must keep those: under another
/// name, a node's shards would be taken for strays (layout.md §11).
/// </summary>
internal sealed class NodeNames(string data, IReadOnlyList<StoppedNode> own)
{
    /// <summary>Gives the nodes their names. Returns the request with these, also in place of the name of the machine.</summary>
    /// <exception cref="OperationException">Two directories have the same node.</exception>
    public RecoveryRequest Restore(
        RecoveryRequest request, MachineIdentity? identity, ControlValues present, IReadOnlyList<FoundVolume> found)
    {
        var records = found.Select(volume => volume.Saved?.Values ?? ControlValues.None).Append(present)
            .SelectMany(values => values.Volumes.Values).Concat(found.Select(volume => volume.Scan.Record).OfType<VolumeRecord>());
        request = request with { KeptNodes = Keep([.. records], identity, request.IsMachine) };
        return identity is null || request.From.Count == 0 ? request : request with { From = [.. own.Select(node => node.Name)] };
    }

    private List<MachineNode>? Keep(List<VolumeRecord> records, MachineIdentity? identity, bool isMachine)
    {
        var listed = isMachine ? identity?.Own.Nodes : KeptNodes.Read(data);
        if (records.TrueForAll(record => record.Layout is null) && (isMachine || listed is null)) return null;

        var names = records.SelectMany(record => record.AllNodes()).Union(listed?.Select(node => node.Name) ?? []).ToList();
        var found = FindAll(names);
        if (!isMachine && listed is null && found.TrueForAll(node => node.Name == MachineNode.NameOf(node.Slot))) return null;

        // The disk of a listed node may be missing for the moment.
        var absent = (listed ?? []).Where(node => !found.Exists(other => other.Slot == node.Slot || other.Name == node.Name));
        return [.. found.Concat(absent).OrderBy(node => node.Slot)];
    }

    private List<MachineNode> FindAll(List<string> names)
    {
        var (found, slots) = (new List<MachineNode>(), new DiskLinks(data).List().Concat(MachineNode.Slots).ToList());
        foreach (var node in own)
        {
            var slot = slots.Find(slot => slot.Name == node.Name);
            if (slot is null || !node.TakeWrittenName(names.Append(node.Name))) continue;
            if (found.Find(other => other.Name == node.Name) is { } twin)
            {
                throw OperationException.Conflict(
                    $"{MachineNode.NameOf(twin.Slot)} and {slot.Name} in {data} are both the node {node.Name}: move the older one away");
            }

            found.Add(slot with { Name = node.Name });
        }

        return found;
    }
}
