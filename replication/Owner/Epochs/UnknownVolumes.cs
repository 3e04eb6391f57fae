using Gateway.Replication.Control;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Epochs;

/// <summary>
/// Checks whether the nodes have volumes that the control plane does not know. This is done before the first volume of a
/// cluster is created automatically. If there are unknown volumes, another gateway serves them with its own control plane, or
/// this gateway has lost its records. A new, empty volume with the same name would then be mistaken for the old one.
/// </summary>
internal sealed class UnknownVolumes(VolumeRecords records, TimeProvider time)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    /// <exception cref="VolumeLostException">The nodes have unknown volumes.</exception>
    /// <exception cref="ControlPlaneException">It cannot be found out which volumes the control plane knows.</exception>
    public async Task RefuseAsync(string volume, VolumePeers peers, CancellationToken cancellation)
    {
        var held = await Task.WhenAll(peers.Voters.Select(peer => FindAsync(peer, peers.Record.VolumeId, cancellation)));
        var known = await records.ListIdsAsync(cancellation);
        if (held.All(known.IsSupersetOf)) return;

        throw new VolumeLostException(
            $"The nodes have a volume that this gateway does not know, and {volume} would be created empty. "
            + "If the control plane was lost, stop the gateways and run nasgate recover; to stand by for a gateway that serves "
            + $"the volume, both need --control etcd=…; to create an empty volume all the same: nasgate volume add {volume} --force.")
        {
            NeedsManualAction = true,
        };
    }

    // Nodes of earlier versions do not support this request. They count as nodes without volumes.
    private async Task<Guid[]> FindAsync(NodePeer peer, Guid volume, CancellationToken cancellation)
    {
        while (true)
        {
            if (peer.Slices.Version == Hello.OldestVersion) return [];

            var answer = await peer.Slices.RequestAsync<HeldVolumesRequest, HeldVolumes>(
                FrameKind.HeldVolumes, new HeldVolumesRequest(volume), cancellation);
            if (answer.Answered) return answer.Reply.Volumes.ToArray();

            await Task.Delay(RetryPause, time, cancellation);
        }
    }
}
