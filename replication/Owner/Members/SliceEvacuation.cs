using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Members;

/// <summary>
/// Makes sure that every slice is on W of the new members before the old ones may leave (quorum-protocol.md §8.1). This
/// includes the live slices, and those that were written under the old membership and may still be referred to.
/// </summary>
/// <remarks>One loop calls the methods. Any thread may read the progress.</remarks>
internal sealed class SliceEvacuation(
    VolumePeers peers, SliceClient slices, OwedSlices owed, VolumeWork work, TimeProvider time)
{
    private static readonly TimeSpan RateWindow = TimeSpan.FromSeconds(2);

    private readonly Dictionary<NodePeer, long> _comparedBefore = [];
    private SliceId _last;
    private bool _isComparing;
    private volatile bool _isDone;
    private long _rateAt = time.GetTimestamp();
    private long _rateBytes;
    private double _bytesPerSecond;

    public bool IsDone => _isDone;

    public string Reason { get; private set; } = "";

    public long BytesLeft => Joining().Sum(owed.EstimateBytesOf);

    public double BytesPerSecond => Volatile.Read(ref _bytesPerSecond);

    /// <summary>Called when slices begin to be written under both memberships.</summary>
    /// <param name="written">Slices of this epoch were written under the old membership alone.</param>
    public void Begin(bool written)
    {
        _last = written ? slices.LastId : default;
        _isComparing = false;
        _isDone = false;
        _comparedBefore.Clear();
    }

    public void End()
    {
        _isDone = false;
        Reason = "";
    }

    /// <summary>Updates the progress and starts the next step when it is due.</summary>
    public void Continue()
    {
        MeasureRate();
        if (!_isComparing)
        {
            Reason = "slices are being written under the old membership";
            if (slices.Written.AreWriting(_last)) return;

            BeginComparisons();
        }

        // Enough new members have all earlier slices. Later slices were written to W of the new members from the start.
        _isDone = peers.Layout.IsEvacuated(IsCaughtUp) && !WouldLoseCopy();
        Reason = _isDone ? "" : string.Join(", ", Joining().Where(peer => !IsCaughtUp(peer.Node)).Select(Describe));
    }

    private void BeginComparisons()
    {
        foreach (var peer in Joining())
        {
            _comparedBefore[peer] = work.Heal.ComparisonsOf(peer).Begun;
            work.Heal.Compare(peer);
        }

        _isComparing = true;
    }

    // W copies are enough for safety. But a node that leaves deletes its copy, so a working one stays until the new one is complete.
    private bool WouldLoseCopy()
    {
        var record = peers.Record;
        return peers.Layout.DataNodes.Except(Joining()).Any(leaving => leaving.IsUp && !leaving.IsOverdue)
            && Joining().Any(peer => record.Members.All(member => member.NodeId != peer.Node) && !IsCaughtUp(peer.Node));
    }

    private bool IsCaughtUp(string node)
    {
        if (peers.Find(node) is not { } peer || !_comparedBefore.TryGetValue(peer, out var before)) return false;
        return work.Heal.ComparisonsOf(peer).Ended > before && !owed.OwesUpTo(peer, Bound);
    }

    // The slices up to here are those of earlier epochs, and those of this epoch that were written under the old membership.
    private SliceId Bound => _last.Epoch != 0 ? _last : slices.LastId with { Sequence = 0 };

    private string Describe(NodePeer peer) => !peer.IsUp
        ? $"{peer.Node} does not answer"
        : $"{peer.Node} lacks {owed.CountOf(peer)} slices";

    private IEnumerable<NodePeer> Joining()
    {
        var record = peers.Record;
        if (record.NewMembers is not { } members) return [];
        return peers.Layout.DataNodes.Where(peer => members.Any(member => member.NodeId == peer.Node));
    }

    private void MeasureRate()
    {
        var elapsed = time.GetElapsedTime(_rateAt);
        if (elapsed < RateWindow) return;
        var bytes = work.Heal.HealedBytes;
        Volatile.Write(ref _bytesPerSecond, (bytes - _rateBytes) / elapsed.TotalSeconds);
        (_rateAt, _rateBytes) = (time.GetTimestamp(), bytes);
    }
}
