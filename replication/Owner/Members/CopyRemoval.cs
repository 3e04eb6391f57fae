using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Owner.Members;

/// <summary>Tells nodes to delete their copies of a deleted volume.</summary>
/// <remarks>Do not call this while the gateway has other links to a copy: they would create an empty copy again.</remarks>
public sealed class CopyRemoval(LinkTrust trust, TimeProvider time)
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Higher than every epoch and generation that the copy may have seen, because the copy is no longer needed.
    /// </summary>
    private const ulong Last = ulong.MaxValue;

    /// <summary>True when the node has no copy left; false when that is not certain.</summary>
    /// <param name="record">The last control record of the volume.</param>
    /// <param name="node">The address of the node.</param>
    public async Task<bool> TryAsync(VolumeRecord record, NodeAddress node, CancellationToken cancellation)
    {
        var options = new NodeLinkOptions
        {
            Node = node.Node,
            Volume = record.VolumeId,
            Connector = node.Connector,
            Trust = trust,

            // The link is used once: if it connected again after the deletion, it would create an empty copy.
            BackoffMin = Longest / 2,
            BackoffMax = Longest / 2,
        };

        // The link does not log: others report a node that is down, and this call is repeated often.
        var up = new LinkUpEvent();
        await using var link = new NodeLink(options, up, time, NullLogger.Instance);
        using var timeout = new CancellationTokenSource(Longest, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        link.Start();
        try
        {
            var incarnation = (await up.Node.WaitAsync(either.Token)).Incarnation;
            var status = await RetireAsync();

            // The copy is an empty one, created by this link or by another one that was late. Only a member can retire, so
            // admit it first.
            if (status == NodeStatus.NotAdmitted && await AskAsync(new AdmitRequest { Header = Header(0) }) == NodeStatus.Ok)
                status = await RetireAsync();
            return status == NodeStatus.Ok;

            Task<NodeStatus?> RetireAsync() => AskAsync(new RetireRequest { Header = Header(Last) });

            RequestHeader Header(ulong age) => new(record.VolumeId, age, age, age, incarnation, time.GetTimestamp());
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }

        async Task<NodeStatus?> AskAsync(NodeRequest request)
        {
            var answer = await link.RequestAsync<JournalRequestFrame, JournalReplyFrame>(
                FrameKind.Journal, new JournalRequestFrame(request), either.Token);
            return answer.Answered ? answer.Reply.Reply.Header.Status : null;
        }
    }

    private sealed class LinkUpEvent : INodeLinkEvents
    {
        private readonly TaskCompletionSource<NodeIdentity> _node = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<NodeIdentity> Node => _node.Task;

        public void LinkUp(NodeLink link, NodeIdentity identity) => _node.TrySetResult(identity);

        public void LinkDown(NodeLink link)
        {
            // The request stays unanswered and is repeated later.
        }

        public void JournalReplied(NodeLink link, NodeReply reply)
        {
            // Every request here waits for its own reply.
        }
    }
}
