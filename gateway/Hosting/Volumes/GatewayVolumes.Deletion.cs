using Gateway.Cluster.Records;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Control;
using Gateway.Replication.Standby;

namespace Gateway.Hosting.Volumes;

/// <summary>Deletes volumes.</summary>
internal sealed partial class GatewayVolumes
{
    private static readonly TimeSpan ClosedPause = TimeSpan.FromMilliseconds(50);

    private bool _hasWithdrawn;

    /// <summary>
    /// Deletes a volume with all its files. First its record is deleted. Then each gateway deletes its rows, and each node its
    /// copy, when they learn of it. Completes when this gateway has closed the volume.
    /// </summary>
    /// <param name="force">Deletes it even if clients use it, or if this gateway does not own it.</param>
    /// <exception cref="OperationException">The volume does not exist, is the only one, or may be in use.</exception>
    /// <exception cref="ControlPlaneException">It is unknown whether the volume was deleted.</exception>
    public async Task DeleteAsync(string volume, bool force, CancellationToken cancellation)
    {
        var records = (await _control.ListAsync(VolumeRecords.Prefix, cancellation)).Values;
        if (!records.ContainsKey(VolumeRecords.Prefix + volume)) throw OperationException.NotFound("volume", volume);
        if (records.Count == 1) throw OperationException.Conflict($"{volume} is the only volume: create another one first");
        if (!force && DescribeUse(volume) is { } reason) throw OperationException.Conflict($"{reason}; --force deletes it anyway");
        await new AddressRecords(_control).DeposeAsync(volume, cancellation);
        await VolumeRoots.ForgetOwnerAsync(_control, volume, cancellation);
        if (await _deleted.DeleteAsync(volume, cancellation) is not { } id) throw OperationException.NotFound("volume", volume);

        await StoppedVolumes.SetAsync(_control, volume, isStopped: false, cancellation);
        while (IsOpen(id)) await Task.Delay(ClosedPause, _time, cancellation);
    }

    /// <summary>Says that clients use the volume, or why that is unknown; null if none does.</summary>
    public string? DescribeUse(string volume)
    {
        if (_server.IsStopped(volume)) return null;

        var lifecycle = Find(volume);
        if (lifecycle?.Owned is not null) return _server.UsersOf(volume) is { } users ? $"volume {volume} is in use, {users}" : null;

        return lifecycle?.Status.Owner is { } owner
            ? $"gateway {owner} serves volume {volume}, and only that gateway knows whether it is in use"
            : $"no gateway serves volume {volume} now, so it is unknown whether it is in use";
    }

    private bool IsOpen(Guid volume) => _lifecycles.Values.Any(lifecycle => lifecycle.VolumeId == volume);

    // A missing record does not prove a deletion. The control plane lists the deleted volumes separately.
    private async Task CloseDeletedAsync(ControlView records, CancellationToken cancellation)
    {
        var missing = _lifecycles.Where(pair => !VolumeRecords.IsThere(records, pair.Key, pair.Value.VolumeId!.Value)).ToList();
        var isFirst = !_hasWithdrawn;
        if (missing.Count == 0 && !isFirst) return;

        var deleted = await _deleted.ListAsync(cancellation);
        if (isFirst) await ForgetEarlierAsync(deleted, cancellation);
        _hasWithdrawn = true;
        foreach (var (name, lifecycle) in missing)
        {
            if (deleted.Any(one => one.Record.VolumeId == lifecycle.VolumeId)) await CloseAsync(name, lifecycle, cancellation);
        }
    }

    // A gateway that has no rows of a volume when it is deleted learns the id in the clients' file handles from others.
    private Task ExpireAsync(ControlView deleted, CancellationToken cancellation)
    {
        _server.Expire(DeletedVolumes.ClientsIdsIn(deleted));
        return Task.CompletedTask;
    }

    // Completes deletions that happened while this gateway was down, or that were interrupted. The exports may still name these
    // volumes.
    private async Task ForgetEarlierAsync(IReadOnlyList<DeletedVolume> deleted, CancellationToken cancellation)
    {
        foreach (var one in deleted) _server.Withdraw(one.Name);
        foreach (var volume in _rows.Volumes().Where(rows => deleted.Any(one => one.Record.VolumeId == rows)).ToList())
            await ForgetAsync(volume, cancellation);
    }

    // This order allows a repetition after a failure at any point.
    private async Task CloseAsync(string volume, VolumeLifecycle lifecycle, CancellationToken cancellation)
    {
        var id = lifecycle.VolumeId!.Value;
        await lifecycle.StopAsync();
        if (lifecycle.FindRow(RowKeys.Volume) is { } row)
            await _deleted.NoteClientsIdAsync(id, VolumeIdentity.Read(row).VolumeId, cancellation);

        await lifecycle.DisposeAsync();
        _server.Withdraw(volume);
        await ForgetAsync(id, cancellation);
        _lifecycles.TryRemove(volume, out _);
        Log.VolumeDeleted(_logger, volume);
        _removal?.Wake();
    }

    // Tells the nodes again, because links of this gateway may have created new empty copies after the deletion.
    private async Task ForgetAsync(Guid volume, CancellationToken cancellation)
    {
        await _deleted.NotifyAllAsync(volume, cancellation);
        _rows.Delete(volume);
    }
}
