using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// One comparison of a node with the needed slices. When the ledger is full, it only counts the rest, so that the status shows all. Then
/// it returns to that place, and adds more as heal makes room. So it looks at no slice more than twice.
/// </summary>
/// <remarks>For one loop, which must not copy during a call.</remarks>
internal sealed class NodeComparison(NodePeer peer, Inventory inventory, OwedSlices owed)
{
    private const int PageSlicesMax = 2048;

    private SliceId _after;
    private SliceId? _fullAfter;
    private SliceTally _backlog;

    /// <summary>All that the node lacks is counted.</summary>
    public bool IsCounted { get; private set; }

    /// <summary>All that the node lacks has been in the ledger.</summary>
    public bool HasEnded { get; private set; }

    public bool CanContinue => !HasEnded && (!IsCounted || HasRoomFor(PageSlices));

    private int PageSlices => Math.Min(PageSlicesMax, owed.PerNodeMax / 4);

    /// <summary>Compares one page. False if the node did not answer; the next call then repeats it.</summary>
    public async Task<bool> ContinueAsync(CancellationToken cancellation)
    {
        if (await inventory.FindMissingAsync(peer, _after, PageSlices, cancellation) is not var (missing, last)) return false;

        var unknown = SliceTally.Of(missing.FindAll(slice => !owed.Owes(peer, slice.Id)));
        if (IsCounted || _fullAfter is null && HasRoomFor(unknown.Count))
        {
            if (!await inventory.OweAsync(peer, missing, cancellation)) return false;
            _backlog -= unknown;
        }
        else
        {
            _fullAfter ??= _after;
            _backlog += unknown;
        }

        Advance(last);
        return true;
    }

    private void Advance(SliceId? last)
    {
        if (last is null) (HasEnded, IsCounted) = (IsCounted || _fullAfter is null, true);
        _after = last ?? _fullAfter ?? default;
        if (HasEnded) owed.SetBacklog(peer, null);
        else if (_fullAfter is not null) owed.SetBacklog(peer, _backlog);
    }

    // A quarter is left for new writes that the node misses, because an overflow costs another comparison.
    private bool HasRoomFor(long slices) => slices == 0 || owed.RoomOf(peer) - slices >= owed.PerNodeMax / 4;
}
