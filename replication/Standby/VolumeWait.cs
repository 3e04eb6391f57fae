using Gateway.Replication.Owner.Peers;

namespace Gateway.Replication.Standby;

/// <summary>Describes why a volume is not served, for display.</summary>
internal static class VolumeWait
{
    /// <summary>Names the nodes that do not answer but are needed; null when enough nodes answer, or none are known.</summary>
    public static string? ForNodes(VolumePeers peers)
    {
        var record = peers.Record;
        var members = record.AllMembers().Select(member => member.NodeId).ToList();
        var missing = members.Where(node => peers.Find(node) is not { JournalUp: true } peer || peers.HasOtherCopy(peer)).ToList();
        if (missing.Count == 0) return null;

        // An empty node is a new one only if the volume never had an owner.
        var isNew = record.Epoch == 0;
        if (!isNew && record.IsHeldByMajorities(node => !missing.Contains(node))) return null;

        var wanted = isNew ? $"all {members.Count} nodes, which a new volume needs" : $"a majority of its {members.Count} nodes";
        var emptied = missing.FindAll(node => peers.Find(node) is { JournalUp: true });
        var reasons = missing.Select(node => emptied.Contains(node)
            ? $"{node} has lost its copy"
            : $"{node} is unreachable ({peers.Find(node)?.Problem ?? "not tried yet"})");
        var advice = record.IsHeldByMajorities(node => !emptied.Contains(node))
            ? ""
            : "; if the copies are permanently lost, see nasgate recover";
        return $"{wanted}: {string.Join("; ", reasons)}{advice}";
    }
}
