using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>Finds the machine, if any, that has a majority of the nodes of every volume, and so can serve alone.</summary>
internal static class SelfSufficiency
{
    public static async Task<string?> FindAsync(IControlPlane control, EtcdSurvey survey, CancellationToken cancellation)
    {
        var volumes = (await control.ListAsync(VolumeRecords.Prefix, cancellation)).Values
            .Select(volume => VolumeRecords.Read(volume.Key, volume.Value)).ToList();
        if (volumes.Count == 0 || volumes.Exists(volume => (volume.NewMembers ?? volume.WantedMembers) is not null)) return null;

        return survey.Machines.FirstOrDefault(machine => !machine.Witness && volumes.TrueForAll(volume =>
            volume.Members.Count(member => machine.Nodes.Any(node => node.Name == member.NodeId)) > volume.Members.Count / 2))?.Name;
    }
}
