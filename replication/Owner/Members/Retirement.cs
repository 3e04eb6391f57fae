using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Members;

/// <summary>
/// Tells a node that its copy is no longer a member, so that the node deletes it. A node that cannot be notified keeps the unused
/// copy, and may join again with it.
/// </summary>
internal sealed class Retirement(TimeProvider time, ILogger logger)
{
    private const int AttemptsMax = 3;
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CompareTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(300);

    /// <param name="record">The control record without the node.</param>
    /// <param name="left">The copy that has left.</param>
    /// <param name="peer">The node of this copy.</param>
    /// <param name="orphans">In a spread volume, the node keeps its copy if it has strays that must stay (layout.md §6).</param>
    public async Task NotifyAsync(
        VolumeRecord record, VolumeMember left, NodePeer peer, Orphans orphans, CancellationToken cancellation)
    {
        if (record.Layout is not null && peer.JournalUp && !await HasOnlySpareAsync(peer, orphans, cancellation))
        {
            Log.MemberKeepsStrays(logger, left.NodeId);
            return;
        }

        for (var attempt = 0; attempt < AttemptsMax && peer.JournalUp; attempt++)
        {
            var request = new RetireRequest
            {
                Header = new RequestHeader(
                    record.VolumeId, record.Epoch, record.OwnerId, record.ConfigGeneration, left.Incarnation,
                    time.GetTimestamp()),
            };
            if (await AskAsync(peer, request, cancellation) is { Header.Status: NodeStatus.Ok or NodeStatus.OtherIncarnation })
            {
                Log.MemberRetired(logger, left.NodeId);
                return;
            }

            await Task.Delay(RetryPause, time, cancellation);
        }

        Log.MemberNotNotified(logger, left.NodeId);
    }

    private async Task<bool> HasOnlySpareAsync(NodePeer peer, Orphans orphans, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(CompareTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            return await orphans.HasOnlySpareAsync(peer, either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task<NodeReply?> AskAsync(NodePeer peer, RetireRequest request, CancellationToken cancellation)
    {
        try
        {
            return await peer.AskWithinAsync(request, AskTimeout, time, cancellation);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }
}
