using System.Runtime.CompilerServices;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

internal enum ReplicaWriteState
{
    /// <summary>W different nodes have the slice.</summary>
    Durable,

    /// <summary>Too many nodes have no space, so that W cannot be reached.</summary>
    NoSpace,

    /// <summary>A node has promised another owner's epoch.</summary>
    Fenced,

    /// <summary>Too many nodes failed. They may be tried again.</summary>
    Short,

    /// <summary>
    /// The same as <see cref="Short"/>, but at least one node has the slice. The volume has a witness, so the slice may be
    /// spilled (ADR 18).
    /// </summary>
    Spillable,
}

/// <summary>Writes one slice to all its nodes, directly or along a <see cref="RelayChain"/>.</summary>
/// <remarks>
/// Any thread; one lock. The buffer is kept until no link reads it. Once the write is finished and the slice is durable or
/// spilled, every node that turns out not to have the slice is owed it.
/// </remarks>
internal sealed class ReplicaWrite
{
    private readonly VolumeEpoch _volume;
    private readonly SliceRef _slice;
    private readonly SliceBuffer _buffer;
    private readonly SliceNodes _nodes;
    private readonly OwedSlices _owed;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly Stage[] _stages;
    private TaskCompletionSource<ReplicaWriteState> _decided = NewDecision();
    private TaskCompletionSource? _answered;
    private volatile bool _finished;
    private bool _spilled;

    public ReplicaWrite(VolumeEpoch volume, SliceRef slice, SliceBuffer buffer, SliceNodes nodes, OwedSlices owed, TimeProvider time)
    {
        (_volume, _slice, _buffer, _nodes, _owed, _time) = (volume, slice, buffer, nodes, owed, time);
        _stages = new Stage[nodes.Peers.Length];
    }

    private enum Stage : byte
    {
        Waiting,
        Sent,
        Durable,
        NoSpace,
        Fenced,
        Failed,
    }

    private WriteSliceRequest Request => new(_volume.Volume, _volume.Epoch, _slice, Replace: false);

    /// <summary>
    /// Sends the slice to every node that neither has it nor is receiving it. Completes when the result is certain.
    /// </summary>
    public Task<ReplicaWriteState> SendAsync()
    {
        TaskCompletionSource<ReplicaWriteState> decided;
        Span<bool> send = stackalloc bool[_stages.Length];
        lock (_gate)
        {
            if (_decided.Task.IsCompleted) _decided = NewDecision();
            decided = _decided;
            for (var slot = 0; slot < _stages.Length; slot++)
            {
                send[slot] = _stages[slot] is Stage.Waiting or Stage.Failed or Stage.NoSpace;
                if (send[slot]) _stages[slot] = Stage.Sent;
            }
        }

        Source? source = null;
        foreach (var slot in RelayChain.Of(_nodes, _slice.Length))
        {
            if (send[slot]) source = new Source(_nodes.Peers[slot].Relay, DeliverAsync(slot, source));
            send[slot] = false;
        }

        for (var slot = 0; slot < send.Length; slot++)
        {
            if (send[slot]) _ = DeliverAsync(slot, source: null);
        }

        lock (_gate) Decide();
        return decided.Task;
    }

    /// <summary>
    /// Stops waiting for the nodes that have not answered. Writes do not rely on them until they answer again. This may
    /// complete the result.
    /// </summary>
    public void GiveUpWaiting()
    {
        lock (_gate)
        {
            for (var slot = 0; slot < _stages.Length; slot++)
            {
                if (_stages[slot] == Stage.Sent) _nodes.Peers[slot].IsOverdue = true;
            }

            Decide();
        }
    }

    /// <summary>The nodes that have not answered yet, each with its <see cref="NodePeer.AnsweredWrites"/>.</summary>
    public List<(NodePeer Peer, long Answers)> FindSilent()
    {
        lock (_gate) return [.. _nodes.Peers.Where((_, slot) => _stages[slot] == Stage.Sent).Select(peer => (peer, peer.AnsweredWrites))];
    }

    /// <summary>Completes when no node is receiving the slice. It must not be sent again.</summary>
    public Task WhenAnswered()
    {
        lock (_gate)
        {
            return Array.IndexOf(_stages, Stage.Sent) < 0
                ? Task.CompletedTask
                : (_answered ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>The nodes that have refused the slice for lack of space.</summary>
    public List<NodePeer> FindFull()
    {
        lock (_gate) return [.. _nodes.Peers.Where((_, slot) => _stages[slot] == Stage.NoSpace)];
    }

    /// <summary>The bytes are committed in the journal, so an entry may refer to the slice.</summary>
    public void Spilled()
    {
        lock (_gate) _spilled = true;
    }

    /// <summary>
    /// Called when the result has been decided. From now on, nodes that fail are owed the slice if it is durable or spilled.
    /// </summary>
    public void Finish()
    {
        lock (_gate)
        {
            _finished = true;
            for (var slot = 0; slot < _stages.Length; slot++) OweUnless(slot);
        }

        _buffer.PayloadReleased();
    }

    private static TaskCompletionSource<ReplicaWriteState> NewDecision() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static Stage StageOf(NodeOutcome? outcome) => outcome switch
    {
        NodeOutcome.Ok => Stage.Durable,
        NodeOutcome.NoSpace => Stage.NoSpace,
        NodeOutcome.Fenced => Stage.Fenced,
        _ => Stage.Failed,
    };

    private async Task<NodeOutcome?> DeliverAsync(int slot, Source? source)
    {
        var peer = _nodes.Peers[slot];
        NodeOutcome? outcome = null;
        var isSent = peer.IsUp && peer.Stragglers.TryTake(_slice.Length);
        if (isSent) outcome = source is { } from && peer.Relay.CanPull(from.Node) ? await RelayAsync(peer, from) : await SendAsync(peer);
        if (outcome is not null) peer.WriteAnswered();

        lock (_gate)
        {
            _stages[slot] = StageOf(outcome);
            if (_finished) OweUnless(slot);
            if (isSent) peer.Stragglers.Give(_slice.Length);
            if (Array.IndexOf(_stages, Stage.Sent) < 0) _answered?.TrySetResult();
            Decide();
        }

        return outcome;
    }

    private async Task<NodeOutcome?> RelayAsync(NodePeer peer, Source source)
    {
        var hop = new RelayHop(source.Node.Load, peer.Relay.Load, _time)
        {
            PullAsync = () => peer.Relay.TryPullAsync(Request, source.Node),
            SendAsync = () => SendAsync(peer).AsTask(),
            IsAwaited = () => !_finished,
        };
        var kept = _buffer.Share();
        var outcome = await hop.RunAsync(source.Outcome);
        kept.Release();
        return outcome;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<NodeOutcome?> SendAsync(NodePeer peer)
    {
        var keeper = _nodes.Keeper(_slice.Id);
        var payload = _buffer.Share() with { IsSpare = keeper is not null && peer != keeper };
        var load = _slice.Length >= RelayChain.BytesMin ? peer.Relay.Load : null;
        var transfer = load?.Begin(_slice.Length) ?? default;
        var answer = await peer.Slices.WriteSliceAsync(Request, payload, CancellationToken.None);
        load?.End(transfer, isDirect: true, isStored: answer.Reply.Outcome == NodeOutcome.Ok);
        return answer.Answered ? answer.Reply.Outcome : null;
    }

    private void Decide()
    {
        if (AreEnough(slot => _stages[slot] == Stage.Durable)) _decided.TrySetResult(ReplicaWriteState.Durable);
        else if (Array.IndexOf(_stages, Stage.Fenced) >= 0) _decided.TrySetResult(ReplicaWriteState.Fenced);
        else if (!AreEnough(slot => _stages[slot] != Stage.NoSpace)) _decided.TrySetResult(ReplicaWriteState.NoSpace);
        else if (!AreEnough(MayBecomeDurable)) DecideShort();
    }

    private bool MayBecomeDurable(int slot) => _stages[slot] == Stage.Durable
        || _stages[slot] == Stage.Sent && !(_nodes.HasWitness && _nodes.Peers[slot].IsOverdue);

    // With a witness, a single copy is enough. So the nodes that have not answered yet are waited for.
    private void DecideShort()
    {
        if (_nodes.HasWitness && Array.IndexOf(_stages, Stage.Durable) >= 0)
            _decided.TrySetResult(ReplicaWriteState.Spillable);
        else if (!_nodes.HasWitness || Array.IndexOf(_stages, Stage.Sent) < 0)
            _decided.TrySetResult(ReplicaWriteState.Short);
    }

    private void OweUnless(int slot)
    {
        if (_stages[slot] is Stage.Durable or Stage.Sent) return;
        if (_spilled || AreEnough(other => _stages[other] == Stage.Durable)) _owed.Add(_nodes.Peers[slot], _slice);
    }

    // W of the members are needed, and also W of the new members during a change.
    private bool AreEnough(Func<int, bool> counts)
    {
        return _nodes.IsDurable(node =>
        {
            for (var slot = 0; slot < _stages.Length; slot++)
            {
                if (_nodes.Peers[slot].Node == node) return counts(slot);
            }

            return false;
        });
    }

    private readonly record struct Source(PeerRelay Node, Task<NodeOutcome?> Outcome);
}
