using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Records;

namespace Gateway.Hosting.Nodes;

/// <summary>Applies what the control plane says about this machine to its files and its nodes.</summary>
/// <remarks>Each method is a step of a <see cref="Reconciler"/>.</remarks>
/// <param name="revoke">Gets all revoked keys.</param>
/// <param name="removed">Called if the machine no longer belongs to the cluster.</param>
internal sealed class MachineUpdates(
    MachineDirectory directory, MachineIdentity first, ClusterControl control, MachineNodes nodes, Action<IReadOnlySet<string>> revoke,
    Action removed, TimeProvider time)
{
    private readonly MachineRecords _machines = new(control.Plane);
    private readonly CertificateRecords _certificates = new(control.Plane);
    private readonly CertificateFiles _files = new(directory);
    private readonly string _key = first.Own.Key;
    private readonly TaskCompletionSource _confirmed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Exception> _displaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MachineIdentity _identity = first;

    public MachineIdentity Identity => _identity;

    /// <summary>Completes when the record has been read, and does not say that a copy of this machine has taken its place.</summary>
    public Task Confirmed => _confirmed.Task;

    /// <summary>Completes if the record has another address. The process must then end.</summary>
    public Task<Exception> Displaced => _displaced.Task;

    public async Task FollowRecordAsync(CancellationToken cancellation)
    {
        var all = await _machines.ListAsync(cancellation);
        if (all.FirstOrDefault(machine => machine.Key == _key) is not { } own)
        {
            // Without any machine, the control plane is being restored.
            if (all.Count > 0) removed();
            else _confirmed.TrySetResult();
            return;
        }

        if (own.Address != _identity.Own.Address)
        {
            _displaced.TrySetResult(new StartException(directory.IsMoving
                ? $"this machine has asked for another address, and the cluster has recorded {own.Address}. Start it again to correct that"
                : $"the machine {own.Name} has moved to {own.Address}, and this is an older copy of it. Switch it off, or join it as a new "
                    + "machine with an empty data directory"));
            return;
        }

        _confirmed.TrySetResult();
        var kept = await DropNodesAsync(own, cancellation);

        // The link shows that the disk was added here. Any machine could have written the record.
        var added = own.Nodes.Except(kept).Where(nodes.IsLinked).ToList();
        foreach (var node in added) await nodes.OpenAsync(node);
        nodes.Register(control);
        _identity = _identity with { Own = own with { Nodes = [.. kept, .. added] }, Peers = [.. all.Where(machine => machine != own)] };
        directory.WriteIdentity(_identity);
        if (own.State == MachineState.Joining) await _machines.ChangeAsync(own.Name, Started, cancellation);
    }

    public async Task FollowCertificatesAsync(CancellationToken cancellation)
    {
        if (await _certificates.Revoked.FindAsync(cancellation) is { } revoked)
        {
            revoke(revoked.Keys);
            _files.Install(revoked);
        }

        // Those of a machine that has moved name its new address.
        await Confirmed.WaitAsync(cancellation);
        if (await _certificates.Issued(_key).FindAsync(cancellation) is { } issued) _files.Install(issued, _key, time.GetUtcNow());
        if (!_identity.Own.Witness) return;

        var end = _files.ReadEnd();
        await _machines.ChangeAsync(
            _identity.Name, own => own.Key != _key || own.CertificatesEnd == end ? own : own with { CertificatesEnd = end }, cancellation);
    }

    private static MachineRecord Started(MachineRecord record) =>
        record.State == MachineState.Joining ? record with { State = MachineState.Member } : record;

    /// <returns>The nodes that the machine still has.</returns>
    private async Task<IReadOnlyList<MachineNode>> DropNodesAsync(MachineRecord own, CancellationToken cancellation)
    {
        var unlisted = _identity.Own.Nodes.Except(own.Nodes).ToList();
        if (unlisted.Count == 0) return _identity.Own.Nodes;

        // Deleting cannot be undone, so the record alone is not enough.
        var used = (await VolumeNodes.ListAsync(control.Plane, cancellation)).Select(use => use.Node).ToHashSet();
        var dropped = unlisted.Where(node => !used.Contains(node.Name)).ToList();
        foreach (var node in dropped) await nodes.DropAsync(node);
        return [.. _identity.Own.Nodes.Except(dropped)];
    }
}
