using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Peers;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Volumes;

/// <summary>
/// Finishes the deletion of volumes, however long it takes. Removes them from the exports, shares and addresses, and tells the nodes
/// to delete their copies. Nodes may be down, and the gateway that began the deletion may be gone.
/// </summary>
/// <remarks>Has its own loop. Only one gateway of the cluster works at a time.</remarks>
internal sealed class VolumeRemoval : IAsyncDisposable
{
    private const string TurnKey = "alive/removal";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TurnTimeToLive = TimeSpan.FromSeconds(10);

    private readonly IControlPlane _control;
    private readonly DeletedVolumes _deleted;
    private readonly CopyRemoval _copies;
    private readonly INodeResolver _nodes;
    private readonly Func<Guid, bool> _isOpen;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;

    /// <param name="control">Knows the deleted volumes and the remaining work.</param>
    /// <param name="copies">Tells the nodes to delete their copies.</param>
    /// <param name="isOpen">Whether this gateway still has links to the volume's copies.</param>
    public VolumeRemoval(
        IControlPlane control, CopyRemoval copies, INodeResolver nodes, Func<Guid, bool> isOpen, BackgroundLoops loops, ILogger logger)
    {
        (_control, _deleted, _copies) = (control, new DeletedVolumes(control), copies);
        (_nodes, _isOpen, _logger) = (nodes, isOpen, logger);
        _loop = new BackgroundLoop("finish the removal of volumes", loops, logger);
        _loop.Start(Pause, FinishAsync);
    }

    /// <summary>Called when there is more to do.</summary>
    public void Wake() => _loop.Wake();

    /// <summary>Another gateway continues, or this one after its next start.</summary>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task FinishAsync(CancellationToken cancellation)
    {
        if ((await _deleted.ListAsync(cancellation)).All(deleted => deleted.IsFinished)) return;

        // Two gateways that ask a node at the same time would each create an empty copy again.
        await using var turn = await _control.AnnounceAsync(TurnKey, "{}", TurnTimeToLive, cancellation);
        if (turn is null) return;

        foreach (var deleted in await _deleted.ListAsync(cancellation))
        {
            if (deleted.IsNamed) await ForgetAsync(deleted, cancellation);
            if (_isOpen(deleted.Record.VolumeId)) continue;
            await Task.WhenAll(deleted.Left.Select(node => NotifyAsync(deleted, node, cancellation)));
        }
    }

    // If there is a new volume with the same name, the exports and shares belong to that one.
    private async Task ForgetAsync(DeletedVolume deleted, CancellationToken cancellation)
    {
        var isReused = await _control.ReadAsync(VolumeRecords.Prefix + deleted.Name, cancellation) is not null;
        if (!isReused) await SharingRecords.ForgetAsync(_control, deleted.Name, _logger, cancellation);
        try
        {
            await new AddressRecords(_control).ForgetAsync(deleted.Name, cancellation);
        }
        catch (StartException error)
        {
            Cluster.Records.Log.RecordNotFollowed(_logger, error.Message);
        }

        await _deleted.NoteUnnamedAsync(deleted.Record.VolumeId, cancellation);
    }

    private async Task NotifyAsync(DeletedVolume deleted, string node, CancellationToken cancellation)
    {
        if (await FindAsync(node, cancellation) is not { } address) return;
        if (!await _copies.TryAsync(deleted.Record, address, cancellation)) return;

        await _deleted.NoteNotifiedAsync(deleted.Record.VolumeId, node, cancellation);
        Log.CopyGone(_logger, node, deleted.Name);
    }

    private async Task<NodeAddress?> FindAsync(string node, CancellationToken cancellation)
    {
        try
        {
            return await _nodes.FindAsync(node, cancellation);
        }
        catch (StartException)
        {
            // The node's record cannot be read. This is logged where the nodes are followed.
            return null;
        }
    }
}
